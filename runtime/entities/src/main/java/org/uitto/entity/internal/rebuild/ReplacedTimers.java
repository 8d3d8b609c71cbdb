package org.uitto.entity.internal.rebuild;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.HandlerRunner;

/**
 * The timers of a state that a {@link RebuiltState} replaces. As after a command, a timer keeps its deadline only if its schedule stays the same.
 *
 * @param running the deadlines, including those that are suspended because the entity has failed
 * @param declared the timers for which these were set; empty if that state is unknown
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record ReplacedTimers<Command>(long[] running, Optional<Timers<Command>> declared) {
    static <Command> ReplacedTimers<Command> of(
            @Nullable EntityRecord record, HandlerRunner<Command, Object, Object> runner, KryoCodec codec) {
        long[] running = EntityRecord.timesOf(record);
        boolean areOfLastGoodState = true;
        if (record instanceof FailedEntityRecord failed) {
            int last = failed.pending().lastIndexWhere(event -> event instanceof EntityEvent.TimersSet);
            areOfLastGoodState = failed.pending().take(last).forall(event -> event instanceof EntityEvent.TimersSet);
            running = last >= 0 && failed.pending().apply(last) instanceof EntityEvent.TimersSet set
                    ? set.times().stream().mapToLong(Long::longValue).toArray()
                    : EntityRecord.NO_TIMERS;
        }
        try {
            return new ReplacedTimers<>(
                    running,
                    Optional.ofNullable(running.length > 0 && areOfLastGoodState ? record : null)
                            .map(known -> InspectionHandler.lastGoodState(known, codec))
                            .map(stored -> runner.timers(runner.fromSnapshot(stored))));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // It may be the reason for the replacement.
            return new ReplacedTimers<>(running, Optional.empty());
        }
    }

    /** Returns the deadlines after a repair. If the old schedules are unknown, the operator may have changed any, so all timers start again. */
    long[] afterRepair(Timers<Command> next, long nowMillis) {
        return between(declared.orElseGet(Timers::none), next, nowMillis);
    }

    /** Returns the deadlines after a rebuild. If the old schedules are unknown, they are those that the same events give now. */
    long[] afterRebuild(Timers<Command> next, long nowMillis) {
        return between(declared.orElse(next), next, nowMillis);
    }

    private long[] between(Timers<Command> before, Timers<Command> after, long nowMillis) {
        return new NestedBehaviorTimers<Command, Timers<Command>>(Function.identity())
                .after(before, running, after, nowMillis);
    }
}
