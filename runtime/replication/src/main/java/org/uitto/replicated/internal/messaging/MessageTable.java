package org.uitto.replicated.internal.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.machine.EntityAddressing.Impact;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;
import org.uitto.store.internal.rows.Rows;

/**
 * Reads the message rows in one state of a group, and collects the changes of one command. Reads of rows do not see these changes. All
 * rows are in the group's first slice, so that they are ordered by number. Not thread-safe.
 */
public final class MessageTable {
    /** One row with the five counters of this class, as varints. */
    private static final RowKind COUNTERS = new RowKind(64);
    /** The messages that no receiver has acknowledged, by number. */
    static final RowKind OUTBOX = new RowKind(65);
    /** The accepted messages that are not handled yet, by their number in the inbox. */
    static final RowKind INBOX = new RowKind(66);
    /** The error of each parked message, by its number in the inbox. */
    static final RowKind PARKED = new RowKind(67);
    /** The messages in stashes, by receiver and number in its stash. */
    static final RowKind STASHED = new RowKind(68);
    /** The {@link HighWaterMarks} of accepted messages, by the sender's name and history. */
    static final RowKind ACCEPTED = new RowKind(69);
    /** The {@link HighWaterMarks} of acknowledged messages, by the receiver's name and this group's history. */
    static final RowKind ACKNOWLEDGED = new RowKind(70);
    /** The last number of each earlier history of this group or its parents. */
    static final RowKind HISTORY_ENDS = new RowKind(71);
    /** The description of each gap, by its hash; empty once an operator has discarded it. */
    static final RowKind GAPS = new RowKind(72);
    /** An empty row for each erased entity whose messages other groups may still have, by its id and slice. */
    static final RowKind ERASING = new RowKind(73);

    final Slices slices;
    private final Rows rows;
    private final List<RowsChanged.Change> changes = new ArrayList<>(3);
    private Impact impact = Impact.NONE;
    private String erasureId = "";

    private long history;
    private long lastSent;
    private long outboxBytes;
    private long lastAccepted;
    private long inboxBytes;

    MessageTable(Rows rows, Slices slices) {
        this.rows = rows;
        this.slices = slices;
        byte[] counters = rows.get(COUNTERS.first(slices.first()));
        if (counters != null) {
            Input input = new Input(counters);
            history = input.readVarLong(true);
            lastSent = input.readVarLong(true);
            outboxBytes = input.readVarLong(true);
            lastAccepted = input.readVarLong(true);
            inboxBytes = input.readVarLong(true);
        }
    }

    /** Returns the event that makes the changes. Called once. */
    RowsChanged toEvent() {
        if (!changes.isEmpty() || impact != Impact.NONE) {
            writeCounters();
        }
        return new RowsChanged(changes, impact, erasureId);
    }

    /** Makes the event start a purge. */
    void purge(Impact ofEvent, String id) {
        impact = ofEvent;
        erasureId = id;
    }

    /** @param entityId empty for all entities */
    Stream<Row> erasing(String entityId) {
        return entityId.isEmpty() ? all(ERASING) : named(ERASING, entityId);
    }

    /** Returns the names that this group has exchanged messages with. */
    List<String> peers() {
        return Stream.concat(all(ACCEPTED), all(ACKNOWLEDGED))
                .map(row -> row.key().bytes())
                .map(key -> new String(key, Short.BYTES, key.length - Short.BYTES - Long.BYTES, UTF_8))
                .distinct()
                .toList();
    }

    private void writeCounters() {
        Output output = new Output(48);
        for (long counter : new long[] {history, lastSent, outboxBytes, lastAccepted, inboxBytes}) {
            output.writeVarLong(counter, true);
        }
        set(COUNTERS.first(slices.first()), output.toBytes());
    }

    boolean hasRows() {
        return !rows.isEmpty();
    }

    long lastSent() {
        return lastSent;
    }

    long outboxBytes() {
        return outboxBytes;
    }

    long inboxBytes() {
        return inboxBytes;
    }

    RowKey key(RowKind kind, long number) {
        return kind.key(slices.first(), bytesOf(number));
    }

    RowKey key(RowKind kind, String name, long number) {
        byte[] text = name.getBytes(UTF_8);
        return kind.key(
                slices.first(),
                ByteBuffer.allocate(Short.BYTES + text.length + Long.BYTES)
                        .putShort((short) text.length)
                        .put(text)
                        .putLong(number)
                        .array());
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Returns the number at the end of a row's key. */
    static long numberOf(Row row) {
        byte[] key = row.key().bytes();
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    byte @Nullable [] get(RowKey key) {
        return rows.get(key);
    }

    byte @Nullable [] get(RowKind kind, long number) {
        return rows.get(key(kind, number));
    }

    int count(RowKind kind) {
        return rows.count(kind);
    }

    Stream<Row> all(RowKind kind) {
        return rows.all(kind);
    }

    Stream<Row> after(RowKind kind, long number) {
        return rows.range(key(kind, number + 1), key(kind, Long.MAX_VALUE));
    }

    Stream<Row> named(RowKind kind, String name) {
        return rows.range(key(kind, name, 0), key(kind, name, Long.MAX_VALUE));
    }

    /** @param value null to remove the row */
    void set(RowKey key, byte @Nullable [] value) {
        changes.add(new RowsChanged.Change(key, value));
    }

    HighWaterMarks marks(RowKind kind, String name, long ofHistory) {
        return HighWaterMarks.ofBytes(get(key(kind, name, ofHistory)));
    }

    void raise(RowKind kind, String name, long ofHistory, Slices range, long number) {
        set(
                key(kind, name, ofHistory),
                marks(kind, name, ofHistory).raised(range, number).toBytes());
    }

    /** Adds a message, whose number must be the next. Returns its size in bytes. */
    int send(Message message) {
        if (lastSent > 0 && history != message.history()) {
            set(key(HISTORY_ENDS, history), bytesOf(lastSent));
        }
        history = message.history();
        lastSent = message.number();
        byte[] bytes = message.toBytes();
        add(key(OUTBOX, lastSent), bytes);
        return bytes.length;
    }

    /** Returns the last number of each history that has ended, given those that a recovery or a restore has ended. */
    Map<Long, Long> historyEnds(List<Long> superseded) {
        Map<Long, Long> ends = new TreeMap<>();
        superseded.forEach(id -> ends.put(id, id == history ? lastSent : 0));
        all(HISTORY_ENDS)
                .filter(row -> numberOf(row) != history)
                .forEach(row ->
                        ends.put(numberOf(row), ByteBuffer.wrap(row.value()).getLong()));
        return ends;
    }

    /** Appends a message to the inbox. */
    void accept(byte[] message) {
        add(key(INBOX, ++lastAccepted), message);
    }

    void park(long number, String error) {
        set(key(PARKED, number), error.getBytes(UTF_8));
    }

    /** Adds a message to the outbox, the inbox or a stash. */
    void add(RowKey key, byte[] message) {
        set(key, message);
        addBytes(key.kind(), message.length);
    }

    /** Removes a message from the outbox, the inbox or a stash, and returns it; null if it is not there. */
    byte @Nullable [] remove(RowKey key) {
        byte[] message = get(key);
        if (message != null) {
            set(key, null);
            addBytes(key.kind(), -message.length);
            RowKey parked = PARKED.key(key.slice(), key.bytes());
            if (key.kind().equals(INBOX) && get(parked) != null) {
                set(parked, null);
            }
        }
        return message;
    }

    /** A stash has its own limit. If it counted, it could keep out the message that releases it. */
    private void addBytes(RowKind kind, int bytes) {
        if (kind.equals(OUTBOX)) {
            outboxBytes += bytes;
        } else if (kind.equals(INBOX)) {
            inboxBytes += bytes;
        }
    }

    /** Returns the messages whose party in this group matches: the sender of those in the outbox, and the receiver of the others. */
    List<Row> messagesOf(Predicate<Message.Party> isWanted) {
        return Stream.of(OUTBOX, INBOX, STASHED)
                .flatMap(this::all)
                .filter(row -> {
                    Message message = Message.ofBytes(row.value());
                    return isWanted.test(row.key().kind().equals(OUTBOX) ? message.sender() : message.receiver());
                })
                .toList();
    }

    public static boolean hasMessages(Rows rows) {
        return rows.count(OUTBOX) + rows.count(INBOX) + rows.count(STASHED) > 0;
    }

    /** Prepares the rows of a group for a split. The new group gets the messages of its entities, and copies of the counters and marks. */
    public static Rows handOver(Rows rows, Slices before, Slices moved) {
        if (rows.count(COUNTERS) == 0) {
            return rows;
        }
        MessageTable parent = new MessageTable(rows, before);
        MessageTable child = new MessageTable(Rows.EMPTY, moved);
        Function<RowKey, RowKey> inChild = key -> key.kind().key(moved.first(), key.bytes());
        for (Row row : parent.messagesOf(party -> moved.contains(party.slice()))) {
            parent.remove(row.key());
            child.add(inChild.apply(row.key()), row.value());
            if (row.key().kind().equals(INBOX)) {
                child.set(child.key(PARKED, numberOf(row)), parent.get(PARKED, numberOf(row)));
            }
        }
        Stream.of(ACCEPTED, ACKNOWLEDGED, HISTORY_ENDS)
                .flatMap(parent::all)
                .forEach(row -> child.set(inChild.apply(row.key()), row.value()));
        parent.all(GAPS).forEach(row -> child.set(inChild.apply(row.key()), new byte[0])); // The parent reports them.
        parent.all(ERASING).filter(row -> moved.contains((int) numberOf(row))).forEach(row -> {
            parent.set(row.key(), null);
            child.set(inChild.apply(row.key()), row.value());
        });
        child.history = parent.history;
        child.lastSent = parent.lastSent;
        child.lastAccepted = parent.lastAccepted;
        child.writeCounters();
        return child.toEvent().applyTo(parent.toEvent().applyTo(rows));
    }

    /** Returns the payloads of the messages in the outbox, the inbox and the stashes. The stream is lazy. */
    public static Stream<StoredValue> payloadsIn(Rows rows, KryoCodec codec) {
        return Stream.concat(rows.all(OUTBOX), Stream.concat(rows.all(INBOX), rows.all(STASHED)))
                .map(row -> Message.ofBytes(row.value()).payload())
                .filter(payload -> payload.length > 0) // The stash has the payload of an empty one.
                .map(StoredValue.reader(codec));
    }
}
