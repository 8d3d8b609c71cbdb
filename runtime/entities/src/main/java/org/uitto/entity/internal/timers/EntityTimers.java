package org.uitto.entity.internal.timers;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityCommand.Ring;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityRecordWithTimers;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.EntityTimerDeadline;
import org.uitto.entity.internal.timers.NestedBehaviorTimers.Due;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Fires the timers of entities on the leader, in the order of their deadlines.
 *
 * <p>A stored timer is identified by its key, because the order of an entity's timers may differ between processes.
 */
public final class EntityTimers<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityTimers.class);

    /** The maximum number of timers that may fire before the first of them is committed. */
    private static final int MAX_IN_FLIGHT = 32;

    /** The retry delay of a timer whose entity cannot be activated. */
    private static final long RETRY_MILLIS = 60_000;

    private final EntityTypeKey<Command> key;
    private final BiFunction<EntityTable, String, TimerOwner<Command>> activate;
    private final BiFunction<EntityTable, EntityEvent, EntityTable> eventHandler;
    private final LongSupplier clock;

    /**
     * The timers that fired in this term and are not committed, with their retry delays. If one of them fires again, its
     * command was rejected. It is then postponed without calling its entity, because it would block all later timers.
     */
    private final Map<EntityTimerDeadline, Long> inFlight = new HashMap<>();

    private long leaderSinceMillis;

    public EntityTimers(
            EntityTypeKey<Command> key,
            BiFunction<EntityTable, String, TimerOwner<Command>> activate,
            BiFunction<EntityTable, EntityEvent, EntityTable> eventHandler,
            LongSupplier clock) {
        this.key = key;
        this.activate = activate;
        this.eventHandler = eventHandler;
        this.clock = clock;
    }

    public void onLeadershipChanged() {
        leaderSinceMillis = clock.getAsLong();
        inFlight.clear();
    }

    /** Adds the earliest timers to {@code timers}. Later ones follow when these have fired. */
    public Timers<EntityCommand<Command>> addNext(Timers<EntityCommand<Command>> timers, EntityTable entities) {
        Timers<EntityCommand<Command>> all = timers;
        for (EntityTimerDeadline timer : entities.nextTimers(MAX_IN_FLIGHT)) {
            all = all.at(timer, Instant.ofEpochMilli(timer.atMillis()), new Ring<>(timer.entityId(), timer.atMillis()));
        }
        return all;
    }

    /** Returns the commands that reschedule all timers after the time of the group was set back. */
    public Iterator<Optional<EntityCommand<Command>>> corrections(EntityTable entities) {
        leaderSinceMillis = Math.min(leaderSinceMillis, clock.getAsLong());
        return CollectionConverters.asJava(CollectionConverters.asScala(entities.timers())
                .map(next -> next.map(timer -> new Ring<>(timer.entityId(), timer.atMillis()))));
    }

    public Decision<EntityEvent, EntityTable> onTimer(EntityTable entities, Ring<Command> fired) {
        String id = fired.entityId();
        EntityRecord record = entities.find(key.sliceOf(id), id);
        long now = clock.getAsLong();
        if (!(record instanceof EntityRecordWithTimers)) {
            return Decision.none(entities);
        }
        EntityTimerDeadline timer = EntityTimerDeadline.of(record.times(), id);
        if (timer.atMillis() != fired.atMillis()) {
            return Decision.none(entities); // The timer was rescheduled in the meantime.
        } else if (timer.atMillis() > now) {
            return correctTimers(entities, record, id, now);
        }
        Long retryMillis = inFlight.putIfAbsent(timer, RETRY_MILLIS);
        Decision<EntityEvent, EntityTable> decision = retryMillis == null
                ? fire(entities, record, timer, now)
                : set(entities, id, postponed(record, timer, now + retryMillis));
        return decision.withFirstStep(new Step.Callback(() -> inFlight.remove(timer), false));
    }

    private Decision<EntityEvent, EntityTable> fire(
            EntityTable entities, EntityRecord record, EntityTimerDeadline timer, long now) {
        String id = timer.entityId();
        long[] times = postponed(record, timer, now + RETRY_MILLIS);
        try {
            TimerOwner<Command> entity = activate.apply(entities, id);
            Object state = entity.state();
            NestedBehaviorTimers<Command, Object> timers = entity.timers();
            if (timers == null) { // The timers were set by another version of the application.
                return set(entities, id, EntityRecord.NO_TIMERS);
            }
            Optional<Due<Command>> due = timers.due(state, record.times(), timer.index(), now, leaderSinceMillis);
            if (due.isEmpty()) { // As above.
                return set(entities, id, timers.after(state, record.times(), state, now));
            }
            times = postponed(record, timer, due.get().nextAtMillis());
            inFlight.put(timer, due.get().nextAtMillis() - now);
            return entity.fire(due.get(), times, false);
        } catch (Throwable e) {
            LOG.warn(
                    "A timer of an entity of {} failed and will be retried: {}",
                    key.name(),
                    id,
                    ApplicationExceptionPolicy.contain(e));
            return set(entities, id, times);
        }
    }

    /**
     * Handles the command of a timer that leaves a stash. Returns empty if the state has removed or replaced the timer meanwhile, or if a later
     * firing was handled.
     */
    public Optional<Decision<EntityEvent, EntityTable>> onUnstashed(
            EntityTable entities, String id, FiredTimer stashed) {
        EntityRecord record = entities.find(key.sliceOf(id), id);
        long[] times = EntityRecord.timesOf(record).clone();
        TimerOwner<Command> entity = activate.apply(entities, id);
        NestedBehaviorTimers<Command, Object> timers = entity.timers();
        for (int index = 0; timers != null && index < times.length; index += 2) {
            Due<Command> due = times[index] != FiredTimer.marked(stashed.keyHash())
                    ? null
                    : timers.due(entity.state(), times, index, clock.getAsLong(), leaderSinceMillis)
                            .orElse(null);
            if (due != null && due.oneTime() != null) {
                times[index + 1] = due.nextAtMillis();
                return Optional.of(entity.fire(due, times, true));
            }
        }
        return Optional.empty();
    }

    /** Returns the one-time timers of an entity whose last firing was stashed. */
    public List<FiredTimer> stashed(EntityTable entities, String id) {
        EntityRecord record = entities.find(key.sliceOf(id), id);
        TimerOwner<Command> entity = activate.apply(entities, id);
        NestedBehaviorTimers<Command, Object> timers = entity.timers();
        return record == null || timers == null ? List.of() : timers.stashed(entity.state(), record.times());
    }

    /** Brings forward the deadlines that were set by a clock that was ahead. */
    private Decision<EntityEvent, EntityTable> correctTimers(
            EntityTable entities, EntityRecord record, String id, long now) {
        TimerOwner<Command> entity = activate.apply(entities, id);
        NestedBehaviorTimers<Command, Object> timers = entity.timers();
        long[] times =
                timers == null ? record.times() : timers.after(entity.state(), record.times(), entity.state(), now);
        return Arrays.equals(times, record.times()) ? Decision.none(entities) : set(entities, id, times);
    }

    /** Returns the deadlines of an entity with {@code timer} moved to {@code atMillis}. */
    private static long[] postponed(EntityRecord record, EntityTimerDeadline timer, long atMillis) {
        long[] times = record.times().clone();
        times[timer.index() + 1] = atMillis;
        return times;
    }

    private Decision<EntityEvent, EntityTable> set(EntityTable entities, String id, long[] times) {
        return Decision.<EntityEvent, EntityTable>none(entities)
                .andEvents(List.of(EntityRecord.timersSet(id, times)), eventHandler);
    }
}
