package org.uitto.log.store;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;

/**
 * The storage and wire format of the parts of a log. Numbers are varints of 1 to 9 bytes, least significant seven bits
 * first. Each format is fixed: a new one gets a new registration id.
 */
@InternalApi
public final class LogLayout {
    private static final int MIN_BATCH_BYTES = 9;

    private LogLayout() {}

    /** Writes the term and the index. */
    public static void writePosition(Output output, LogPosition position) {
        output.writeVarLong(position.term(), true);
        output.writeVarLong(position.index(), true);
    }

    /** Reads what {@link #writePosition} wrote. */
    public static LogPosition readPosition(Input input) {
        return valid(() -> new LogPosition(input.readVarLong(true), input.readVarLong(true)));
    }

    /**
     * Writes the position, the configuration (length, then {@link Configuration#toBytes()}), the length and the
     * checksum.
     */
    public static void writeSnapshotInfo(Output output, SnapshotInfo info) {
        writePosition(output, info.position());
        byte[] configuration = info.configuration().toBytes();
        output.writeVarInt(configuration.length, true);
        output.writeBytes(configuration);
        output.writeVarLong(info.lengthBytes(), true);
        output.writeVarLong(info.checksum(), true);
    }

    /** Reads what {@link #writeSnapshotInfo} wrote. */
    public static SnapshotInfo readSnapshotInfo(Input input, KryoLimits limits) {
        LogPosition position = readPosition(input);
        byte[] bytes = input.readBytes(limits.readLength(input));
        Configuration configuration = valid(() -> Configuration.ofBytes(bytes));
        return valid(() -> new SnapshotInfo(position, configuration, input.readVarLong(true), input.readVarLong(true)));
    }

    /** Writes the storage id (8 bytes), the incarnation and the nonce (4 bytes). */
    public static void writeStart(Output output, NodeIncarnation start) {
        writeStorage(output, start.storage());
        output.writeVarLong(start.incarnation(), true);
        output.writeInt(start.nonce());
    }

    /** Reads what {@link #writeStart} wrote. */
    public static NodeIncarnation readStart(Input input) {
        StorageId storage = readStorage(input);
        return valid(() -> new NodeIncarnation(storage, input.readVarLong(true), input.readInt()));
    }

    /** Writes a storage id in 8 bytes. */
    public static void writeStorage(Output output, StorageId storage) {
        output.writeLong(storage.value());
    }

    /** Reads what {@link #writeStorage} wrote. */
    public static StorageId readStorage(Input input) {
        return valid(() -> new StorageId(input.readLong()));
    }

    /** Writes a node id as a string. */
    public static void writeNode(Output output, NodeId node) {
        output.writeString(node.value());
    }

    /** Reads what {@link #writeNode} wrote. */
    public static NodeId readNode(Input input) {
        return valid(() -> new NodeId(text(input)));
    }

    /** Writes a group id as a string. */
    public static void writeGroup(Output output, GroupId group) {
        output.writeString(group.value());
    }

    /** Reads what {@link #writeGroup} wrote. */
    public static GroupId readGroup(Input input) {
        return valid(() -> new GroupId(text(input)));
    }

    /** Reads a string that must not be null. */
    public static String text(Input input) {
        String text = input.readString();
        if (text == null) {
            throw new KryoException("Cannot deserialize a log record or message: a required string is null");
        }
        return text;
    }

    /**
     * Writes the number of batches, then for each its first position, its number of entries, its length and its bytes.
     */
    public static void writeBatches(Output output, KryoLimits limits, List<EntryBatch> batches) {
        limits.writeCount(output, batches.size());
        for (EntryBatch batch : batches) {
            Payloads payloads = batch.payloads();
            writePosition(output, batch.first());
            output.writeVarInt(payloads.count(), true);
            output.writeVarInt(payloads.lengthBytes(), true);
            output.writeBytes(payloads.array(), payloads.offset(), payloads.lengthBytes());
        }
    }

    /** Reads what {@link #writeBatches} wrote. */
    public static List<EntryBatch> readBatches(Input input, KryoLimits limits) {
        int count = limits.readCount(input, MIN_BATCH_BYTES);
        List<EntryBatch> batches = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            LogPosition first = readPosition(input);
            int entries = input.readVarInt(true);
            byte[] bytes = input.readBytes(limits.readLength(input));
            batches.add(valid(() -> new EntryBatch(first, Payloads.of(entries, bytes))));
        }
        return batches;
    }

    /** Creates a value that validates its arguments, and reports a validation failure as corrupt input. */
    public static <T> T valid(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new KryoException("These bytes were not written by Uitto, or are corrupt: " + e.getMessage(), e);
        }
    }
}
