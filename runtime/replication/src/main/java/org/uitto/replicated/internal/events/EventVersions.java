package org.uitto.replicated.internal.events;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.codec.ValueVersions;

/**
 * The classes of which a replica's log and retained events have other versions. The replica reports those that it applies. The events before
 * its snapshot are read here, page by page. Not thread-safe.
 */
public final class EventVersions {

    private final ValueCodec codec;
    private final Map<String, Long> lastIndexByClass = new HashMap<>();
    private long nextIndex = 1;
    private long snapshotIndex;

    public EventVersions(ValueCodec codec) {
        this.codec = codec;
    }

    /** Records an event of another version. */
    public void add(String className, long index) {
        lastIndexByClass.merge(className, index, Math::max);
    }

    /** Records that the events up to {@code index} were not applied. */
    public void onRestored(long index) {
        snapshotIndex = Math.max(snapshotIndex, index);
    }

    public boolean isComplete() {
        return nextIndex > snapshotIndex;
    }

    /** Returns the index of the page to read next. Once all are checked, the first page shows which events are gone. */
    public long nextIndex() {
        return isComplete() ? 1 : nextIndex;
    }

    public Set<String> classNames() {
        return lastIndexByClass.keySet();
    }

    /** Checks the reply to a request for {@code index}. */
    public void onPage(long index, EventPage page) {
        if (index == 1) {
            lastIndexByClass.values().removeIf(last -> last < page.firstIndex());
        }
        if (index == nextIndex && !isComplete()) {
            try {
                check(page);
                nextIndex = Math.max(nextIndex, page.lastIndex() + 1);
            } catch (CodecException _) { // The page is corrupt, so the check stays incomplete.
            }
        }
    }

    private void check(EventPage page) throws CodecException {
        EventPageCodec.read(page, codec, (index, _, input, end, schemas) -> {
            while (input.position() < end) {
                new ValueVersions(codec).otherVersions(input, schemas).forEach(name -> add(name, index));
            }
        });
    }
}
