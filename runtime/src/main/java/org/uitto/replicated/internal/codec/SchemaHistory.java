package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * By whose classes the events were written that are in the log from terms before the latest. A snapshot has it too, for the log keeps the last
 * of the entries that the snapshot stands for. Not thread-safe.
 *
 * <p>Layout: the first term of which all is known (varint), then for each term that has any, its number, the length of its shapes (varints),
 * shapes; without these, and of length 0, if they are those of the term before.
 */
public final class SchemaHistory {
    /** A log of few bytes has few leaders. */
    private static final int MOST_IN_SNAPSHOT = 16;

    private final TreeMap<Long, ClassShapes> byTerm = new TreeMap<>();
    private long firstTerm;

    /** Another term begins after that of {@code ended}. */
    public void add(TermSchemas ended) {
        if (!ended.isWhole()) {
            firstTerm = ended.term() + 1;
        } else if (!ended.shapes().isEmpty()) {
            byTerm.put(ended.term(), ended.shapes());
        }
    }

    /** The first term from which on all is known. */
    public long firstTerm() {
        return firstTerm;
    }

    /** All that is known, by terms, with that of the latest. */
    public Map<Long, ClassShapes> with(TermSchemas latest) {
        Map<Long, ClassShapes> all = new HashMap<>(byTerm);
        all.put(latest.term(), latest.shapes());
        return Map.copyOf(all);
    }

    public byte[] toBytes() {
        TreeMap<Long, ClassShapes> newest = new TreeMap<>(byTerm);
        long first = firstTerm;
        while (newest.size() > MOST_IN_SNAPSHOT) {
            first = newest.pollFirstEntry().getKey() + 1;
        }
        Output output = new Output(64, -1);
        output.writeVarLong(first, true);
        ClassShapes before = ClassShapes.NONE;
        for (Map.Entry<Long, ClassShapes> term : newest.entrySet()) {
            ClassShapes shapes = term.getValue().equals(before) ? ClassShapes.NONE : term.getValue();
            output.writeVarLong(term.getKey(), true);
            output.writeVarInt(shapes.lengthBytes(), true);
            shapes.write(output);
            before = term.getValue();
        }
        return output.toBytes();
    }

    /**
     * Takes over what a snapshot says, beside what is known.
     *
     * @param remark empty if it says nothing
     * @param latest what it says of the term in which it ends
     */
    public void restore(Optional<byte[]> remark, TermSchemas latest, ValueCodec codec) {
        firstTerm = latest.isWhole() ? latest.term() : latest.term() + 1;
        if (remark.isEmpty()) {
            return;
        }
        Input input = new Input(remark.get());
        try {
            long first = input.readVarLong(true);
            ClassShapes shapes = ClassShapes.NONE;
            while (!input.end()) {
                long term = input.readVarLong(true);
                int lengthBytes = input.readVarInt(true);
                if (lengthBytes > 0) {
                    shapes = codec.shapes(input.readBytes(lengthBytes), 0, lengthBytes);
                }
                byTerm.put(term, shapes);
            }
            firstTerm = first;
        } catch (CodecException | KryoException | NegativeArraySizeException e) {
            // Of another layout: only readers of old events miss it, and are told so.
        }
    }
}
