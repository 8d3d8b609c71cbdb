package org.uitto.backup;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.log.EntryBatch;
import org.uitto.log.SnapshotInfo;
import org.uitto.replicated.internal.events.CommandDigest;

/**
 * Checksums of the latest data of a group in a chain of backups, which {@link LogComparison} compares with a replica.
 *
 * <p>Layout: the snapshot's index (varint) and checksum (4 bytes), the index of the erasure, and the index and checksum of the command. The events follow to the end, each with the distance
 * from the previous index. The removed fields precede them, as events with index 0. No bytes stand for {@link #NONE}. Before protocol version 6 it is not stored, but computed from the chain's sections.
 *
 * @param snapshotIndex that of the chain's latest snapshot; 0 if there is none
 * @param erasureIndex an upper bound of the last erasure in that snapshot. A copy with a snapshot before this index may have erased data
 * @param removedFields the hashes of the fields that the release of that snapshot has removed
 * @param command the last command; its index is 0 if none is known
 * @param events the last commands with events, in order. There are several, because an erasure removes some from the replicas
 */
record LogFingerprint(
        long snapshotIndex,
        int snapshotChecksum,
        long erasureIndex,
        List<Integer> removedFields,
        CommandDigest command,
        List<CommandDigest> events) {
    static final int EVENT_COUNT = 32;
    static final LogFingerprint NONE = new LogFingerprint(0, 0, 0, List.of(), new CommandDigest(0, 0), List.of());

    /** Stands for sections that cannot be read. */
    static final LogFingerprint UNKNOWN = NONE.withErasure(Long.MAX_VALUE);

    LogFingerprint withSnapshot(SnapshotInfo snapshot) {
        long index = snapshot.position().index();
        return new LogFingerprint(index, (int) snapshot.checksum(), index, List.of(), command, events);
    }

    LogFingerprint withErasure(long index) {
        return new LogFingerprint(snapshotIndex, snapshotChecksum, index, removedFields, command, events);
    }

    LogFingerprint withRemovedFields(List<Integer> hashes) {
        return new LogFingerprint(snapshotIndex, snapshotChecksum, erasureIndex, hashes, command, events);
    }

    /** Adds what only {@code other}, of the same log, has. */
    LogFingerprint completedBy(LogFingerprint other) {
        return snapshotIndex > 0 ? with(other.command, other.events) : other.with(command, events);
    }

    boolean hasSnapshot(Optional<SnapshotInfo> snapshot) {
        return snapshot.map(
                        info -> info.position().index() == snapshotIndex && (int) info.checksum() == snapshotChecksum)
                .orElse(snapshotIndex == 0);
    }

    LogFingerprint withEntries(List<EntryBatch> batches) {
        return with(
                CommandDigest.ofLastEntry(batches).orElse(command), CommandDigest.ofLastEvents(batches, EVENT_COUNT));
    }

    /** Adds commands of the same log, and keeps the latest. */
    LogFingerprint with(CommandDigest otherCommand, List<CommandDigest> otherEvents) {
        List<CommandDigest> all = Stream.concat(events.stream(), otherEvents.stream())
                .distinct()
                .sorted(Comparator.comparingLong(CommandDigest::index))
                .toList();
        return new LogFingerprint(
                snapshotIndex,
                snapshotChecksum,
                erasureIndex,
                removedFields,
                otherCommand.index() > command.index() ? otherCommand : command,
                List.copyOf(all.subList(Math.max(0, all.size() - EVENT_COUNT), all.size())));
    }

    byte[] toBytes() {
        Output output = new Output(256, -1);
        output.writeVarLong(snapshotIndex, true);
        output.writeInt(snapshotChecksum);
        output.writeVarLong(erasureIndex, true);
        output.writeVarLong(command.index(), true);
        output.writeInt(command.checksum());
        for (int hash : removedFields) {
            output.writeVarLong(0, true);
            output.writeInt(hash);
        }
        long previous = 0;
        for (CommandDigest event : events) {
            output.writeVarLong(event.index() - previous, true);
            output.writeInt(event.checksum());
            previous = event.index();
        }
        return equals(NONE) ? new byte[0] : output.toBytes();
    }

    static LogFingerprint ofBytes(byte[] bytes) {
        if (bytes.length == 0) {
            return NONE;
        }
        Input input = new Input(bytes);
        long snapshotIndex = input.readVarLong(true);
        int snapshotChecksum = input.readInt();
        long erasureIndex = input.readVarLong(true);
        CommandDigest command = new CommandDigest(input.readVarLong(true), input.readInt());
        List<Integer> removedFields = new ArrayList<>();
        List<CommandDigest> events = new ArrayList<>();
        for (long index = 0; !input.end(); ) {
            index += input.readVarLong(true);
            if (index == 0) {
                removedFields.add(input.readInt());
            } else {
                events.add(new CommandDigest(index, input.readInt()));
            }
        }
        return new LogFingerprint(snapshotIndex, snapshotChecksum, erasureIndex, removedFields, command, events);
    }
}
