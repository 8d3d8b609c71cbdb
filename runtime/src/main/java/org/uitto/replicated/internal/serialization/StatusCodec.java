package org.uitto.replicated.internal.serialization;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.compatibility.PaddedNumber;
import org.uitto.replicated.internal.compatibility.StatusText;
import org.uitto.replicated.internal.protocol.TaggedFields;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;

/** Serializes a replica's status: the components in order, with enum constants as strings. */
final class StatusCodec {
    private static final int MIN_PEER_BYTES = 9;

    // The tags of a status.
    private static final int TROUBLE = 1;
    private static final int NAME_CONFLICT = 2;
    private static final int MEMORY_LIMIT = 3;
    private static final int FAILED_COUNT = 4;
    private static final int FAILED_ENTITY = 5;

    // The tags of a failed entity.
    private static final int ENTITY_ID = 1;
    private static final int EVENT = 2;
    private static final int ERROR = 3;

    private StatusCodec() {}

    /** Writes the form that every release reads. */
    static void write(Output output, KryoLimits limits, ReplicaStatus status) {
        writeGroup(output, limits, status.group());
        writeOptional(output, StatusText.encode(status));
        writeReplica(output, status);
    }

    static ReplicaStatus read(Input input, KryoLimits limits) {
        GroupStatus group = readGroup(input, limits);
        String text = readOptional(input).orElse("");
        return StatusText.decode(readReplica(input, group, FailedEntities.NONE, Optional.empty()), text);
    }

    static void writeTagged(Output output, KryoLimits limits, ReplicaStatus status) {
        TaggedFields fields = new TaggedFields();
        status.group().trouble().ifPresent(trouble -> fields.addText(TROUBLE, trouble));
        fields.addFlag(NAME_CONFLICT, status.group().nameConflict());
        status.memoryLimit().ifPresent(limit -> fields.addText(MEMORY_LIMIT, limit));
        fields.addNumber(FAILED_COUNT, status.failedEntities().count());
        for (FailedEntities.Failure each : status.failedEntities().named()) {
            fields.addNested(
                    FAILED_ENTITY,
                    new TaggedFields()
                            .addText(ENTITY_ID, each.entityId())
                            .addText(EVENT, each.event())
                            .addText(ERROR, each.error()));
        }
        writeGroup(output, limits, status.group());
        fields.write(output);
        writeReplica(output, status);
    }

    static ReplicaStatus readTagged(Input input, KryoLimits limits) {
        GroupStatus group = readGroup(input, limits);
        TaggedFields fields = TaggedFields.read(input);
        List<FailedEntities.Failure> named = fields.nested(FAILED_ENTITY).stream()
                .map(each -> new FailedEntities.Failure(
                        each.text(ENTITY_ID).orElse(""),
                        each.text(EVENT).orElse(""),
                        each.text(ERROR).orElse("")))
                .toList();
        return readReplica(
                input,
                fields.text(TROUBLE)
                        .map(trouble -> group.withTrouble(trouble, fields.flag(NAME_CONFLICT)))
                        .orElse(group),
                new FailedEntities(fields.number(FAILED_COUNT).orElse(0L).intValue(), named),
                fields.text(MEMORY_LIMIT));
    }

    private static void writeReplica(Output output, ReplicaStatus status) {
        output.writeVarLong(status.appliedIndex(), true);
        output.writeBoolean(status.snapshotUnderWay());
        output.writeVarInt(status.sessionCount(), true);
        output.writeString(status.stateDigest());
    }

    private static ReplicaStatus readReplica(
            Input input, GroupStatus group, FailedEntities failed, Optional<String> memoryLimit) {
        return new ReplicaStatus(
                group,
                input.readVarLong(true),
                input.readBoolean(),
                input.readVarInt(true),
                LogLayout.text(input),
                failed,
                memoryLimit);
    }

    private static void writeGroup(Output output, KryoLimits limits, GroupStatus group) {
        LogLayout.writeGroup(output, group.group());
        LogLayout.writeNode(output, group.node());
        PaddedNumber.writeWithVersion(output, group.incarnation(), group.version());
        output.writeString(group.role().name());
        output.writeVarLong(group.term(), true);
        writeOptional(output, group.votedFor().map(NodeId::value));
        writeOptional(output, group.leader().map(NodeId::value));
        writeLog(output, group.log());
        output.writeVarLong(group.disk().writesUnderWay(), true);
        output.writeVarLong(group.disk().underWayMillis(), true);
        output.writeVarLong(group.disk().writeCount(), true);
        writeConfiguration(output, group.configuration());
        PaddedNumber.writeWithVersion(
                output, group.configurationIndex(), group.configuration().version());
        limits.writeCount(output, group.peers().size());
        group.peers().forEach(peer -> writePeer(output, peer));
        writeOptional(output, group.transferTarget().map(NodeId::value));
        output.writeBoolean(group.quiescent());
    }

    private static GroupStatus readGroup(Input input, KryoLimits limits) {
        GroupId group = LogLayout.readGroup(input);
        NodeId node = LogLayout.readNode(input);
        PaddedNumber incarnation = PaddedNumber.read(input);
        Role role = LogLayout.valid(() -> Role.valueOf(LogLayout.text(input)));
        long term = input.readVarLong(true);
        Optional<NodeId> votedFor = readNode(input);
        Optional<NodeId> leader = readNode(input);
        LogStatus log = readLog(input);
        DiskStatus disk = new DiskStatus(input.readVarLong(true), input.readVarLong(true), input.readVarLong(true));
        Configuration configuration = readConfiguration(input, limits);
        PaddedNumber configurationIndex = PaddedNumber.read(input);
        int peerCount = limits.readCount(input, MIN_PEER_BYTES);
        List<PeerStatus> peers = new ArrayList<>(peerCount);
        for (int i = 0; i < peerCount; i++) {
            peers.add(readPeer(input));
        }
        return new GroupStatus(
                group,
                node,
                incarnation.value(),
                role,
                term,
                votedFor,
                leader,
                log,
                disk,
                configuration.speaking(configurationIndex.version()),
                configurationIndex.value(),
                peers,
                readNode(input),
                input.readBoolean(),
                Optional.empty(),
                incarnation.version());
    }

    /** Writes the length and the bytes, in the format of protocol version 1 so that 0.1 clients can read them. */
    static void writeConfiguration(Output output, Configuration configuration) {
        byte[] bytes = configuration.speaking(ProtocolVersion.FIRST).toBytes();
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    /** Reads what {@link #writeConfiguration} wrote. */
    static Configuration readConfiguration(Input input, KryoLimits limits) {
        byte[] bytes = input.readBytes(limits.readLength(input));
        return LogLayout.valid(() -> Configuration.ofBytes(bytes));
    }

    private static void writeLog(Output output, LogStatus log) {
        LogLayout.writePosition(output, log.base());
        LogLayout.writePosition(output, log.last());
        output.writeVarLong(log.commitIndex(), true);
        output.writeVarLong(log.durableIndex(), true);
        output.writeBoolean(log.snapshot().isPresent());
        log.snapshot().ifPresent(snapshot -> LogLayout.writePosition(output, snapshot));
        output.writeVarLong(log.snapshotBytes(), true);
        output.writeVarLong(log.lengthBytes(), true);
    }

    private static LogStatus readLog(Input input) {
        LogPosition base = LogLayout.readPosition(input);
        LogPosition last = LogLayout.readPosition(input);
        long commitIndex = input.readVarLong(true);
        long durableIndex = input.readVarLong(true);
        Optional<LogPosition> snapshot =
                input.readBoolean() ? Optional.of(LogLayout.readPosition(input)) : Optional.empty();
        return new LogStatus(
                base, last, commitIndex, durableIndex, snapshot, input.readVarLong(true), input.readVarLong(true));
    }

    private static void writePeer(Output output, PeerStatus peer) {
        LogLayout.writeNode(output, peer.node());
        output.writeVarLong(peer.matchIndex(), true);
        output.writeVarLong(peer.nextIndex(), true);
        output.writeString(peer.mode().name());
        output.writeString(peer.standing().name());
        output.writeVarLong(peer.lagEntries(), true);
        output.writeVarLong(peer.heardMillisAgo(), true);
        output.writeVarInt(peer.inFlightMessages(), true);
        output.writeVarLong(peer.inFlightBytes(), true);
    }

    private static PeerStatus readPeer(Input input) {
        return new PeerStatus(
                LogLayout.readNode(input),
                input.readVarLong(true),
                input.readVarLong(true),
                LogLayout.valid(() -> PeerStatus.Mode.valueOf(LogLayout.text(input))),
                LogLayout.valid(() -> PeerStatus.Standing.valueOf(LogLayout.text(input))),
                input.readVarLong(true),
                input.readVarLong(true),
                input.readVarInt(true),
                input.readVarLong(true));
    }

    /** Reads a node id that was written as an optional string. */
    static Optional<NodeId> readNode(Input input) {
        return readOptional(input).map(id -> LogLayout.valid(() -> new NodeId(id)));
    }

    /** Writes a presence flag, followed by the string if present. */
    static void writeOptional(Output output, Optional<String> text) {
        output.writeBoolean(text.isPresent());
        text.ifPresent(output::writeString);
    }

    /** Reads what {@link #writeOptional} wrote. */
    static Optional<String> readOptional(Input input) {
        return input.readBoolean() ? Optional.of(LogLayout.text(input)) : Optional.empty();
    }
}
