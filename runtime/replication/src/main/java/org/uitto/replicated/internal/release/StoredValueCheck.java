package org.uitto.replicated.internal.release;

import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.OldVersions.Place;
import org.uitto.replicated.OldVersions.Use;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueVersions;
import org.uitto.replicated.internal.idempotency.StoredReplies;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.replicated.internal.messaging.MessageTable;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** One search for old versions among the stashed commands, messages and replies of a replica, in steps of bounded size. Not thread-safe. */
final class StoredValueCheck {

    private static final int BYTES_PER_STEP = 256 << 10;

    /** The number of bytes that each value counts in addition to its length. */
    private static final int BYTES_PER_VALUE = 256;

    private static final long NANOS_PER_VALUE = 2_000;

    final Set<Use> found = new HashSet<>();
    final long index;
    final long term;

    /** The stashed commands and messages that this node cannot read. */
    UnreadableValues unreadable = UnreadableValues.NONE;

    private final AppliedState<?> applied;
    private final ValueCodec codec;
    private final KryoCodec kryo;
    private final Iterator<StoredValue> stash;
    private final Iterator<StoredValue> messages;
    private final Iterator<String> parts;
    private String part = "";
    private Iterator<byte[]> replies;
    private @Nullable RowKey nextKey;
    private @Nullable CompletableFuture<StoredReplies.Page> keyPage;
    private long valueCount;

    StoredValueCheck(AppliedState<?> applied, ValueCodec codec) {
        this.applied = applied;
        this.codec = codec;
        this.kryo = KryoCodec.get(codec.system());
        this.index = applied.index();
        this.term = applied.schemas().term();
        Map<String, @Nullable Object> states = applied.partStates();
        this.stash = states.values().stream()
                .flatMap(each -> each instanceof StoredValues state ? state.stashedCommands() : Stream.empty())
                .iterator();
        this.messages = states.values().stream()
                .flatMap(state -> MessageTable.payloadsIn(StoredValues.rowsOf(state), kryo))
                .iterator();
        this.parts = states.keySet().iterator();
        this.replies = applied.sessions().replies().iterator();
    }

    /** Returns the estimated CPU time so far. */
    long costNanos() {
        return valueCount * NANOS_PER_VALUE;
    }

    boolean hasCheckedCommands() {
        return !stash.hasNext() && !messages.hasNext();
    }

    /** Checks the next values, and returns whether they were the last. */
    boolean step() {
        Map<String, @Nullable Object> states = applied.partStates(); // Only the latest may be read from the disk store.
        for (long bytes = 0; bytes < BYTES_PER_STEP; bytes += BYTES_PER_VALUE) {
            if (stash.hasNext()) {
                bytes += check(stash.next(), Place.STASH);
            } else if (messages.hasNext()) {
                bytes += check(messages.next(), Place.MESSAGES);
            } else if (replies.hasNext()) {
                bytes += checkReply(replies.next());
            } else if (nextKey == null && parts.hasNext()) {
                part = parts.next();
                nextKey = StoredReplies.first(StoredValues.rowsOf(states.get(part)))
                        .orElse(null);
            } else if (nextKey == null) {
                return true;
            } else if (!loadKeys(StoredValues.rowsOf(states.get(part)), nextKey)) {
                return false;
            }
        }
        return false;
    }

    /** Returns whether the page at {@code from} has arrived. A read that fails is repeated, until the replica replaces its store. */
    private boolean loadKeys(Rows rows, RowKey from) {
        CompletableFuture<StoredReplies.Page> page =
                keyPage == null ? StoredReplies.read(rows, from).toCompletableFuture() : keyPage;
        boolean isDone = page.isDone();
        keyPage = isDone ? null : page;
        if (!isDone || page.isCompletedExceptionally()) {
            return false;
        }
        replies = page.join().replies().iterator();
        nextKey = page.join().next().orElse(null);
        return true;
    }

    private int check(StoredValue value, Place place) {
        List<String> classNames = value.otherVersions(kryo);
        add(classNames, place);
        if (!classNames.isEmpty()) {
            try {
                value.value(kryo, VersionDifferences.ofUnconverted());
            } catch (KryoSerializationException e) {
                unreadable = unreadable.plus("Command " + value.className(kryo) + ": " + e.getMessage());
            }
        }
        return value.lengthBytes();
    }

    private int checkReply(byte[] reply) {
        add(new ValueVersions(codec).otherVersions(reply), Place.REPLIES);
        return reply.length;
    }

    private void add(List<String> classNames, Place place) {
        valueCount++;
        classNames.forEach(name -> found.add(new Use(name, place)));
    }
}
