package org.uitto.store.internal.rows;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.StreamConverters;
import scala.math.Ordering;
import scala.math.Ordering$;

/** An immutable, ordered table of rows. An update shares all but a few nodes with the previous version, and reads nothing from disk. */
public final class Rows {
    static final Ordering<RowKey> ORDER = Ordering$.MODULE$.comparatorToOrdering(Comparator.<RowKey>naturalOrder());

    public static final Rows EMPTY = new Rows(new TreeMap<>(ORDER), null);

    private final TreeMap<RowKey, byte[]> rows;

    /** The rows that are not resident, with the disk store; otherwise null. */
    private final @Nullable StoredRows stored;

    private Rows(TreeMap<RowKey, byte[]> rows, @Nullable StoredRows stored) {
        this.rows = rows;
        this.stored = stored;
    }

    /** Returns the rows that are not resident. Only with the disk store. */
    public StoredRows stored() {
        return Objects.requireNonNull(stored);
    }

    /** Returns a copy whose rows are in {@code target} unless they are resident. Those on the heap become changes to it. */
    public Rows storedIn(StoredRows target) {
        Option<RowKey> firstResident = Option.apply(new RowKind(RowKind.FIRST_RESIDENT).first(0));
        StoredRows all = target;
        for (Row row : streamOf(rows.rangeImpl(Option.empty(), firstResident)).toList()) {
            all = all.with(row.key(), row.value());
        }
        return new Rows(rows.rangeImpl(firstResident, Option.empty()), all);
    }

    /** Returns only the rows that are not on disk. */
    public Rows withoutStored() {
        return new Rows(rows, null);
    }

    /** Returns whether {@link #write} has no row to write. */
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Returns the value of a row, or null. Unless it is resident, the current command or event must have named it, or this may block. */
    public byte @Nullable [] get(RowKey key) {
        if (stored != null && !key.kind().isResident()) {
            return stored.get(key);
        }
        var found = rows.get(key);
        return found.isEmpty() ? null : found.get();
    }

    /** Returns a copy with an added or replaced row. The array must not change afterwards. */
    public Rows with(RowKey key, byte[] value) {
        return stored == null || key.kind().isResident()
                ? new Rows(rows.updated(key, value), stored)
                : new Rows(rows, stored.with(key, value));
    }

    public Rows without(RowKey key) {
        return stored == null || key.kind().isResident()
                ? new Rows(rows.removed(key), stored)
                : new Rows(rows, stored.with(key, null));
    }

    /** Returns a copy whose next purge leaves no removed or replaced value in the files, of any row whose key starts with {@code prefix}. */
    public Rows purging(RowKey prefix) {
        return stored == null ? this : new Rows(rows, stored.purging(prefix));
    }

    /** Returns the rows of a resident kind in {@code [from, until)}, in order. The stream is lazy. */
    public Stream<Row> range(RowKey from, RowKey until) {
        requireResident(from.kind());
        return streamOf(rows.range(from, until));
    }

    /** Like {@link #range}, for any kinds, but without the rows that are on disk. */
    public Stream<Row> onHeap(RowKey from, RowKey until) {
        return streamOf(rows.range(from, until));
    }

    /** Returns all rows of a resident kind, in order. */
    public Stream<Row> all(RowKind kind) {
        return range(kind.first(0), kind.first(Integer.MAX_VALUE));
    }

    /** Returns the number of rows of a resident kind, in logarithmic time. */
    public int count(RowKind kind) {
        requireResident(kind);
        return rows.range(kind.first(0), kind.first(Integer.MAX_VALUE)).size();
    }

    /**
     * Finds up to {@code limit} rows of any kind whose bytes are in {@code [from, until)}, ordered by slice and bytes. The result may
     * arrive on another thread, and reflect later committed changes.
     */
    public CompletionStage<List<Row>> scan(
            RowKind kind, int firstSlice, int endSlice, byte[] from, byte[] until, int limit) {
        if (stored != null && !kind.isResident()) {
            return stored.scan(kind, firstSlice, endSlice, from, until, limit);
        }
        List<Row> found = new ArrayList<>();
        for (int slice = firstSlice; slice < endSlice && found.size() < limit; slice++) {
            streamOf(rows.range(kind.key(slice, from), kind.key(slice, until)))
                    .limit((long) limit - found.size())
                    .forEach(found::add);
        }
        return CompletableFuture.completedFuture(found);
    }

    private static Stream<Row> streamOf(TreeMap<RowKey, byte[]> rows) {
        return StreamConverters.asJavaSeqStream(rows).map(row -> new Row(row._1(), row._2()));
    }

    private static void requireResident(RowKind kind) {
        if (!kind.isResident()) {
            throw new IllegalArgumentException(kind + " may be on disk: use scan");
        }
    }

    /** Returns the rows of the slices in {@code [firstSlice, endSlice)}. */
    public Rows only(int firstSlice, int endSlice) {
        return new Rows(
                rows.filter(row -> row._1().slice() >= firstSlice && row._1().slice() < endSlice),
                stored == null ? null : stored.only(firstSlice, endSlice));
    }

    /** Writes the number of rows, and for each its kind and slice (varints), key and value (each with its length as a varint). */
    public void write(Output output) {
        output.writeVarInt(rows.size(), true);
        streamOf(rows).forEach(row -> {
            output.writeVarInt(row.key().kind().id(), true);
            output.writeVarInt(row.key().slice(), true);
            for (byte[] bytes : List.of(row.key().bytes(), row.value())) {
                output.writeVarInt(bytes.length, true);
                output.writeBytes(bytes);
            }
        });
    }

    public static Rows read(Input input) {
        Rows all = EMPTY;
        for (int left = input.readVarInt(true); left > 0; left--) {
            all = all.with(
                    new RowKind(input.readVarInt(true)).key(input.readVarInt(true), readBytes(input)),
                    readBytes(input));
        }
        return all;
    }

    private static byte[] readBytes(Input input) {
        return input.readBytes(input.readVarInt(true));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Rows table
                && rows.size() == table.rows.size()
                && streamOf(rows).allMatch(row -> Arrays.equals(row.value(), table.get(row.key())));
    }

    @Override
    public int hashCode() {
        return rows.size();
    }
}
