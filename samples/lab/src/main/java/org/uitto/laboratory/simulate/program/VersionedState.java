package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.NotMigrated;
import org.uitto.kryo.Removed;
import org.uitto.kryo.SchemaVersion;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.replicated.Immutable;

/**
 * The immutable state of a {@link Cart}. Each part has several versions, and {@link ReleaseClassLoader} loads the release's version under the name of
 * the first. All versions of a part therefore have the methods that this class calls. Each part holds a value that the reference model checks.
 */
public record VersionedState(
        Items1 list, Count1 count, Sum1 total, Alarm1 deadline, Last1 cause, Guard1 guard, Pair1 pair, Level1 level)
        implements State {
    /** The id of the first command of a run. A release with {@link Edit#BUG} cannot read the state after it. */
    static final long UNREADABLE_ID = 1;

    /** Creates the states of one release. */
    public static final class Factory implements Release.StateFactory {
        @Override
        public VersionedState create(List<Long> items, long sum, long alarm, Entry last) {
            return new VersionedState(
                    Items1.of(List.copyOf(items)),
                    Count1.of(items.size()),
                    Sum1.of(sum),
                    Alarm1.of(alarm),
                    Last1.of(last),
                    Guard1.of(last.id()),
                    Pair1.of(last.id(), last.digest()),
                    Level1.of(last.id()));
        }

        @Override
        public Values.Changeable mutable() {
            return new Mutable();
        }

        @Override
        public State adapted(State state) {
            return new Adapted(create(state.items(), state.sum(), state.alarm(), state.last()));
        }

        @Override
        public Object message(Values.Action action, ActorRef<StatusReply<Values.View>> replyTo, String level) {
            return new Message(action, replyTo, Level1.valueOf(level));
        }
    }

    @Override
    public List<Long> items() {
        return List.copyOf(list.items().subList(0, count.value()));
    }

    @Override
    public long sum() {
        return total.sum();
    }

    @Override
    public long alarm() {
        return deadline.millis();
    }

    @Override
    public Entry last() {
        Entry entry = cause.value();
        long id = level == Level1.of(entry.id()) ? pair.id() : -1;
        return new Entry(entry.kind(), id, entry.seen(), entry.millis(), pair.digest());
    }

    @Override
    public boolean lacksValue() {
        return deadline.lacksValue();
    }

    /** The mutable state of a program with releases. */
    static final class Mutable implements Values.Changeable {
        private List<Long> items = new ArrayList<>();
        private @Nullable VersionedState content;

        @Override
        public State set(List<Long> newItems, long newSum, long newAlarm, Entry newLast) {
            items = newItems;
            content = new Factory().create(List.of(), newSum, newAlarm, newLast);
            return this;
        }

        @Override
        public List<Long> items() {
            return items;
        }

        @Override
        public long sum() {
            return Objects.requireNonNull(content).sum();
        }

        @Override
        public long alarm() {
            return Objects.requireNonNull(content).alarm();
        }

        @Override
        public Entry last() {
            return Objects.requireNonNull(content).last();
        }

        @Override
        public boolean lacksValue() {
            return Objects.requireNonNull(content).lacksValue();
        }
    }

    /** The result of the snapshot adapter in a program with releases. */
    record Adapted(VersionedState content) implements State {
        @Override
        public List<Long> items() {
            return content.items();
        }

        @Override
        public long sum() {
            return content.sum();
        }

        @Override
        public long alarm() {
            return content.alarm();
        }

        @Override
        public Entry last() {
            return content.last();
        }
    }

    /** A class that only the releases with {@link Edit#ADD_CLASS} can load. */
    record Message(Values.Action action, ActorRef<StatusReply<Values.View>> replyTo, Level1 level)
            implements Values.Command {}

    enum Level1 {
        LOW,
        HIGH;

        static Level1 of(long id) {
            return id % 2 == 0 ? HIGH : LOW;
        }
    }

    enum Level2 {
        MIDDLE,
        HIGH,
        LOW;

        static Level2 of(long id) {
            return id % 2 == 0 ? HIGH : LOW;
        }
    }

    enum Level3 {
        MIDDLE,
        HIGH,
        @Formerly("LOW")
        LITTLE;

        static Level3 of(long id) {
            return id % 2 == 0 ? HIGH : LITTLE;
        }
    }

    record Pair1(long id, long digest) {
        static Pair1 of(long id, long digest) {
            return new Pair1(id, digest);
        }
    }

    record Pair2(long digest, long id) {
        static Pair2 of(long id, long digest) {
            return new Pair2(digest, id);
        }
    }

    @Immutable
    static final class Items1 {
        private List<Long> items = List.of();

        static Items1 of(List<Long> items) {
            Items1 created = new Items1();
            created.items = items;
            return created;
        }

        List<Long> items() {
            return items;
        }
    }

    /** The class has become a record. */
    record Items2(List<Long> items) {
        Items2 {
            items = List.copyOf(items);
        }

        static Items2 of(List<Long> items) {
            return new Items2(items);
        }
    }

    /** A part with a number, whose type depends on the version. */
    record Count1(int size) {
        static Count1 of(int size) {
            return new Count1(size);
        }

        int value() {
            return size;
        }
    }

    record Count2(long size) {
        static Count2 of(int size) {
            return new Count2(size);
        }

        int value() {
            return (int) size;
        }
    }

    record Count3(Long size) {
        static Count3 of(int size) {
            return new Count3((long) size);
        }

        int value() {
            return size.intValue();
        }
    }

    record Sum1(long value) {
        static Sum1 of(long value) {
            return new Sum1(value);
        }

        long sum() {
            return value;
        }
    }

    /** Adds a field, and does not use it. */
    record Sum2(long value, long negated) {

        static Sum2 of(long value) {
            return new Sum2(value, 0);
        }

        long sum() {
            return value;
        }
    }

    /** A faulty version, which fills the new field without a declaration. */
    record Sum3(long value, long negated) {
        Sum3 {
            negated = negated == 0 ? -value : negated;
        }

        static Sum3 of(long value) {
            return new Sum3(value, 0);
        }

        long sum() {
            return -negated;
        }
    }

    @SchemaVersion(2)
    @Removed("value")
    record Sum4(long negated) {
        static Sum4 of(long value) {
            return new Sum4(-value);
        }

        long sum() {
            return -negated;
        }
    }

    /** Fills the new field, and keeps the old one up to date. */
    @SchemaVersion(2)
    record Sum5(long value, long negated) {
        Sum5 {
            negated = negated == 0 ? -value : negated;
        }

        static Sum5 of(long value) {
            return new Sum5(value, 0);
        }

        long sum() {
            return -negated;
        }
    }

    @SchemaVersion(value = 2, oldestReadable = 2)
    @Removed("value")
    record Sum6(long negated) {
        static Sum6 of(long value) {
            return new Sum6(-value);
        }

        long sum() {
            return -negated;
        }
    }

    /** Like {@link Sum2}, with the annotations that the rollback of the migration needs. */
    @SchemaVersion(2)
    @NotMigrated("value")
    record Sum0(long value, long negated) {
        static Sum0 of(long value) {
            return new Sum0(value, 0);
        }

        long sum() {
            return value;
        }
    }

    /** Like {@link Sum5}, but also reads the states that {@link Sum4} has logged. */
    @SchemaVersion(2)
    @Removed("value")
    record Sum9(long value, long negated) {
        Sum9 {
            negated = negated == 0 ? -value : negated;
        }

        static Sum9 of(long value) {
            return new Sum9(value, 0);
        }

        long sum() {
            return -negated;
        }
    }

    /** Has the application's only field of a JDK value class. */
    record Alarm1(@Nullable Currency currency, long millis) {
        boolean lacksValue() {
            return currency == null;
        }

        static Alarm1 of(long millis) {
            return new Alarm1(Currency.getInstance("EUR"), millis);
        }
    }

    @Removed("currency")
    @NotMigrated("currency")
    record Alarm2(long millis) {
        boolean lacksValue() {
            return false;
        }

        static Alarm2 of(long millis) {
            return new Alarm2(millis);
        }
    }

    /** Has stopped using the field, so it also reads the states that {@link Alarm2} has logged. */
    @Removed("currency")
    record Alarm3(@Nullable Currency currency, long millis) {
        boolean lacksValue() {
            return false;
        }

        static Alarm3 of(long millis) {
            return new Alarm3(Currency.getInstance("EUR"), millis);
        }
    }

    record Last1(Entry value) {
        static Last1 of(Entry value) {
            return new Last1(value);
        }
    }

    record Last2(@Formerly("value") Entry entry) {
        static Last2 of(Entry value) {
            return new Last2(value);
        }

        Entry value() {
            return entry;
        }
    }

    record Guard1(long id) {
        static Guard1 of(long id) {
            return new Guard1(id);
        }
    }

    /** A faulty version, which rejects the state after the first command of the run: that of the idle entity. */
    record Guard2(long id) {
        Guard2 {
            if (id == UNREADABLE_ID) {
                throw new IllegalArgumentException("This release fails on purpose");
            }
        }

        static Guard2 of(long id) {
            return new Guard2(id);
        }
    }
}
