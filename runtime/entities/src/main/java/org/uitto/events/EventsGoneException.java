package org.uitto.events;

/** Signals that the next events of a stream are no longer retained. */
public final class EventsGoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String oldest;

    EventsGoneException(String name, EventOffset wanted, EventOffset oldest) {
        super("The events of " + name + " after offset " + wanted
                + " are no longer retained; the oldest available events follow offset " + oldest
                + ". Resume there if the missing events are not needed. uitto.events.keep sets the retention period.");
        this.oldest = oldest.toString();
    }

    /**
     * Returns the offset after which all retained events follow. For a stream of several groups, the other groups keep
     * the offsets that the stream started with, so their events are delivered again. The stream fails once for each gap, which is usually
     * once for each group.
     */
    public EventOffset oldest() {
        return EventOffset.parse(oldest);
    }
}
