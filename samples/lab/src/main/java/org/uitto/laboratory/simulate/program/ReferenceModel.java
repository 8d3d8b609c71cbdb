package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.laboratory.simulate.program.Program.Style;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;

/**
 * The specification of one entity: what each command persists, sends and replies. It uses neither Uitto nor the handlers of {@link Cart}. Its results do
 * not depend on the representation of the state, the serializer, the adapters, the keys or the operations.
 */
final class ReferenceModel {
    /** An event and its sequence number. */
    record Event(long sequenceNr, Entry entry) {}

    /** A durable message. {@code digest} is that of its items. */
    record Message(String sender, String receiver, Kind kind, long id, long digest) {}

    /** The results of a command. The reply shows the state after the command's own events, even if they delete the entity. */
    record Outcome(List<Event> events, Optional<Message> message, View reply) {}

    private final Program program;
    private final String entityId;
    private final List<Long> items = new ArrayList<>();

    /** The sums of the states for which {@link CartView#FAILING} throws. */
    private final Set<Long> breakingSums = new HashSet<>();

    private long sum;
    private long alarm;
    private long sequenceNr;
    private boolean isPaused;

    ReferenceModel(Program program, String entityId) {
        this.program = program;
        this.entityId = entityId;
    }

    /** Returns whether a command of this kind has events. */
    static boolean persists(Kind kind) {
        return kind != Kind.GET && kind != Kind.REFUSE && kind != Kind.FAIL;
    }

    /** Returns whether a command of this kind is stashed now, until the next {@code RESUME}. */
    boolean stashes(Kind kind) {
        return isPaused && kind != Kind.GET && kind != Kind.RESUME;
    }

    /** Returns whether the timer with this deadline may fire now. One that was replaced or removed does not, even if its command is in the stash. */
    boolean mayRing(long deadline) {
        return deadline == alarm;
    }

    /** Handles a command that {@link #persists}, and that is not stashed. */
    Outcome handle(Action action) {
        Kind kind = action.kind();
        long seen = sum + Values.digestOf(items);
        long digest = Values.digestOf(kind == Kind.SEND ? items : action.items());
        List<Entry> entries = new ArrayList<>();
        entries.add(new Entry(kind, action.id(), seen, kind == Kind.SET_ALARM ? action.millis() : 0, digest));
        Message message = null;
        switch (kind) {
            case ADD -> items.addAll(action.items());
            case SEND -> { // Both events and the message have the items from before the command.
                entries.add(new Entry(Kind.SENT, action.id(), seen, 0, digest));
                message = new Message(entityId, action.peer(), Kind.RECEIVE, action.id(), digest);
                items.subList(0, Math.min(3, items.size())).clear();
            }
            case RECEIVE -> {
                items.add(digest);
                message = new Message(entityId, action.peer(), Kind.ACKNOWLEDGE, action.id(), 0);
            }
            case SET_ALARM -> alarm = action.millis();
            case RING -> alarm = 0;
            default -> {}
        }
        isPaused = kind == Kind.PAUSE;
        Outcome outcome = new Outcome(persist(entries), Optional.ofNullable(message), view(action));
        if (kind == Kind.CLOSE) {
            delete();
        }
        return outcome;
    }

    /** A durable state is one event for each command, and shows only the last entry. */
    private List<Event> persist(List<Entry> entries) {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            sum = (sum == 0 ? 17 : sum) * 31 + entry.id() + entry.digest();
            if (entry.breaksView()) {
                breakingSums.add(sum);
            }
            if (program.style() != Style.DURABLE_STATE || i == entries.size() - 1) {
                events.add(new Event(++sequenceNr, entry));
            }
        }
        return events;
    }

    /** Replaces a part of the state, without an event or a new sequence number. */
    void repair(long repairedSum) {
        if (breakingSums.contains(sum)) {
            breakingSums.add(repairedSum);
        }
        sum = repairedSum;
    }

    /** Returns whether {@link CartView#FAILING} has no rows for one of this entity's states, so that a query must skip it or fail. */
    boolean breaksView(View state) {
        return breakingSums.contains(state.sum());
    }

    /** Ends the entity's life. The next command finds the empty state, and its event has the number 1. */
    void delete() {
        items.clear();
        alarm = 0;
        sum = 0;
        sequenceNr = 0;
        isPaused = false;
    }

    /** Returns the reply that shows the current state to {@code action}. */
    View view(Action action) {
        return new View(
                action.id(),
                sum,
                List.copyOf(items),
                alarm,
                isPaused,
                program.style() == Style.REPLICATED ? 0 : sequenceNr,
                action.kind() == Kind.ADD ? action.padding() : "");
    }
}
