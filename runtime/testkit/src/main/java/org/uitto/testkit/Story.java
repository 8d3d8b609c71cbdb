package org.uitto.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;

/**
 * The sequence diagram of a run of a {@link ReplicatedTestKit}: the clients' commands and replies, leader changes and
 * faults. It renders as {@linkplain #text() text} or as {@linkplain #svg() SVG}.
 */
public final class Story {
    private static final int MAX_STEPS = 400;

    private final List<String> lanes = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private int clientCount;
    private int leftOut;

    /** The kind of a step. */
    public enum Kind {
        /** A message from one lane to another. */
        MESSAGE,
        /** An event on one lane. */
        NOTE,
        /** A fault is injected or healed. */
        FAULT,
        /** A node becomes leader or steps down. */
        LEADERSHIP
    }

    /**
     * One row of the diagram.
     *
     * @param nanos its virtual time
     * @param lane the client or node that it is about, or the sender of a message; empty if it is about all
     * @param to the receiver, if it is a message
     */
    public record Step(long nanos, Kind kind, Optional<String> lane, Optional<String> to, String text) {}

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public Story(List<String> nodes) {
        lanes.addAll(nodes);
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public void addClient(String name) {
        lanes.add(clientCount++, name);
    }

    /** Returns the names of the lanes: first the clients, then the nodes. */
    public List<String> lanes() {
        return List.copyOf(lanes);
    }

    /** Returns the steps in order; for a long run, only the last ones. */
    public List<Step> steps() {
        return List.copyOf(steps);
    }

    /** Returns the number of steps omitted at the start. */
    public int leftOut() {
        return leftOut;
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public void message(long nanos, String from, String to, String text) {
        add(new Step(nanos, Kind.MESSAGE, Optional.of(from), Optional.of(to), text));
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public void note(long nanos, Kind kind, String lane, String text) {
        add(new Step(nanos, kind, Optional.of(lane), Optional.empty(), text));
    }

    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    public void noteForAll(long nanos, String text) {
        add(new Step(nanos, Kind.FAULT, Optional.empty(), Optional.empty(), text));
    }

    private void add(Step step) {
        if (steps.size() == MAX_STEPS) {
            steps.removeFirst();
            leftOut++;
        }
        steps.add(step);
    }

    /** Returns the diagram as text for a fixed-width font, with a column for each lane and a line for each step. */
    public String text() {
        return new TextDiagram(this).toString();
    }

    /** Returns the diagram as an SVG document. */
    public String svg() {
        return new SvgDiagram(this).toString();
    }

    @Override
    public String toString() {
        return text();
    }
}
