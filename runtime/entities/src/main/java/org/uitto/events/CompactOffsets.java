package org.uitto.events;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.Lineage;

/**
 * A binary form of offsets whose Base64 text fits {@code uitto.events.max-offset-length}. It holds the positions in the
 * groups of one or more sources, which are entity types or actors.
 *
 * <p>The layout is a format byte and then, for each source, a four-byte key, the number of groups as a varint, and for
 * each group the index and the part as varints and the history id in four bytes. The history ids are omitted if they do
 * not fit.
 */
@InternalApi
public final class CompactOffsets {
    static final String TEXT_PREFIX = "~";

    private static final String SETTING = "uitto.events.max-offset-length";
    private static final byte WITH_HISTORIES = 1;
    private static final byte WITHOUT_HISTORIES = 2;
    private static final int SOURCE_BYTES = 6;

    /** Covers indexes below 2^42, and fewer than 2^21 events of one command. */
    private static final int GROUP_BYTES = 9;

    private final int maxLength;
    private final int maxBytes;

    /** Uses the limit of {@code system}. */
    public CompactOffsets(ClassicActorSystemProvider system) {
        this(system.classicSystem().settings().config().getInt(SETTING));
    }

    CompactOffsets(int maxLength) {
        this.maxLength = maxLength;
        this.maxBytes = (maxLength - TEXT_PREFIX.length()) / 4 * 3;
    }

    /** Returns the position in each group of {@code offset}. */
    public static List<EventOffset> positionsOf(EventOffset offset) {
        return offset.groups().isEmpty() ? List.of(offset) : offset.groups();
    }

    /** Returns the offset that resumes after these positions. */
    public static EventOffset offsetOf(List<EventOffset> positions) {
        return positions.size() == 1 ? positions.getFirst() : EventOffset.NONE.withGroups(positions);
    }

    /** Throws an {@link IllegalArgumentException} if there is a {@link #misfit}. */
    public void requireFit(String query, int sourceCount, int groupCount) {
        Optional<String> misfit = misfit(query, sourceCount, groupCount);
        if (misfit.isPresent()) {
            throw new IllegalArgumentException(misfit.get());
        }
    }

    /** Returns an explanation if the offsets of {@code query} could become too long. */
    public Optional<String> misfit(String query, int sourceCount, int groupCount) {
        int maxGroups = Math.max(0, (maxBytes - 1 - sourceCount * SOURCE_BYTES) / GROUP_BYTES);
        return groupCount <= maxGroups
                ? Optional.empty()
                : Optional.of("The offsets of " + query + " can become too long to store: the query reads " + groupCount
                        + " groups, but the " + maxLength + " characters of " + SETTING + " hold the positions of "
                        + maxGroups + ". Run several projections over smaller ranges of slices, or widen the offset"
                        + " column and raise the setting.");
    }

    /** Returns the usual text of {@code offset}, or the compact one if only that fits. */
    public String toText(EventOffset offset) {
        String text = offset.toString();
        if (text.length() <= maxLength) {
            return text;
        }
        byte[] bytes = toBytes(Map.of(0, positionsOf(offset)));
        return bytes.length <= maxBytes ? TEXT_PREFIX + Base64.getEncoder().encodeToString(bytes) : text;
    }

    static EventOffset fromText(String text) {
        List<EventOffset> positions = fromBytes(Base64.getDecoder().decode(text.substring(TEXT_PREFIX.length())))
                .get(0);
        if (positions == null) {
            throw new IllegalArgumentException("\"" + text + "\" is not a valid event offset.");
        }
        return offsetOf(positions);
    }

    /** Serializes the positions by source key. */
    public byte[] toBytes(Map<Integer, List<EventOffset>> sources) {
        byte[] complete = write(sources, WITH_HISTORIES);
        return complete.length <= maxBytes ? complete : write(sources, WITHOUT_HISTORIES);
    }

    /** Like {@link #toBytes}, but throws an {@link IllegalArgumentException} if the result is too long to store. */
    public byte[] toStorableBytes(Map<Integer, List<EventOffset>> sources) {
        byte[] bytes = toBytes(sources);
        if (bytes.length > maxBytes) {
            throw new IllegalArgumentException("Cannot store an offset with the positions of "
                    + sources.values().stream().mapToInt(List::size).sum() + " groups: it is longer than the "
                    + maxLength + " characters of " + SETTING + ". Widen the offset column and raise the setting.");
        }
        return bytes;
    }

    private static byte[] write(Map<Integer, List<EventOffset>> sources, byte format) {
        Output output = new Output(64, -1);
        output.writeByte(format);
        sources.forEach((key, positions) -> {
            output.writeInt(key);
            output.writeVarInt(positions.size(), true);
            for (EventOffset position : positions) {
                output.writeVarLong(position.index(), true);
                output.writeVarInt(position.part(), true);
                if (format == WITH_HISTORIES) {
                    output.writeInt(position.history());
                }
            }
        });
        return output.toBytes();
    }

    /** Reverses {@link #toBytes}; throws an {@link IllegalArgumentException} for other bytes. */
    public static SortedMap<Integer, List<EventOffset>> fromBytes(byte[] bytes) {
        try {
            Input input = new Input(bytes);
            byte format = input.readByte();
            if (format != WITH_HISTORIES && format != WITHOUT_HISTORIES) {
                throw new KryoException("Unknown format of a stored offset: " + format);
            }
            SortedMap<Integer, List<EventOffset>> sources = new TreeMap<>();
            while (input.position() < bytes.length) {
                int key = input.readInt();
                List<EventOffset> positions = new ArrayList<>();
                int count = input.readVarInt(true);
                do {
                    positions.add(new EventOffset(
                            input.readVarLong(true),
                            input.readVarInt(true),
                            format == WITH_HISTORIES ? input.readInt() : Lineage.NO_ID));
                } while (positions.size() < count);
                sources.put(key, List.copyOf(positions));
            }
            return sources;
        } catch (KryoException e) {
            throw new IllegalArgumentException(
                    "The stored offset " + HexFormat.of().formatHex(bytes)
                            + " is corrupt or from a later Uitto version.",
                    e);
        }
    }
}
