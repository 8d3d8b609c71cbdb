package org.uitto.replicated.internal.shared;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.Traced;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.part.TransactionOutcome.NoReply;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * Turns a {@link Transact} into one decision. It passes each step to its part, on the state after the previous step, and an abort drops the
 * result. Used on the replica's thread.
 *
 * <p>Each read is a request of its own, because sending the reads of a retry together gains no throughput.
 */
final class TransactionHandler {
    private static final int HASH_BYTES = 16;

    /** The access to the parts, as for single commands. */
    interface Parts {
        /** Returns the runner that can handle {@code command}, or rejects it. */
        PartRunner runnerFor(SharedState state, InPart command);

        /** Returns the decision of a part, which learns of it if it is proposed. */
        Decision<Object, Object> decide(SharedState state, PartRunner runner, Object command);

        @Nullable
        Object prerequisite(SharedState state, InPart command);
    }

    final TransactionKeys keys;
    private final Parts parts;
    private final PartRunners runners;
    private final StateMachineContext context;
    private final ActorRef<Object> ignored;

    /** The reference that {@link #ignored} is deserialized as without remoting. */
    private final ActorRef<Object> deadLetters;

    private @Nullable ValueCodec codec;

    TransactionHandler(Parts parts, PartRunners runners, StateMachineContext context) {
        this.keys = new TransactionKeys(parts, context);
        this.parts = parts;
        this.runners = runners;
        this.context = context;
        this.ignored = context.system().ignoreRef();
        this.deadLetters = context.system().deadLetters();
    }

    /** Returns the first command that must precede one of the steps. A part expects one call for each entity and attempt. */
    @Nullable
    Object prerequisite(SharedState state, Transact request) {
        Set<String> seen = request.participants().size() - (request.hasKey() ? 1 : 0)
                        < request.values().size()
                ? new HashSet<>()
                : null;
        for (InPart step : request.values()) {
            Object first = seen == null || seen.add(step.key()) ? parts.prerequisite(state, step) : null;
            if (first != null) {
                return first instanceof SharedLeadership.AwaitPart
                        ? new SharedLeadership.AwaitPart(request.mailboxOf(step))
                        : first;
            }
        }
        return null;
    }

    Decision<Object, SharedState> handle(SharedState state, Transact request, Handling trace) {
        Transact.Header header = request.header();
        if (header.mode() == Transact.Mode.READ) {
            Object reply = read(state, request.values().getFirst(), trace);
            return answer(state, request, new TransactionOutcome.Done(List.of(reply), hashOf(reply)));
        }
        if (request.hasKey()) {
            TransactionOutcome known = keys.lookUp(state, request);
            if (known != null) {
                return answer(state, request, known);
            }
            keys.raiseFence(request);
        }
        for (int i = 0; i < header.hashes().size(); i++) {
            Object reply = read(state, request.values().get(i), trace);
            byte[] expected = header.hashes().get(i);
            if (reply instanceof Transact.Outdated outdated) {
                return answer(
                        state, request, new TransactionOutcome.Conflict(i, outdated.entityId(), outdated.doubt()));
            } else if (expected.length > 0 && !Arrays.equals(expected, hashOf(reply))) {
                return answer(state, request, new TransactionOutcome.Conflict(i, "", ""));
            }
        }
        return header.mode() == Transact.Mode.CHECK
                ? answer(state, request, new TransactionOutcome.Done(List.of()))
                : new Commit(state, request, trace).run();
    }

    private Decision<Object, SharedState> answer(SharedState state, Transact request, TransactionOutcome outcome) {
        TransactionOutcome reply =
                request.hasKey() && outcome.mayHaveMark(request.header().mode())
                        ? outcome.withMark(keys.mark())
                        : outcome;
        return Decision.of(state, List.of(new Step.Reply(request.replyTo().unsafeUpcast(), reply)));
    }

    /** Returns the reply that goes to the caller of the transaction. */
    private Step.@Nullable Reply replyStepOf(Decision<?, ?> decision) {
        Step.Reply reply = decision.replyTo(ignored);
        return reply != null ? reply : decision.replyTo(deadLetters);
    }

    private Object replyOf(Decision<?, ?> decision) {
        Step.Reply reply = replyStepOf(decision);
        return reply == null ? NoReply.INSTANCE : reply.message();
    }

    /** Returns the reply to a step that must persist nothing. */
    Object read(SharedState state, InPart step, Handling trace) {
        PartRunner runner = parts.runnerFor(state, step);
        runners.touch(step.part());
        Runnable endOfSpan = trace.step(step.part(), step.message(), true);
        try {
            Decision<Object, Object> own;
            try {
                own = runner.machine.read(Objects.requireNonNull(state.stateOf(runner.row)), step.value());
            } catch (Exception e) {
                throw StepFailures.naming("a read", step, e);
            }
            Object reply = replyOf(own);
            if (!own.events().isEmpty()) {
                throw rejection(step, "persists events, but is a read. Use write");
            } else if (reply == NoReply.INSTANCE) {
                throw rejection(
                        step,
                        "is a read, but has no reply in its effect. Use Effect().reply. "
                                + Objects.requireNonNullElse(own.unhandledReason(), ""));
            }
            return reply;
        } finally {
            endOfSpan.run();
        }
    }

    private byte[] hashOf(Object reply) {
        codec = codec == null ? new ValueCodec(context.system()) : codec;
        try {
            return Arrays.copyOf(
                    MessageDigest.getInstance("SHA-256").digest(codec.writeForComparison(reply)), HASH_BYTES);
        } catch (CodecException e) {
            throw new RejectionException(
                    Rejection.of("The reply to a read in a transaction must be serializable. " + e.getMessage()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Transactions need SHA-256, which this JVM lacks", e);
        }
    }

    private static RejectionException rejection(InPart step, String problem) {
        return rejection(ErrorCode.OTHER, step, problem);
    }

    private static RejectionException rejection(ErrorCode code, InPart step, String problem) {
        return new RejectionException(new Rejection(
                code,
                "The transaction had no effect, because its "
                        + step.message().getClass().getName() + " for " + StepFailures.targetOf(step) + " "
                        + problem.strip()));
    }

    /** The writes of one request. */
    private final class Commit {
        private final SharedState before;
        private final Transact request;
        private final Handling trace;
        private final List<Object> events;
        private final List<Object> replies;
        private final List<IntSupplier> growths;

        /** They follow all other events, because an event page ends at the first. Only the leader's decisions read rows. */
        private final List<Object> rowChanges = new ArrayList<>(0);

        private final List<Step> steps = new ArrayList<>(1);
        private @Nullable Set<String> withBarrier;
        private SharedState state;
        private long maxPendingCount = Long.MAX_VALUE;

        Commit(SharedState before, Transact request, Handling trace) {
            int writeCount = request.values().size() - request.header().hashes().size();
            this.before = before;
            this.state = before;
            this.request = request;
            this.trace = trace;
            this.events = new ArrayList<>(writeCount);
            this.replies = new ArrayList<>(writeCount);
            this.growths = new ArrayList<>(writeCount);
        }

        Decision<Object, SharedState> run() {
            Transact.Header header = request.header();
            for (int i = header.hashes().size(); i < request.values().size(); i++) {
                InPart step = request.values().get(i);
                if (!write(step)) {
                    return answer(
                            before, request, new TransactionOutcome.Refused(replies.size() - 1, replies.getLast(), ""));
                } else if (replies.size() - 1 == header.resultStep()
                        && replies.get(header.resultStep()) == NoReply.INSTANCE) {
                    throw rejection(
                            step,
                            "gives the result, but has no reply in its effect. A reply from thenRun is dropped, so use thenReply, or send the command with tell.");
                }
            }
            if (request.hasKey()) {
                if (events.isEmpty()) {
                    growths.add(
                            () -> 1); // As for a single command, the key does not count if the writes shrink the state.
                }
                List<Object> reply =
                        header.resultStep() == Transact.NO_STEP ? List.of() : List.of(replies.get(header.resultStep()));
                PartRunner runner = keys.runnerFor(state, request);
                add(
                        runner,
                        keys.store(state, runner, request, new TransactionOutcome.Repeated(header.result(), reply)));
            }
            events.addAll(rowChanges);
            steps.add(new Step.Reply(request.replyTo().unsafeUpcast(), new TransactionOutcome.Done(replies)));
            return new Decision<>(events, state, List.of(), steps, true, this::growth, null, maxPendingCount, false);
        }

        private int growth() {
            int sign = -1;
            for (int i = 0; i < growths.size() && sign <= 0; i++) {
                sign = Math.max(sign, growths.get(i).getAsInt());
            }
            return sign;
        }

        /** Handles a write, and returns whether it agrees. */
        private boolean write(InPart step) {
            if (withBarrier != null && withBarrier.contains(step.key())) {
                throw rejection(
                        ErrorCode.STEP_AFTER_BARRIER,
                        step,
                        "follows another write to that entity, which has side effects or an actor, and must commit each command before the next. Combine the two commands.");
            }
            PartRunner runner = parts.runnerFor(state, step);
            Decision<Object, Object> own;
            try {
                own = decide(runner, step);
            } catch (Exception e) {
                throw StepFailures.naming("write " + replies.size() + " (counted from 0)", step, e);
            }
            Step.Reply replyStep = replyStepOf(own);
            // A told command may name an actor. Its reply counts too, and is sent after the commit.
            Step.Reply verdict = replyStep != null || own.steps().isEmpty()
                    ? replyStep
                    : own.replyTo(ReplyTargets.of(step).orElse(null));
            Object reply = verdict == null ? NoReply.INSTANCE : verdict.message();
            String unhandled = own.unhandledReason();
            if (unhandled == null && !own.isConsumed()) {
                throw rejection(
                        ErrorCode.STEP_STASHED,
                        step,
                        "was stashed, which a step cannot be. Reply with an error instead, or send the command with thenSend.");
            } else if (unhandled != null && verdict == null) {
                throw rejection(step, "was not handled: " + unhandled);
            }
            replies.add(reply);
            if (reply instanceof StatusReply<?> status ? status.isError() : !hasEffect(runner, own)) {
                return step.part().equals(Transact.CALLS_PART); // The call that it removes need not exist.
            }
            add(runner, own);
            growths.add(own.growth());
            maxPendingCount = Math.min(maxPendingCount, own.maxPendingCount());
            if (own.hasBarrier() || own.steps().size() > (replyStep == null ? 0 : 1)) {
                addEffect(step.key(), own, replyStep);
            }
            return true;
        }

        @SuppressWarnings("ReferenceEquality")
        private Decision<Object, Object> decide(PartRunner runner, InPart step) {
            if (trace == Handling.NONE) {
                return parts.decide(state, runner, step.value());
            }
            Runnable endOfSpan = trace.step(step.part(), step.message(), false);
            try {
                return parts.decide(state, runner, new Traced(step.value(), trace));
            } finally {
                endOfSpan.run();
            }
        }

        /** Durable messages have become rows by now. The events that only start an entity do not count. */
        private static boolean hasEffect(PartRunner runner, Decision<Object, Object> own) {
            for (Object event : own.events()) {
                if (event instanceof RowsChanged
                        || runner.definition.addressing().subjectOf(event).isOfApplication()) {
                    return true;
                }
            }
            return false;
        }

        private void add(PartRunner runner, Decision<Object, Object> own) {
            for (Object event : own.events()) {
                (event instanceof RowsChanged ? rowChanges : events).add(new InPart(runner.row.name(), event));
            }
            state = own.events().isEmpty() ? state : state.with(runner.row, own.state());
        }

        @SuppressWarnings("ReferenceEquality")
        private void addEffect(String entity, Decision<Object, Object> own, Step.@Nullable Reply reply) {
            List<Step> others = new ArrayList<>(own.steps());
            others.removeIf(each -> each == reply);
            steps.add(new Step.OfEntity(entity, own.withSteps(others)));
            if (own.hasBarrier()) {
                withBarrier = withBarrier == null ? new HashSet<>() : withBarrier;
                withBarrier.add(entity);
            }
        }
    }
}
