package org.uitto.replicated.internal.events;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.uitto.history.EventPage;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.codec.ValueVersions;
import org.uitto.replicated.internal.machine.EntityAddressing;

/**
 * The classes of which a replica's log and retained events have other versions. The replica reports the events that it applies. Those before
 * its snapshot, and the states that a rebuild or a repair has logged, are read here, page by page. Not thread-safe.
 */
public final class EventVersions {

    private final ValueCodec codec;
    private final EntityAddressing entities;
    private final Map<String, Long> lastIndexByClass = new HashMap<>();
    private final Set<String> ofRebuiltStates = new HashSet<>();
    private long nextIndex = 1;
    private long lastIndex;
    private boolean isCompacted;

    public EventVersions(ValueCodec codec, EntityAddressing entities) {
        this.entities = entities;
        this.codec = codec;
    }

    /** Records an event of another version. */
    public void add(String className, long index) {
        lastIndexByClass.merge(className, index, Math::max);
    }

    /** Extends the events that are read here, because they were not applied, or may hold rebuilt states. */
    public void checkUpTo(long index) {
        lastIndex = Math.max(lastIndex, index);
    }

    /** Forgets the rebuilt states. A new member now gets a snapshot, and applies none of them. */
    public void onLogCompacted() {
        isCompacted = true;
        ofRebuiltStates.clear();
    }

    public boolean isComplete() {
        return nextIndex > lastIndex;
    }

    /** Returns the index of the page to read next. Once all are checked, the first page shows which events are gone. */
    public long nextIndex() {
        return isComplete() ? 1 : nextIndex;
    }

    public Set<String> classNames() {
        return lastIndexByClass.keySet();
    }

    /** Returns the classes of which a rebuild or a repair has logged other versions. Readers of events skip these. */
    public Set<String> classNamesOfRebuiltStates() {
        return ofRebuiltStates;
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
                new ValueVersions(codec)
                        .otherVersions(input, schemas, this::checkRebuiltState)
                        .forEach(name -> add(name, index));
            }
        });
    }

    private void checkRebuiltState(Object event) {
        if (!isCompacted) {
            entities.rebuiltStateIn(event).ifPresent(this::checkState);
        }
    }

    private void checkState(byte[] bytes) {
        KryoCodec kryo = KryoCodec.get(codec.system());
        VersionDifferences differences = VersionDifferences.comparingValues();
        try {
            StoredValue.ofBytes(bytes, kryo).value(kryo, differences);
        } catch (KryoSerializationException _) {
            differences.onOtherVersion("a rebuilt state that this release refuses", false);
        }
        ofRebuiltStates.addAll(differences.classNames());
    }
}
