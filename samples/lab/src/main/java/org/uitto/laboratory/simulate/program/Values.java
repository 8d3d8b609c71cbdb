package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;

/** The commands, events, replies and states of a {@link Cart}. Only the immutable states copy their lists, so the others can alias a mutable state. */
public final class Values {
    private Values() {}

    /** The marker that is bound to the serializer of a run. */
    public interface Value {}

    /** The kinds of commands and events. {@link ReferenceModel} defines their meaning. */
    public enum Kind {
        GET,
        REFUSE,
        FAIL,
        ADD,
        SEND,
        SENT,
        RECEIVE,
        ACKNOWLEDGE,
        SET_ALARM,
        RING,
        DEFER,
        PAUSE,
        RESUME,
        CLOSE
    }

    /**
     * The content of a command.
     *
     * @param id unique for a client's command; the same in the messages that it causes; the deadline for {@code RING}
     * @param millis the deadline of {@code SET_ALARM}, or the delay of {@code DEFER}
     * @param peer the entity that a message goes to
     */
    public record Action(
            Kind kind, long id, long millis, boolean stops, String peer, Collection<Long> items, String padding)
            implements Value {
        static Action of(Kind kind, long id) {
            return new Action(kind, id, 0, false, "", List.of(), "");
        }

        /** Returns the command whose event {@linkplain Entry#breaksView breaks a view}. */
        static Action breakingView(long id) {
            return of(Kind.ADD, id).withItems(List.of(-id));
        }

        Action withItems(Collection<Long> other) {
            return new Action(kind, id, millis, stops, peer, other, padding);
        }
    }

    /** A command, whose class depends on the {@link Release}. */
    public interface Command extends Value {
        Action action();

        ActorRef<StatusReply<View>> replyTo();
    }

    record Command1(Action action, ActorRef<StatusReply<View>> replyTo) implements Command {}

    /** Has another name and a new field. */
    record Command2(@Nullable String comment, Action action, ActorRef<StatusReply<View>> replyTo) implements Command {}

    /** The event. {@code seen} is the checksum of the state that the command handler was given. */
    record Change(Kind kind, long id, long seen, long millis, List<Long> items) implements Value {
        Entry entry() {
            return new Entry(kind, id, seen, millis, digestOf(items));
        }
    }

    /** An immutable summary of an event. A state has that of its last event, so a durable state shows its cause. */
    public record Entry(Kind kind, long id, long seen, long millis, long digest) implements Value {
        static final Entry NONE = new Entry(Kind.GET, 0, 0, 0, 0);

        /** Returns whether {@link CartView#FAILING} throws for the state after this event. */
        boolean breaksView() {
            return kind == Kind.RING ? id % 2 == 0 : kind == Kind.ADD && digest == -id;
        }
    }

    /** Returns a checksum that depends on the order. That of a single item is the item. */
    static long digestOf(Collection<Long> items) {
        return items.stream().reduce(0L, (digest, item) -> digest * 31 + item);
    }

    /** The reply to the command {@code id}. */
    public record View(
            long id, long sum, List<Long> items, long alarm, boolean isPaused, long sequenceNr, String padding)
            implements Value {}

    /** The application's exception in a {@code StatusReply}. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    /** A state, whose class depends on the program and the {@link Release}. */
    public interface State extends Value {
        List<Long> items();

        /** Returns a checksum of all events; 0 for the empty state. */
        long sum();

        /** Returns the deadline of the durable timer; 0 for none. */
        long alarm();

        Entry last();

        /** Returns whether a field that a later release removes has lost its value. */
        default boolean lacksValue() {
            return false;
        }
    }

    /** A state that the event handler changes in place. */
    public interface Changeable extends State {
        State set(List<Long> newItems, long newSum, long newAlarm, Entry newLast);
    }

    /** The mutable state of a program without releases. */
    static final class MutableState implements Changeable {
        private List<Long> items = new ArrayList<>();
        private long sum;
        private long alarm;
        private Entry last = Entry.NONE;

        @Override
        public State set(List<Long> newItems, long newSum, long newAlarm, Entry newLast) {
            items = newItems;
            sum = newSum;
            alarm = newAlarm;
            last = newLast;
            return this;
        }

        @Override
        public List<Long> items() {
            return items;
        }

        @Override
        public long sum() {
            return sum;
        }

        @Override
        public long alarm() {
            return alarm;
        }

        @Override
        public Entry last() {
            return last;
        }
    }

    /** The result of the event adapter. */
    record AdaptedChange(Change change) implements Value {}

    /** The result of the snapshot adapter. */
    record AdaptedState(List<Long> items, long sum, long alarm, Entry last) implements State {}
}
