package org.uitto.entity.internal.unique;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.Key;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Collects the changes that one log entry makes to the {@link UniqueRows}. A constraint's number is its position in the list. Not thread-safe. */
final class IndexUpdate {
    private static final int BYTES_PER_CHANGE = 8;

    /** May be changed. */
    final List<Constraint> constraints;

    private final List<Constraint> before;
    private final Rows rows;
    private final Map<RowKey, Change> changes = new LinkedHashMap<>();
    private final Output buffer = new Output(64, -1);
    private int lengthBytes;

    IndexUpdate(Rows rows, List<Constraint> constraints) {
        this.rows = rows;
        this.before = constraints;
        this.constraints = new ArrayList<>(constraints);
    }

    /** Returns the stored key of an entity in each constraint. Layout: pairs of a number (varint) and an {@link IndexedKey}. */
    @Nullable
    IndexedKey[] keysOf(String entityId) {
        @Nullable IndexedKey[] keys = new IndexedKey[constraints.size()];
        byte[] row = get(UniqueRows.keysOf(entityId));
        if (row != null) {
            Input input = new Input(row);
            while (input.position() < row.length) {
                int number = input.readVarInt(true);
                keys[number] = IndexedKey.read(input);
            }
        }
        return keys;
    }

    /** Replaces the keys of an entity. Returns the numbers of the constraints in which another entity has its new key too. */
    List<Integer> replace(String entityId, @Nullable IndexedKey[] stored, @Nullable IndexedKey[] keys) {
        if (Arrays.equals(stored, keys)) {
            return List.of();
        }
        List<Integer> shared = new ArrayList<>();
        RowKey row = UniqueRows.keysOf(entityId);
        Output value = new Output(64, -1);
        for (int number = 0; number < keys.length; number++) {
            IndexedKey old = stored[number];
            IndexedKey key = keys[number];
            if (old != null && !old.equals(key)) {
                free(number, old, row.bytes());
            }
            if (key != null && !key.equals(old) && changeOwners(number, key, row.bytes(), 1)) {
                shared.add(number);
            }
            if (key != null) {
                value.writeVarInt(number, true);
                key.write(value);
            }
        }
        put(row, value.position() == 0 ? null : value.toBytes());
        return Collections.unmodifiableList(shared);
    }

    private void free(int number, IndexedKey key, byte[] id) {
        if (key.kind() == IndexedKey.Kind.KEY && constraints.get(number).count(key.kind()) == 0) {
            put(ownersRow(number, key.key()), null); // It has no other owner, which saves a read.
        } else {
            changeOwners(number, key, id, -1);
        }
    }

    /** Returns whether the key has other owners. */
    private boolean changeOwners(int number, IndexedKey key, byte[] id, int sign) {
        if (key.kind() != IndexedKey.Kind.KEY) {
            changeConflict(number, key, id, sign);
            return false;
        }
        RowKey row = ownersRow(number, key.key());
        Owners earlier = Owners.of(get(row));
        Owners later = earlier.plus(id, sign);
        put(row, later.toRow());
        Owners others = sign > 0 ? earlier : later;
        if (others.count() > 0) {
            changeConflict(number, key, id, sign);
        }
        if (others.count() == 1) {
            changeConflict(number, key, others.single(), sign);
        }
        return others.count() > 0;
    }

    /** Layout of the row's key: the number (2 bytes), the {@link IndexedKey} and the id. */
    private void changeConflict(int number, IndexedKey key, byte[] id, int sign) {
        buffer.reset();
        buffer.writeBytes(prefixOf(number));
        key.write(buffer);
        buffer.writeBytes(id);
        put(UniqueRows.CONFLICTS.key(0, buffer.toBytes()), sign > 0 ? new byte[0] : null);
        constraints.set(number, constraints.get(number).plus(key.kind(), sign));
    }

    static byte[] prefixOf(int number) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) number).array();
    }

    static RowKey ownersRow(int number, Key key) {
        byte[] bytes = key.toBytes();
        return UniqueRows.OWNERS.key(
                0,
                ByteBuffer.allocate(Short.BYTES + bytes.length)
                        .putShort((short) number)
                        .put(bytes)
                        .array());
    }

    private byte @Nullable [] get(RowKey key) {
        Change change = changes.get(key);
        return change == null ? rows.get(key) : change.value();
    }

    private void put(RowKey key, byte @Nullable [] value) {
        changes.put(key, new Change(key, value));
        lengthBytes += BYTES_PER_CHANGE + key.bytes().length + (value == null ? 0 : value.length);
    }

    /** Returns an upper bound of the size of the changes so far. */
    int lengthBytes() {
        return lengthBytes;
    }

    /** Returns {@code decision} with the changes as its last event, if there are any. */
    @SuppressWarnings("unchecked") // The layers above take any event, and apply this one themselves.
    Decision<EntityEvent, EntityTable> appendTo(Decision<EntityEvent, EntityTable> decision) {
        if (!constraints.equals(before)) {
            put(UniqueRows.CONSTRAINTS, Constraint.toBytes(constraints));
        }
        Decision<?, ?> untyped = decision;
        Decision<?, ?> extended =
                new RowsChanged(List.copyOf(changes.values())).appendTo((Decision<Object, Object>) untyped);
        return (Decision<EntityEvent, EntityTable>) extended;
    }
}
