package org.uitto.replicated.internal.shared;

import static org.uitto.replicated.internal.part.Transact.CALLS_PART;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.LeaderCall;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.messaging.MessageBacklogs;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Connects a shared log with its {@link CallScheduler}, which it creates once the log has calls. Used on the replica's thread. */
final class ScheduledCalls implements CallScheduler.Log {
    /** Discards some calls of an entity. It precedes the erasure of that entity in {@code mailbox}. */
    record Discard(String mailbox, long source) {}

    private final SharedLog log;
    private final StateMachineContext context;
    private final PartRunners runners;
    private final TransactionHandler.Parts parts;
    private final ProcedureHandler procedures;
    private @Nullable CallScheduler scheduler;

    /** Null unless this node leads. */
    private @Nullable Mailboxes<Object> mailboxes;

    /** The state of the calls of which the scheduler knows in this term; null before it has started. */
    private @Nullable Object reported;

    /** Why a {@link Discard} was rejected. Its erasure fails with that, or it would add the next one without end. */
    private final Map<Discard, Rejection> failedDiscards = new HashMap<>();

    ScheduledCalls(
            SharedLog log,
            StateMachineContext context,
            PartRunners runners,
            TransactionHandler.Parts parts,
            ProcedureHandler procedures) {
        this.log = log;
        this.context = context;
        this.runners = runners;
        this.parts = parts;
        this.procedures = procedures;
    }

    private CallScheduler scheduler() {
        scheduler = scheduler == null ? log.newScheduler(this) : scheduler;
        return scheduler;
    }

    @Override
    public StateMachineContext context() {
        return context;
    }

    @Override
    public Runnable publish(Supplier<MessageStatus> backlog) {
        return MessageBacklogs.register(
                context.system(), Objects.requireNonNull(context.storage()).group(), backlog);
    }

    @Override
    public List<String> parts() {
        return runners.committed().catalog.names();
    }

    @Override
    public @Nullable Object stateOf(String part) {
        SharedState state = runners.committed();
        Catalog.Row row = state.catalog.find(part);
        return row == null ? null : state.stateOf(row);
    }

    @SuppressWarnings("unchecked") // The mailboxes of a replica accept the commands of all its layers.
    void onNotice(SharedState state, ReplicaNotice notice) {
        switch (notice) {
            case ReplicaNotice.Elected elected -> mailboxes = (Mailboxes<Object>) elected.mailboxes();
            case ReplicaNotice.Stopped _ -> endLeadership();
            case ReplicaNotice.Signaled(ReplicaSignal.LeadershipLost _) -> endLeadership();
            case ReplicaNotice.Signaled _ -> {
                Catalog.Row row = mailboxes == null ? null : state.catalog.find(CALLS_PART);
                if (row != null) {
                    onCommitted(state.stateOf(row));
                }
            }
            case ReplicaNotice.Rejected(LeaderCall call, Rejection reason, boolean isTemporary) ->
                call.onRejected(reason, isTemporary);
            case ReplicaNotice.Rejected(Discard discard, Rejection reason, boolean _) ->
                failedDiscards.put(discard, reason);
            case ReplicaNotice.Rejected _, ReplicaNotice.Proposed _, ReplicaNotice.LineageChanged _ -> {}
        }
    }

    /** @param calls the committed state of their part; null if that does not run */
    @SuppressWarnings("ReferenceEquality") // An unchanged state is identical.
    void onCommitted(@Nullable Object calls) {
        Mailboxes<Object> leading = mailboxes;
        if (leading != null && calls != null && calls != reported) {
            if (reported == null) {
                scheduler().onLeadershipGained(leading);
            }
            reported = calls;
            scheduler().onChanged();
        }
    }

    private void endLeadership() {
        if (reported != null) {
            scheduler().onLeadershipEnded();
        }
        reported = null;
        mailboxes = null;
        failedDiscards.clear();
    }

    /** Returns the command that adds the part before its first write; null if the log has it. */
    @Nullable
    Object prerequisiteOfWrite(SharedState state, InPart write) {
        if (state.catalog.find(CALLS_PART) != null) {
            return null;
        } else if (context.protocolVersion().getAsInt() < ProtocolVersion.NINTH) {
            throw new RejectionException(Rejection.of("The transaction had no effect. " + Transact.CALLS_NEED_UPGRADE));
        }
        return log.isAttached(CALLS_PART) ? new CatalogHandler.AddBuiltIn(CALLS_PART, write.key()) : null;
    }

    /** Returns the command that must precede the erasure of {@code source}; null if no call is left. The erasure then follows in this step. */
    @Nullable
    Discard prerequisiteOfErasure(SharedState state, String mailbox, long source) {
        Discard discard = new Discard(mailbox, source);
        Rejection failure = failedDiscards.remove(discard);
        if (failure != null) {
            throw new RejectionException(new Rejection(
                    failure.code(), "The scheduled calls of the entity cannot be discarded: " + failure.message()));
        }
        return hasPart(state) && procedures.expandNow(state, scheduler().discardCallsOf(source)) != null
                ? discard
                : null;
    }

    Decision<Object, SharedState> handle(SharedState state, Discard discard) {
        return procedures.commit(state, procedures.expandNow(state, scheduler().discardCallsOf(discard.source)));
    }

    /** Returns whether the log has ever had a call. Rejects the request if their part does not run yet. */
    private boolean hasPart(SharedState state) {
        if (state.catalog.find(CALLS_PART) == null) {
            return false;
        }
        var _ = parts.runnerFor(state, new InPart(CALLS_PART, ""));
        return true;
    }

    Decision<Object, SharedState> read(SharedState state, MessageCommand.GetStatus query) {
        Object reply = hasPart(state) ? new DeferredReply(scheduler().status(query.limit())) : MessageStatus.NONE;
        return Decision.of(state, List.of(new Step.Reply(query.replyTo().unsafeUpcast(), reply)));
    }

    Decision<Object, SharedState> read(SharedState state, CallScheduler.FindCalls query) {
        Object reply = hasPart(state)
                ? new DeferredReply(scheduler().find(query.type()))
                : new CallScheduler.FoundCalls(List.of());
        return Decision.of(state, List.of(new Step.Reply(query.replyTo().unsafeUpcast(), reply)));
    }

    /**
     * Handles an operator's request, and replies with the number of calls that it has changed.
     *
     * @param token that of the operator's login; null to retry instead of discarding
     */
    Decision<Object, SharedState> resolve(
            SharedState state, MessageCommand.Resolve request, Optional<String> id, @Nullable String token) {
        if (token != null) {
            OperatorAccess.get(context.system()).tokenRefusal(token).ifPresent(reason -> {
                throw new RejectionException(Rejection.of(reason + "."));
            });
        }
        Transact writes =
                hasPart(state) ? procedures.expandNow(state, scheduler().resolve(id, token != null)) : null;
        int count = writes == null ? 0 : writes.participants().size();
        return procedures
                .commit(state, writes)
                .withFirstStep(new Step.Reply(request.replyTo().unsafeUpcast(), count));
    }
}
