package org.uitto.entity.internal.view.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityKeys;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewKeys.Kind;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/**
 * One view in a {@link DiskStore}. Each entity with rows also has a <em>list</em>: a checksum of the values (4 bytes), and each key after its
 * length (varint). So old rows are found without the function that has computed them.
 *
 * <p>A <em>pass</em> over the stored entities first builds the missing slices, and then checks those that came from a checkpoint, which other
 * code may have written. Blocks, and is used only by the tasks of the working copy, so no write comes between reading an entity and storing its rows.
 */
final class StoredView {
    private static final int MAX_KEYS_PER_STEP = 1_000;
    private static final int MAX_SORTED_CHANGES = 100_000;
    private static final int MAX_ROW_BYTES_PER_STEP = 8 << 20;

    /** Writing this many rows again costs less than reading them. */
    private static final int MAX_UNCOMPARED_ROWS = 4;

    private static final Logger LOG = LoggerFactory.getLogger(StoredView.class);

    /** The present rows of an entity, in this view and possibly others. */
    record Update(int slice, String entityId, EntityRows rows) {}

    /** @param value null for a deletion */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record RowChange(byte[] key, byte @Nullable [] value) {
        void addTo(KeyValueStore.Batch batch) {
            if (value == null) {
                batch.delete(key);
            } else {
                batch.put(key, value);
            }
        }
    }

    final ViewState state;
    private final ViewKeys keys;
    private final DiskStore store;
    private final ViewFunctions function;

    /** A hash of the application's classes and serializers; empty if unknown. */
    private final byte[] code;

    /** Whether all stored rows are known to come from {@link #code}. */
    private boolean isOfCode = true;

    /** Whether the check has found rows that the function does not return. */
    private boolean hasChanged;

    private RowKey next = EntityKeys.ENTITY.first(0);

    /** The end of the slices that the pass has yet to check, exclusive. */
    private int uncheckedEnd;

    /** The counts of the store after the write that is in progress. */
    private @Nullable StoredRowCounts nextCounts;

    StoredView(ViewState state, DiskStore store, ViewFunctions functions) {
        this.state = state;
        this.keys = state.keys;
        this.store = store;
        this.function = functions.only(state.view);
        this.code = Optional.of(functions.codec().bindings())
                .filter(_ -> store.runsClassPath())
                .flatMap(bindings -> bindings.describeSetup(true))
                .map(setup ->
                        UUID.nameUUIDFromBytes(setup.getBytes(UTF_8)).toString().getBytes(UTF_8))
                .orElse(new byte[0]);
    }

    /** Returns the number of slices whose rows are stored (4 bytes), and then the hash of the code that has computed them, if known. */
    byte[] progress() {
        byte[] builtSlices =
                ByteBuffer.allocate(Integer.BYTES).putInt(state.builtSlices).array();
        return isOfCode ? ViewKeys.concat(builtSlices, code) : builtSlices;
    }

    /** Starts the pass at the {@link #progress} of a checkpoint. */
    void resume(byte[] progress) {
        int builtSlices = ByteBuffer.wrap(progress).getInt();
        isOfCode = state.isChecked
                || (code.length > 0
                        && Arrays.equals(code, Arrays.copyOfRange(progress, Integer.BYTES, progress.length)));
        state.isReady = isOfCode && builtSlices == EntityTypeKey.SLICES;
        state.builtSlices = builtSlices;
        state.wasBuilt = builtSlices == EntityTypeKey.SLICES;
        state.checkedSlices = builtSlices == EntityTypeKey.SLICES ? 0 : -1;
        uncheckedEnd = builtSlices;
        next = EntityKeys.ENTITY.first(builtSlices % EntityTypeKey.SLICES);
    }

    /** Continues the pass, unless it is complete. */
    void step() {
        if (state.isChecked) {
            return;
        }
        boolean isBuilding = state.builtSlices < EntityTypeKey.SLICES;
        int endSlice = isBuilding ? EntityTypeKey.SLICES : uncheckedEnd;
        int maxCount = Math.min(MAX_KEYS_PER_STEP, store.maxTimerCount());
        List<Row> page = store.copy.read(view -> store.codec.page(view, next, endSlice, maxCount));
        List<Update> updates = new ArrayList<>();
        int doneCount = addUpdates(page, updates);
        store(isBuilding ? updates : outdated(updates));
        next = page.isEmpty()
                ? EntityKeys.ENTITY.first(0)
                : page.get(doneCount - 1).key().next();
        if (isBuilding) {
            state.builtSlices = page.isEmpty() ? EntityTypeKey.SLICES : next.slice();
        } else if (state.checkedSlices >= 0 && !page.isEmpty()) {
            state.checkedSlices = next.slice();
        }
        state.isChecked = page.isEmpty() && (!isBuilding || uncheckedEnd == 0);
        isOfCode |= state.isChecked;
        state.isReady = isOfCode && state.builtSlices == EntityTypeKey.SLICES;
    }

    /** Returns how much of the page it has handled, which is less than all if the entities have many rows. */
    private int addUpdates(List<Row> page, List<Update> updates) {
        int doneCount = 0;
        for (long rowBytes = 0; doneCount < page.size() && rowBytes < MAX_ROW_BYTES_PER_STEP; doneCount++) {
            Row row = page.get(doneCount);
            if (row.key().kind().equals(EntityKeys.ENTITY)) {
                String id = EntityKeys.idOf(row.key());
                EntityRecord record = store.codec.decode(id, row.value(), false).record;
                updates.add(new Update(
                        row.key().slice(), id, record == null ? EntityRows.NONE : record.viewRows(id, function)));
                rowBytes += updates.getLast().rows.heapBytes();
            }
        }
        return doneCount;
    }

    /** Stores the rows of those entities for which {@code rowsOf} no longer fails, and returns whether there were any. */
    boolean retry(List<String> entityIds, BiFunction<String, EntityRecord, EntityRows> rowsOf) {
        List<Update> updates = new ArrayList<>();
        for (String id : entityIds) {
            int slice = store.key.sliceOf(id);
            byte[] key = EntityKeys.of(EntityKeys.ENTITY, slice, id).toStoreKey();
            store.copy
                    .read(view -> Optional.ofNullable(view.get(key)))
                    .map(value -> store.codec.decode(id, value, false).record)
                    .map(record -> rowsOf.apply(id, record))
                    .filter(rows -> rows.failureIn(keys) == null)
                    .ifPresent(rows -> updates.add(new Update(slice, id, rows)));
        }
        store(updates);
        return !updates.isEmpty();
    }

    private void store(List<Update> updates) {
        if (!updates.isEmpty()) {
            store.copy.write(batch -> write(updates, batch));
            onWritten();
        }
        if (updates.stream().anyMatch(update -> update.rows.failureIn(keys) != null)) {
            state.failureCount.incrementAndGet();
        }
    }

    /** Returns the entities whose rows must be written again. */
    private List<Update> outdated(List<Update> updates) {
        List<byte @Nullable []> lists = store.copy.read(view -> view.getAll(entityKeysOf(updates)));
        List<Update> outdated = new ArrayList<>();
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            if (!Arrays.equals(lists.get(i), encode(update.rows, (_, _) -> {}))) {
                outdated.add(update);
                if (!hasChanged && !hasSameRows(keysIn(lists.get(i)), update.rows)) {
                    hasChanged = true;
                    LOG.warn(
                            "Rebuilding {}, because its function returns other rows than the disk store has. Raise the version whenever the function changes, and keep it deterministic.",
                            state.view);
                }
                // The unchecked rows may differ too, and no query may run before a failure row is counted.
                if (hasChanged || isFailure(Arrays.asList(update.rows.keys()))) {
                    isOfCode = false;
                    state.isReady = false;
                }
            }
        }
        return outdated;
    }

    /** Other bytes alone are no change: the class of the values may have evolved, or an entity may have failed. */
    private boolean hasSameRows(List<byte[]> storedKeys, EntityRows rows) {
        if (isFailure(storedKeys) || isFailure(Arrays.asList(rows.keys()))) {
            return true;
        } else if (!Arrays.deepEquals(storedKeys.toArray(), rows.keys())) {
            return false;
        }
        List<byte @Nullable []> values = store.copy.read(view -> view.getAll(storedKeys));
        for (int i = 0; i < values.size(); i++) {
            byte[] value = values.get(i);
            if (value == null || !function.isSame(store.codec.decodeValue(value), rows.values()[i])) {
                return false;
            }
        }
        return true;
    }

    private static boolean isFailure(List<byte[]> rowKeys) {
        return !rowKeys.isEmpty() && ViewKeys.isFailure(rowKeys.getFirst());
    }

    /** Replaces the stored rows of some entities. The store inserts keys much faster in their order, which the lists already have. */
    void write(List<Update> updates, KeyValueStore.Batch batch) {
        StoredRowCounts counts = state.counts;
        nextCounts = counts != null && store.copy.read(counts::isOf) ? counts.copy() : null;
        List<RowChange> changes = new ArrayList<>();
        for (int first = 0; first < updates.size(); first += MAX_KEYS_PER_STEP) {
            List<Update> some = updates.subList(first, Math.min(updates.size(), first + MAX_KEYS_PER_STEP));
            List<byte[]> entityKeys = entityKeysOf(some);
            List<byte @Nullable []> lists = store.copy.read(view -> view.getAll(entityKeys));
            for (int i = 0; i < some.size(); i++) {
                if (some.get(i).rows.failureIn(keys) != null) {
                    state.lastFailedWrite = store.writer.lastNumber();
                }
                byte[] oldList = lists.get(i);
                byte[] list = replace(oldList, some.get(i).rows, changes);
                if (!Arrays.equals(list, oldList)) {
                    new RowChange(entityKeys.get(i), list).addTo(batch);
                    if (nextCounts != null) {
                        nextCounts.onReplaced(some.get(i).slice, keysIn(oldList), some.get(i).rows);
                    }
                }
            }
            if (changes.size() >= MAX_SORTED_CHANGES || first + some.size() == updates.size()) {
                changes.sort((one, other) -> Arrays.compareUnsigned(one.key, other.key));
                changes.forEach(change -> change.addTo(batch));
                changes.clear();
            }
        }
    }

    /** Called when the store has applied the batch of a {@link #write}. */
    void onWritten() {
        state.counts = nextCounts == null ? null : store.copy.read(nextCounts::validFor);
        state.seeks = null;
        nextCounts = null;
    }

    /** Adds the changes that replace the rows of a list, and returns the new list. */
    private byte @Nullable [] replace(byte @Nullable [] oldList, EntityRows rows, List<RowChange> changes) {
        List<byte[]> kept = new ArrayList<>();
        for (byte[] oldKey : keysIn(oldList)) {
            if (rows.indexOf(oldKey) < 0) {
                changes.add(new RowChange(oldKey, null));
            } else {
                kept.add(oldKey);
            }
        }
        if (kept.size() <= MAX_UNCOMPARED_ROWS) {
            return encode(rows, (key, value) -> changes.add(new RowChange(key, value)));
        }
        List<byte @Nullable []> oldValues = store.copy.read(view -> view.getAll(kept));
        return encode(rows, (key, value) -> {
            int same = Collections.binarySearch(kept, key, Arrays::compareUnsigned);
            if (same < 0 || !Arrays.equals(oldValues.get(same), value)) {
                changes.add(new RowChange(key, value));
            }
        });
    }

    private List<byte[]> entityKeysOf(List<Update> updates) {
        return updates.stream()
                .map(update -> keys.entityKey(update.slice, update.entityId))
                .toList();
    }

    /** Passes the keys and stored values of this view to {@code visitor}, and returns their list; null if there are none. */
    private byte @Nullable [] encode(EntityRows rows, BiConsumer<byte[], byte[]> visitor) {
        Output list = new Output(64, -1);
        CRC32C checksum = new CRC32C();
        list.setPosition(Integer.BYTES);
        for (int i = 0; i < rows.keys().length; i++) {
            byte[] key = rows.keys()[i];
            if (keys.contains(key)) {
                byte[] value = store.codec.encodeValue(rows.values()[i]);
                visitor.accept(key, value);
                checksum.update(value);
                list.writeVarInt(key.length, true);
                list.writeBytes(key);
            }
        }
        return list.position() == Integer.BYTES
                ? null
                : ByteBuffer.wrap(list.toBytes())
                        .putInt((int) checksum.getValue())
                        .array();
    }

    static List<byte[]> keysIn(byte @Nullable [] list) {
        List<byte[]> found = new ArrayList<>(1);
        if (list != null) {
            Input input = new Input(list, Integer.BYTES, list.length - Integer.BYTES);
            while (input.position() < input.limit()) {
                found.add(input.readBytes(input.readVarInt(true)));
            }
        }
        return found;
    }

    /** Deletes the rows of the entities outside {@code kept}. */
    void sweep(SliceRange kept) {
        store.copy.deleteRange(keys.key(Kind.ENTITY), keys.entityKey(kept.firstSlice(), ""));
        store.copy.deleteRange(keys.entityKey(kept.endSlice(), ""), keys.key(Kind.ROW));
        List<byte[]> page = page(keys.key(Kind.ROW), 10 * MAX_KEYS_PER_STEP);
        while (!page.isEmpty()) {
            List<byte[]> foreign = page.stream()
                    .filter(key -> !kept.contains(store.key.sliceOf(ViewKeys.entityIdOf(key, ViewKeys.PREFIX_BYTES))))
                    .toList();
            store.copy.write(batch -> foreign.forEach(batch::delete));
            page = page(ViewKeys.concat(page.getLast(), (byte) 0), 10 * MAX_KEYS_PER_STEP);
        }
    }

    private List<byte[]> page(byte[] from, int limit) {
        return store.copy.read(view -> {
            List<byte[]> found = new ArrayList<>();
            view.scan(from, keys.key(Kind.END), (key, _) -> found.add(key) && found.size() < limit);
            return found;
        });
    }
}
