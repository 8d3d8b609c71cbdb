package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;

/**
 * Reads one {@link MovePage} of a table. A position is valid in both stores, so any replica can continue a copy.
 *
 * <p>A position is empty at the start. Otherwise its first byte names a section: the entities and stored rows in the order of their store keys, then the resident rows, and then the mailboxes.
 * The rest is the next store key, or the number of the next mailbox item (8 bytes) and its entity id.
 */
public final class MovePageReader {
    /** A page delays the other types of a shared log for as long as it takes to apply it. */
    private static final int MAX_ITEMS = 1_000;

    private static final int MAX_BYTES = 256 << 10;
    private static final byte STORED = 0;
    private static final byte RESIDENT = 1;
    private static final byte MAILBOXES = 2;
    private static final RowKey FIRST_RESIDENT = new RowKind(RowKind.FIRST_RESIDENT).first(0);
    private static final RowKey AFTER_RESIDENT = new RowKind(2 * RowKind.FIRST_RESIDENT - 1).first(Integer.MAX_VALUE);

    private final EntityTable table;
    private final StoredEntityCodec entities;
    private final List<Row> rows = new ArrayList<>();
    private final List<MovePage.MailboxItem> items = new ArrayList<>();
    private long lengthBytes;

    /** The position of the first item that did not fit. */
    private byte @Nullable [] next;

    private MovePageReader(EntityTable table, StoredEntityCodec entities) {
        this.table = table;
        this.entities = entities;
    }

    /**
     * Reads a page on the replica's thread or, from the disk store, in the background.
     *
     * @param table {@code committed} or its handover
     */
    public static CompletionStage<MovePage> read(
            EntityTable committed, EntityTable table, byte[] position, KryoCodec codec) {
        if (!table.isOnDisk()) {
            return CompletableFuture.completedFuture(readNow(table, position, codec));
        }
        return table.disk().store().write(committed, written -> {
            written.requireComplete();
            return readNow(table, position, codec);
        });
    }

    /** Reads a page on this thread. From the disk store it has what has been written so far. */
    static MovePage readNow(EntityTable table, byte[] position, KryoCodec codec) {
        StoredEntityCodec entities =
                table.isOnDisk() ? table.disk().store().codec : new StoredEntityCodec(codec, new VersionDifferences());
        return new MovePageReader(table, entities).from(position);
    }

    private MovePage from(byte[] position) {
        byte section = position.length == 0 ? STORED : position[0];
        byte[] rest = position.length == 0 ? EntityKeys.startOf(0) : Arrays.copyOfRange(position, 1, position.length);
        if (section == STORED && table.isOnDisk()) {
            addFromDisk(rest);
        } else if (section == STORED) {
            addFromHeap(RowKey.ofStoreKey(rest));
        }
        if (section <= RESIDENT) {
            addRows(RESIDENT, section == RESIDENT ? RowKey.ofStoreKey(rest) : FIRST_RESIDENT, AFTER_RESIDENT);
        }
        addMailboxes(section == MAILBOXES ? rest : new byte[Long.BYTES]);
        return new MovePage(
                entities.hasUnconverted(),
                entities.schemas(),
                rows,
                items,
                next == null ? new byte[0] : next,
                next == null);
    }

    /** Returns whether the item with this key belongs to the page. */
    private boolean takes(byte section, Supplier<byte[]> key) {
        if (next == null && (rows.size() + items.size() >= MAX_ITEMS || lengthBytes >= MAX_BYTES)) {
            byte[] rest = key.get();
            next = ByteBuffer.allocate(1 + rest.length).put(section).put(rest).array();
        }
        return next == null;
    }

    private void add(RowKey key, byte[] value) {
        rows.add(new Row(key, value));
        lengthBytes += key.bytes().length + value.length;
    }

    /** Leaves out the indexes of timers and failed entities, which follow from the entities. */
    private void addFromDisk(byte[] from) {
        table.disk().store().copy.read(view -> {
            view.scan(from, EntityKeys.startOf(EntityTypeKey.SLICES), (storeKey, value) -> {
                RowKey key = RowKey.ofStoreKey(storeKey);
                if (!key.kind().equals(EntityKeys.TIMER)
                        && !key.kind().equals(EntityKeys.FAILED)
                        && takes(STORED, () -> storeKey)) {
                    add(key, value);
                }
                return next == null;
            });
            return true;
        });
    }

    private void addFromHeap(RowKey from) {
        for (int slice = from.slice(); slice < EntityTypeKey.SLICES && next == null; slice++) {
            int firstKind = slice == from.slice() ? from.kind().id() : 0;
            for (int id = firstKind; id < RowKind.FIRST_RESIDENT && next == null; id++) {
                RowKind kind = new RowKind(id);
                RowKey first = slice == from.slice() && id == firstKind ? from : kind.first(slice);
                if (kind.equals(EntityKeys.ENTITY)) {
                    addEntities(slice, EntityKeys.idOf(first));
                } else {
                    addRows(STORED, first, kind.first(slice + 1));
                }
            }
        }
    }

    /** A deleted entity may still have an import offset. */
    private void addEntities(int slice, String firstId) {
        NavigableSet<String> ids = new TreeSet<>();
        for (EntityMap<?> map : List.of(table.heap().records(), table.heap().imports())) {
            Iterator<String> each = map.idsFrom(slice, firstId);
            // One more than fits, which becomes the position of the next page.
            for (int left = MAX_ITEMS + 1; left > 0 && each.hasNext(); left--) {
                ids.add(each.next());
            }
        }
        Output buffer = new Output(256, -1);
        for (String id : ids) {
            RowKey key = EntityKeys.of(EntityKeys.ENTITY, slice, id);
            if (!takes(STORED, key::toStoreKey)) {
                return;
            }
            EntityRecord record = table.find(slice, id);
            StoredEntity entity =
                    new StoredEntity(record == null ? null : record.orFailed(id), table.importOf(slice, id), 0);
            try {
                add(key, Objects.requireNonNull(entities.encode(id, entity, buffer)));
            } catch (KryoSerializationException e) {
                throw new IllegalStateException("Entity \"" + id + "\" cannot be serialized: " + e.getMessage(), e);
            }
        }
    }

    private void addRows(byte section, RowKey from, RowKey until) {
        table.rows()
                .onHeap(from, until)
                .takeWhile(row -> takes(section, row.key()::toStoreKey))
                .forEachOrdered(row -> add(row.key(), row.value()));
    }

    private void addMailboxes(byte[] from) {
        long firstNumber = ByteBuffer.wrap(from).getLong();
        String firstId = EntityKeys.idOf(EntityKeys.ENTITY.key(0, Arrays.copyOfRange(from, Long.BYTES, from.length)));
        for (var each = table.mailboxesFrom(firstId); each.hasNext() && next == null; ) {
            var mailbox = each.next();
            String id = mailbox._1();
            long first = id.equals(firstId) ? firstNumber : 0;
            if (first == 0 && mailbox._2().isRemembered()) {
                addItem(id, 0, null);
            }
            for (var stashed = mailbox._2().stash().iteratorFrom(first); stashed.hasNext() && next == null; ) {
                var command = stashed.next();
                addItem(id, command._1(), command._2());
            }
        }
    }

    private void addItem(String id, long number, @Nullable StoredValue command) {
        byte[] name = EntityKeys.of(EntityKeys.ENTITY, 0, id).bytes();
        if (takes(
                MAILBOXES,
                () -> ByteBuffer.allocate(Long.BYTES + name.length)
                        .putLong(number)
                        .put(name)
                        .array())) {
            byte[] bytes = command == null ? new byte[0] : command.toBytes();
            items.add(new MovePage.MailboxItem(id, number, bytes));
            lengthBytes += name.length + bytes.length;
        }
    }
}
