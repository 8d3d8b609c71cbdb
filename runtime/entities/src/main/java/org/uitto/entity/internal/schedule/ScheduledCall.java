package org.uitto.entity.internal.schedule;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.View;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ResultSources;
import org.uitto.replicated.internal.part.Transact;

/**
 * The record of a scheduled call, whose id is its name. Its components and the keys of its rows are part of protocol version 9.
 *
 * @param dueMillis since the epoch
 * @param procedure a {@code StoredValue}, so that any release can read the record
 * @param sources the {@code ResultSources} of the entities whose erasure discards it, and their {@linkplain #sourceOfType types}
 * @param firstSourceCount the number of the leading sources that it keeps when it schedules its name again
 * @param failure that of its last attempt; empty before the first
 */
@Immutable
@SuppressWarnings("ArrayRecordComponent") // See isSameAs.
public record ScheduledCall(
        long dueMillis, byte[] procedure, long[] sources, int firstSourceCount, Optional<Failure> failure)
        implements KryoSerializable {
    static final EntityTypeKey<RecordCommand<ScheduledCall>> KEY = RecordBehavior.typeKey(Transact.CALLS_TYPE);

    /** A row's value is the {@link Failure} of its call, if its section has one. */
    static final View<ScheduledCall, Object> INDEX = View.of(KEY, "index", 1, (_, call) -> call.rows());

    /**
     * The reason why a call has not taken effect.
     *
     * @param failureCount the attempts that count toward parking
     * @param waitCount those that a temporary cause has prevented
     */
    public record Failure(
            String procedureClass, String error, int failureCount, int waitCount, long retryAtMillis, boolean isParked)
            implements KryoSerializable {}

    /** A range of the index. Its number is the first part of a key. */
    enum Section {
        /** The calls before their first attempt, by due time. */
        PENDING(0),
        /** By the time of the next attempt. */
        RETRYING(1),
        /** By due time. */
        PARKED(2),
        /** All calls, by each of their sources. */
        SOURCES(3);

        private final int number;

        Section(int number) {
            this.number = number;
        }

        private View.Row<Object> row(long part, Object value) {
            return View.row(Key.of(number, part), value);
        }

        ViewRange all() {
            return withPrefix(Key.of(number));
        }

        ViewRange at(long part) {
            return withPrefix(Key.of(number, part));
        }

        ViewRange before(long part) {
            return all().withBounds(ViewRange.ALL.from(), Key.of(part).toBytes());
        }

        private static ViewRange withPrefix(Key prefix) {
            return new ViewRange(prefix.toBytes(), ViewRange.ALL.from(), ViewRange.ALL.until(), false);
        }
    }

    /** Returns the type of the records. */
    public static Entity<RecordCommand<ScheduledCall>, ?> entity() {
        return Entity.of(KEY, context -> new RecordBehavior<ScheduledCall>(context) {})
                .withViews(INDEX);
    }

    /** Returns the source that stands for a type, which cannot leave the log before the call. No entity has an empty id. */
    public static long sourceOfType(String type) {
        return ResultSources.of(type, "");
    }

    /** Returns the step that removes the call with a name, if there is one. */
    public static InPart removal(String name, ActorSystem<?> system) {
        return step(name, new RecordCommand.Delete<>(system.ignoreRef()));
    }

    /** Returns the steps that store this call in place of any other with its name. They need no read. */
    public List<InPart> stepsToStore(String name, ActorSystem<?> system) {
        return List.of(removal(name, system), step(name, new RecordCommand.Create<>(this, system.ignoreRef())));
    }

    static InPart step(String name, RecordCommand<ScheduledCall> command) {
        return new InPart(Transact.CALLS_PART, new ShardingEnvelope<>(name, command));
    }

    ScheduledCall with(Failure next) {
        return new ScheduledCall(dueMillis, procedure, sources, firstSourceCount, Optional.of(next));
    }

    boolean isDueAt(long nowMillis) {
        return dueMillis <= nowMillis
                && failure.map(last -> !last.isParked && last.retryAtMillis <= nowMillis)
                        .orElse(true);
    }

    boolean isSameAs(ScheduledCall other) {
        return dueMillis == other.dueMillis
                && failure.equals(other.failure)
                && Arrays.equals(procedure, other.procedure);
    }

    private List<View.Row<Object>> rows() {
        List<View.Row<Object>> rows = new ArrayList<>(sources.length + 1);
        rows.add(failure.map(last -> last.isParked
                        ? Section.PARKED.row(dueMillis, last)
                        : Section.RETRYING.row(Math.max(dueMillis, last.retryAtMillis), last))
                .orElseGet(() -> Section.PENDING.row(dueMillis, Done.getInstance())));
        for (long source : sources) {
            rows.add(Section.SOURCES.row(source, Done.getInstance()));
        }
        return rows;
    }
}
