package org.uitto.replicated.internal.part;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * The places in a log at which moves and splits have filled or vacated a group or a part. A reader that has missed no event passes
 * them, even if the log no longer has these entries. Thread-safe.
 *
 * <p>Layout: the number of copies, and for each its name and its end. Then for each cut its name, its two indexes, and
 * its event after the length. Numbers are varints.
 */
public final class MoveBoundaries {
    /** The name for the copy into a group that is not a shared log. */
    public static final String WHOLE_GROUP = "";

    /**
     * The entry with which a move or a split has taken entities from a part, or from {@link EventlessRanges#OWN_LOG}.
     *
     * @param lastEventIndex the part has no event between this index and the cut
     * @param event the serialized event, which leads a reader to the new group, followed by its schemas
     */
    public record Cut(long lastEventIndex, long index, ByteString event) {}

    private final Map<String, Long> copyEnds = new TreeMap<>();
    private final Map<String, List<Cut>> cuts = new TreeMap<>();

    /** Records an entry of the copy with which a move fills a group or a part. */
    public synchronized void onCopy(String name, long index) {
        copyEnds.put(name, index);
    }

    public synchronized void onCut(String part, Cut cut) {
        cuts.computeIfAbsent(part, _ -> new ArrayList<>()).add(cut);
    }

    /** Returns the last entry of the copy that has filled a group or a part, up to which it has no event; else 0. */
    public synchronized long endOfCopy(String name) {
        return copyEnds.getOrDefault(name, 0L);
    }

    /** Returns a cut of a part, if that is its first event from {@code index} on. */
    public synchronized Optional<Cut> nextCut(String part, long index) {
        return cuts.getOrDefault(part, List.of()).stream()
                .filter(cut -> cut.lastEventIndex() < index && index <= cut.index())
                .findFirst();
    }

    /** Returns no bytes if there has been no move. */
    public synchronized byte[] toBytes() {
        if (copyEnds.isEmpty() && cuts.isEmpty()) {
            return new byte[0];
        }
        Output output = new Output(64, -1);
        output.writeVarInt(copyEnds.size(), true);
        copyEnds.forEach((name, index) -> {
            output.writeString(name);
            output.writeVarLong(index, true);
        });
        cuts.forEach((name, ofPart) -> ofPart.forEach(cut -> {
            output.writeString(name);
            output.writeVarLong(cut.lastEventIndex(), true);
            output.writeVarLong(cut.index(), true);
            output.writeVarInt(cut.event().length(), true);
            output.writeBytes(cut.event().toArray());
        }));
        return output.toBytes();
    }

    /** Replaces the content by a result of {@link #toBytes}. */
    public synchronized void restore(byte[] bytes) {
        copyEnds.clear();
        cuts.clear();
        Input input = new Input(bytes);
        for (int left = input.end() ? 0 : input.readVarInt(true); left > 0; left--) {
            copyEnds.put(input.readString(), input.readVarLong(true));
        }
        while (!input.end()) {
            onCut(
                    input.readString(),
                    new Cut(
                            input.readVarLong(true),
                            input.readVarLong(true),
                            ByteString.fromArrayUnsafe(input.readBytes(input.readVarInt(true)))));
        }
    }
}
