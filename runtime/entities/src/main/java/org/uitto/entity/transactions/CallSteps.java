package org.uitto.entity.transactions;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.entity.internal.schedule.ScheduledCall;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ResultSources;

/**
 * The calls that one attempt schedules or unschedules. Their steps follow its other writes, and go to the log of those.
 * Not thread-safe.
 */
final class CallSteps {
    /** Each call has a row in the index for each entity that its transaction writes. */
    private static final int MAX_SOURCE_ROWS = 10_000;

    /** Far enough for any call, and leaves room for arithmetic. */
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Planned(long dueMillis, byte[] procedure) {}

    private record Running(String name, ScheduledCall call, LongSupplier clock) {}

    private final TransactionClient client;

    /** An empty value removes the call. */
    private final Map<String, Optional<Planned>> byName = new LinkedHashMap<>();

    /** Null unless the attempt is that of a scheduled call. */
    private @Nullable Running running;

    private volatile boolean usesTime;

    CallSteps(TransactionClient client) {
        this.client = client;
    }

    /** Makes the attempt remove the call that it runs, unless it schedules that name again. */
    void startWith(String name, ScheduledCall call, LongSupplier clock) {
        running = new Running(name, call, clock);
        byName.put(name, Optional.empty());
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    /** Returns the number of names that the function has added. */
    int addedCount() {
        return byName.size() - (running == null ? 0 : 1);
    }

    /** Returns whether the attempt has called {@link #now}, so that its result can change without a write. */
    boolean usesTime() {
        return usesTime;
    }

    Instant now() {
        usesTime = true;
        return Instant.ofEpochMilli(
                running == null ? ScheduleClock.of(client.node.system()).millis() : running.clock.getAsLong());
    }

    void schedule(String name, Instant time, Procedure<?> procedure) {
        Objects.requireNonNull(time, "The time of a scheduled call is null");
        Objects.requireNonNull(procedure, "The procedure to schedule is null");
        byte[] bytes = client.procedures.write(procedure);
        if (bytes.length > client.maxScheduledBytes) {
            throw new InvalidArgumentException(
                    "The procedure " + procedure.getClass().getName()
                            + " cannot be scheduled, because it has " + bytes.length + " bytes, and the limit is "
                            + client.maxScheduledBytes + ". Store its data in records, and pass only their ids");
        }
        byName.put(valid(name), Optional.of(new Planned(millisOf(time), bytes)));
    }

    void unschedule(String name) {
        byName.put(valid(name), Optional.empty());
    }

    private static String valid(@Nullable String name) {
        if (name == null || name.isEmpty() || name.length() > PostCommitSideEffect.Send.MAX_ID_LENGTH) {
            throw new InvalidArgumentException("The name of a scheduled call must have 1 to "
                    + PostCommitSideEffect.Send.MAX_ID_LENGTH + " characters, but "
                    + (name == null ? "is null" : "has " + name.length()));
        }
        return name;
    }

    /** Rounds up, so that no call is early. */
    private static long millisOf(Instant time) {
        if (time.isBefore(Instant.EPOCH)) {
            return 0;
        }
        return (time.isAfter(LATEST) ? LATEST : time.plusNanos(999_999)).toEpochMilli();
    }

    /** Returns the steps. */
    List<InPart> after(List<TransactionStep> written) {
        if (byName.isEmpty()) {
            return List.of();
        }
        long[] types = written.stream()
                .map(step -> step.type().name())
                .distinct()
                .mapToLong(ScheduledCall::sourceOfType)
                .toArray();
        long[] entities = written.stream()
                .mapToLong(
                        step -> ResultSources.of(step.type().name(), ((ShardingEnvelope<?>) step.command()).entityId()))
                .distinct()
                .toArray();
        long callCount = byName.values().stream().filter(Optional::isPresent).count();
        if (callCount * entities.length > MAX_SOURCE_ROWS) {
            throw new IllegalStateException(
                    "The transaction had no effect, because it schedules " + callCount
                            + " calls and writes " + entities.length + " entities, whose product may be at most "
                            + MAX_SOURCE_ROWS
                            + ". The erasure of any of these entities would discard all these calls. Divide the work into several transactions.");
        }
        List<InPart> steps = new ArrayList<>();
        byName.forEach((name, planned) -> steps.addAll(
                planned.map(call -> recordOf(name, call, entities, types).stepsToStore(name, client.node.system()))
                        .orElseGet(() -> List.of(ScheduledCall.removal(name, client.node.system())))));
        return List.copyOf(steps);
    }

    /**
     * A call that schedules its name again may pass on the data of its first transaction, and so keeps those sources. If
     * its fields are unchanged, they have nothing of the entities that it has just written, whose erasure must not end the job.
     */
    private ScheduledCall recordOf(String name, Planned call, long[] entities, long[] types) {
        long[] sources = union(entities, types);
        int firstCount = sources.length;
        long dueMillis = call.dueMillis;
        if (running != null && running.name.equals(name)) {
            ScheduledCall last = running.call;
            firstCount = last.firstSourceCount();
            dueMillis = Math.max(dueMillis, running.clock.getAsLong()); // Or it could precede all others for ever.
            sources = Arrays.equals(last.procedure(), call.procedure)
                    ? union(last.sources(), types)
                    : union(Arrays.copyOf(last.sources(), firstCount), sources);
        }
        return new ScheduledCall(dueMillis, call.procedure, sources, firstCount, Optional.empty());
    }

    private static long[] union(long[] first, long[] second) {
        return LongStream.concat(Arrays.stream(first), Arrays.stream(second))
                .distinct()
                .toArray();
    }
}
