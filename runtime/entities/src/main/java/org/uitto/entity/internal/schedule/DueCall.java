package org.uitto.entity.internal.schedule;

import java.io.NotSerializableException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.internal.schedule.ScheduledCall.Failure;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.failure.internal.Backoff;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.logging.internal.RateLimitedLogger;
import org.uitto.replicated.internal.machine.LeaderCall;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.messaging.MessageSettings;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** One attempt of a scheduled call. Its transaction removes the record, so it takes effect once. A failure is stored in that record. */
final class DueCall extends LeaderCall {
    private static final Logger LOG = LoggerFactory.getLogger(DueCall.class);
    private static final int MAX_ERROR_CHARS = 500;

    /** The least limit of the backoff of a call that waits. It may do so for days, and each attempt is a log entry. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** The causes that end without a change of the call, so that it is never parked for them. */
    private static final Set<ErrorCode> TEMPORARY = EnumSet.of(
            ErrorCode.MEMORY_LIMIT,
            ErrorCode.OUTBOX_FULL,
            ErrorCode.SLICES_MOVED,
            ErrorCode.READ_DELAYED,
            ErrorCode.VIEW_UNAVAILABLE,
            ErrorCode.PART_UNAVAILABLE,
            ErrorCode.PART_STARTING);

    private final LogScheduler scheduler;
    private final Mailboxes<Object> mailboxes;
    private final String id;
    private final List<String> parts;
    private final Consumer<Boolean> onEnded;

    /** The record that the last expansion has run; null if it has run none. */
    private @Nullable ScheduledCall attempted;

    private String procedureClass = BOOKKEEPING;
    private boolean isUnreadable;

    /** @param onEnded receives whether the record is now as this attempt has left it */
    DueCall(
            LogScheduler scheduler,
            Mailboxes<Object> mailboxes,
            String id,
            List<String> parts,
            Consumer<Boolean> onEnded) {
        super(scheduler.system, id);
        this.scheduler = scheduler;
        this.mailboxes = mailboxes;
        this.id = id;
        this.parts = parts;
        this.onEnded = onEnded;
    }

    @Override
    public String name() {
        return procedureClass;
    }

    @Override
    public boolean countsAsGrowth() {
        return true;
    }

    @Override
    public Expansion expand(Source source) {
        ScheduledCall call = new CallTable(source)
                .get(id)
                .filter(found -> found.isDueAt(scheduler.nowMillis()))
                .orElse(null);
        attempted = call;
        isUnreadable = false;
        if (call == null) {
            return CallTable.NO_WRITES;
        }
        KryoCodec codec = KryoCodec.get(source.system());
        procedureClass = StoredValue.ofBytes(call.procedure(), codec).className(codec);
        try {
            return scheduler.runner.expand(source, id, call, parts, scheduler::nowMillis);
        } catch (NotSerializableException e) {
            isUnreadable = true;
            return Expansion.of(new TransactionOutcome.Fallback(
                    "The leader's release cannot read the call, which waits for one that can: " + e.getMessage()));
        }
    }

    @Override
    public void onOutcome(TransactionOutcome outcome) {
        switch (outcome) {
            case TransactionOutcome.Done _ -> onEnded.accept(true);
            case TransactionOutcome.Thrown thrown -> fail(ApplicationExceptionPolicy.describe(thrown.error()), false);
            case TransactionOutcome.Refused refused -> fail(refused.reason(), false);
            case TransactionOutcome.Fallback(String reason) -> fail(reason, isUnreadable);
            case TransactionOutcome.NeedsType(String type) ->
                fail(
                        "It uses the entity type " + type + ", which is not in " + scheduler.group()
                                + ". Move the type there with \"uitto move\", and retry the call.",
                        false);
            case TransactionOutcome.Conflict _,
                    TransactionOutcome.FencedOut _,
                    TransactionOutcome.Repeated _,
                    TransactionOutcome.Running _ -> fail("A scheduled call cannot have the outcome " + outcome, false);
        }
    }

    @Override
    public void onRejected(Rejection reason, boolean isTemporary) {
        // At the memory limit, every due call stores this text.
        String error = reason.code() == ErrorCode.MEMORY_LIMIT ? "Memory or disk limit" : reason.message();
        fail(error, isTemporary || TEMPORARY.contains(reason.code()));
    }

    private void fail(String error, boolean isTemporary) {
        ScheduledCall failed = attempted;
        if (failed == null) {
            onEnded.accept(false);
        } else {
            String start = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
            mailboxes.add(new Postponement(failed, failureAfter(failed.failure(), start, isTemporary)));
        }
    }

    private Failure failureAfter(Optional<Failure> last, String error, boolean isTemporary) {
        MessageSettings settings = scheduler.settings;
        int failureCount = last.map(Failure::failureCount).orElse(0) + (isTemporary ? 0 : 1);
        int waitCount = isTemporary ? last.map(Failure::waitCount).orElse(0) + 1 : 0;
        Duration maxDelay =
                isTemporary ? Collections.max(List.of(MAX_WAIT, settings.maxBackoff())) : settings.maxBackoff();
        Duration delay =
                Backoff.between(settings.minBackoff(), maxDelay).after((isTemporary ? waitCount : failureCount) - 1);
        return new Failure(
                procedureClass,
                error,
                failureCount,
                waitCount,
                scheduler.nowMillis() + delay.toMillis(),
                !isTemporary && failureCount >= settings.maxAttempts());
    }

    /** Stores a failure, unless a transaction has replaced or removed the call meanwhile. */
    private final class Postponement extends LeaderCall {
        private final ScheduledCall failed;
        private final Failure failure;

        Postponement(ScheduledCall failed, Failure failure) {
            super(scheduler.system, id);
            this.failed = failed;
            this.failure = failure;
        }

        @Override
        public Expansion expand(Source source) {
            return new CallTable(source)
                    .update(List.of(id), 0, call -> Optional.of(call.isSameAs(failed) ? call.with(failure) : call));
        }

        @Override
        public void onOutcome(TransactionOutcome outcome) {
            if (failure.isParked() && !outcome.values().isEmpty()) {
                RateLimitedLogger.of(scheduler.system)
                        .on(LOG)
                        .error(
                                "Log {} has parked the scheduled call \"{}\" of {}: {}. Retry or discard it with \"uitto messages\".",
                                scheduler.group(),
                                id,
                                failure.procedureClass(),
                                failure.error());
            }
            onEnded.accept(true);
        }

        @Override
        public void onRejected(Rejection reason, boolean isTemporary) {
            onEnded.accept(false);
        }
    }
}
