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
 * The event schemas of the terms before the latest. Snapshots include it, because the log retains some of the entries
 * that a snapshot covers. Not thread-safe.
 *
 * <p>Layout: the first term whose schemas are completely known (varint); then, for each term with schemas, the term and
 * the length of its schemas (varints) and the schemas. A length of 0 means the same schemas as the previous term.
 */
public final class SchemaHistory {
    /** The short log tail that a snapshot retains spans few terms. */
    private static final int MAX_TERMS_IN_SNAPSHOT = 16;

    private final TreeMap<Long, ClassShapes> byTerm = new TreeMap<>();
    private long firstTerm;

    /** Adds the schemas of a term that has ended. */
    public void add(PerTermEventSchemas ended) {
        if (!ended.isComplete()) {
            firstTerm = ended.term() + 1;
        } else if (!ended.schemas().isEmpty()) {
            byTerm.put(ended.term(), ended.schemas());
        }
    }

    /** Returns the first term from which the schemas are completely known. */
    public long firstTerm() {
        return firstTerm;
    }

    /** Returns all known schemas by term, including {@code latest}. */
    public Map<Long, ClassShapes> with(PerTermEventSchemas latest) {
        Map<Long, ClassShapes> all = new HashMap<>(byTerm);
        all.put(latest.term(), latest.schemas());
        return Map.copyOf(all);
    }

    public byte[] toBytes() {
        TreeMap<Long, ClassShapes> newest = new TreeMap<>(byTerm);
        long first = firstTerm;
        while (newest.size() > MAX_TERMS_IN_SNAPSHOT) {
            first = newest.pollFirstEntry().getKey() + 1;
        }
        Output output = new Output(64, -1);
        output.writeVarLong(first, true);
        ClassShapes before = ClassShapes.NONE;
        for (Map.Entry<Long, ClassShapes> term : newest.entrySet()) {
            ClassShapes schemas = term.getValue().equals(before) ? ClassShapes.NONE : term.getValue();
            output.writeVarLong(term.getKey(), true);
            output.writeVarInt(schemas.lengthBytes(), true);
            schemas.write(output);
            before = term.getValue();
        }
        return output.toBytes();
    }

    /**
     * Merges the schemas from a snapshot.
     *
     * @param bytes the encoded history; empty if the snapshot has none
     * @param latest the schemas of the snapshot's last term
     */
    public void restore(Optional<byte[]> bytes, PerTermEventSchemas latest, ValueCodec codec) {
        firstTerm = latest.isComplete() ? latest.term() : latest.term() + 1;
        if (bytes.isEmpty()) {
            return;
        }
        Input input = new Input(bytes.get());
        try {
            long first = input.readVarLong(true);
            ClassShapes schemas = ClassShapes.NONE;
            while (!input.end()) {
                long term = input.readVarLong(true);
                int lengthBytes = input.readVarInt(true);
                if (lengthBytes > 0) {
                    schemas = codec.readSchemas(input.readBytes(lengthBytes), 0, lengthBytes);
                }
                byTerm.put(term, schemas);
            }
            firstTerm = first;
        } catch (CodecException | KryoException | NegativeArraySizeException _) {
            // An unknown format. This affects only readers of old events, who get an error.
        }
    }
}
