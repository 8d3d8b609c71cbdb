package org.uitto.entity.internal.view.index;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.internal.codec.PausePoint;
import org.uitto.replicated.internal.machine.CodeChecksum;

/**
 * Checksums of the entities of a state and of their rows. Other rows for the same entities reveal a function that was changed without a
 * new version. Layout: for each view, the numbers below (8 bytes each).
 */
final class ViewChecksums {
    private static final int VIEW_ID = 0;
    private static final int ENTITIES = 1;
    private static final int KEYS = 2;

    /** Each of these two is followed by a checksum of its schemas and enum constants. */
    private static final int STATES = 3;

    private static final int VALUES = 5;
    private static final int NUMBERS = 7;

    private final KryoCodec codec;
    private final Map<ClassShapes, Long> fingerprints = new HashMap<>();
    private final Map<Class<?>, Integer> constantChecksums = new HashMap<>();

    /** The rows of the heap store, with the state that they belong to. */
    record Served(EntityTable table, ViewRows rows) {
        static final Served NONE = new Served(EntityTable.NONE, ViewRows.EMPTY);

        /** Returns the rows of an entity; null if it has none, or has another record by now. */
        @Nullable
        EntityRows find(int slice, String id, EntityRecord record) {
            EntityRows own = rows.byEntity().find(slice, id);
            return own != null && record.isSameAs(table.find(slice, id)) ? own : null;
        }
    }

    ViewChecksums(KryoCodec codec) {
        this.codec = codec;
    }

    /**
     * Blocks, on any thread. Omits a view with a failure row, because correcting its function needs no new version.
     *
     * <p>Computes the rows from the serialized states, because a serializer may return other classes or another order than it was given.
     * Served rows that are known to be the same spare that.
     */
    byte[] of(EntityTable onHeap, ViewFunctions functions, Supplier<Served> served) throws KryoSerializationException {
        List<ViewKeys> views = functions.views().stream().map(ViewKeys::of).toList();
        long[] shared = new long[NUMBERS];
        // Uitto 0.5 used the live states. To it, these values look like those of other schemas.
        shared[VALUES + 1] = 1;
        long[][] sums = new long[views.size()][NUMBERS];
        boolean[] hasFailed = new boolean[views.size()];
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            for (Map.Entry<String, EntityRecord> entity : onHeap.entitiesIn(slice)) {
                PausePoint.reach();
                EntityRecord record = entity.getValue().orFailed(entity.getKey());
                if (record instanceof FailedEntityRecord) {
                    continue;
                }
                shared[ENTITIES] +=
                        StructuralChecksum.combine(StructuralChecksum.ofText(entity.getKey()), record.sequenceNr());
                RestingValue state = record.serialized(codec);
                add(shared, STATES, state);
                EntityRows rows = served.get().find(slice, entity.getKey(), record);
                if (rows == null || !rows.standsFor(state, codec)) {
                    rows = record.viewRowsOfStored(entity.getKey(), state, functions);
                }
                for (int row = 0; row < rows.keys().length; row++) {
                    byte[] key = rows.keys()[row];
                    int view = 0;
                    while (!views.get(view).contains(key)) {
                        view++;
                    }
                    hasFailed[view] |= ViewKeys.isFailure(key);
                    sums[view][KEYS] = StructuralChecksum.combine(sums[view][KEYS], Arrays.hashCode(key));
                    add(sums[view], VALUES, rows.values()[row]);
                }
            }
        }
        ByteBuffer bytes = ByteBuffer.allocate(views.size() * NUMBERS * Long.BYTES);
        for (int view = 0; view < views.size(); view++) {
            sums[view][VIEW_ID] = views.get(view).id();
            for (int i = 0; i < NUMBERS && !hasFailed[view]; i++) {
                bytes.putLong(shared[i] + sums[view][i]);
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private void add(long[] sums, int index, RestingValue value) throws KryoSerializationException {
        RestingValue canonical = value;
        long schemas = fingerprints.computeIfAbsent(
                value.shapes(), shapes -> codec.versions().fingerprint(shapes.all(), ""));
        if (!value.isCanonical(codec)) {
            Object copy = codec.wake(value);
            canonical = CanonicalForm.of(() -> codec.rest(copy));
            schemas += constantChecksums.computeIfAbsent(
                    copy.getClass(), type -> new CodeChecksum(List.of(type)).ofConstants());
        }
        sums[index] = StructuralChecksum.combine(sums[index], canonical.hashOfBytes());
        sums[index + 1] = StructuralChecksum.combine(sums[index + 1], schemas);
    }

    /** Returns checksums that only name views, for a snapshot. Uitto 0.5 compares those, and finds that they are of other entities. */
    static byte[] naming(List<ViewKeys> views) {
        ByteBuffer bytes = ByteBuffer.allocate(views.size() * NUMBERS * Long.BYTES);
        for (int i = 0; i < views.size(); i++) {
            bytes.putLong((i * NUMBERS + VIEW_ID) * Long.BYTES, views.get(i).id());
        }
        return bytes.array();
    }

    static List<ViewKeys> viewsIn(byte[] checksums) {
        return Arrays.stream(parse(checksums))
                .map(view -> new ViewKeys((int) view[VIEW_ID]))
                .toList();
    }

    /** Returns the views that have other rows for the same entities. */
    static List<ViewKeys> differing(byte[] own, byte[] other) {
        List<ViewKeys> found = new ArrayList<>();
        for (long[] ours : parse(own)) {
            for (long[] theirs : parse(other)) {
                if (ours[VIEW_ID] == theirs[VIEW_ID]
                        && ours[ENTITIES] == theirs[ENTITIES]
                        && !differ(ours, theirs, STATES)
                        && (ours[KEYS] != theirs[KEYS] || differ(ours, theirs, VALUES))) {
                    found.add(new ViewKeys((int) ours[VIEW_ID]));
                }
            }
        }
        return found;
    }

    /** The bytes of classes with other schemas or enum constants cannot be compared. */
    private static boolean differ(long[] ours, long[] theirs, int index) {
        return ours[index] != theirs[index] && ours[index + 1] == theirs[index + 1];
    }

    private static long[][] parse(byte[] bytes) {
        long[][] views = new long[bytes.length / (NUMBERS * Long.BYTES)][NUMBERS];
        Arrays.stream(views).forEach(ByteBuffer.wrap(bytes).asLongBuffer()::get);
        return views;
    }
}
