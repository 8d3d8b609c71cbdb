package org.uitto.replicated.internal.serialization;

import static org.uitto.format.internal.WireFormat.NODE;
import static org.uitto.format.internal.WireFormat.POSITION;
import static org.uitto.format.internal.WireFormat.TEXT;
import static org.uitto.format.internal.WireFormat.VAR_INT;
import static org.uitto.format.internal.WireFormat.VAR_LONG;
import static org.uitto.format.internal.WireFormat.constant;
import static org.uitto.format.internal.WireFormat.fields;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.format.internal.WireFormat;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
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
    private static final int AGREED_VERSION = 6;
    private static final int SUPPORTED_VERSION = 7;
    private static final int VERSIONS_CHECKED = 20;
    private static final int OLD_VERSION = 21;
    private static final int VIEW = 30;
    private static final int CHECKING_RELEASE = 40;
    private static final int UNREADABLE_COUNT = 41;
    private static final int SKIPS_DATA = 42;
    private static final int INCOMPATIBILITY = 43;
    private static final int CHANGED_FIELD = 44;
    private static final int PART = 70;

    // The tags of a part.
    private static final int PART_GROUP = 1;
    private static final int PART_STATE = 2;
    private static final int PART_PROBLEM = 3;

    // The tags of a view.
    private static final int ENTITY_TYPE = 1;
    private static final int VIEW_NAME = 2;
    private static final int VIEW_VERSION = 3;
    private static final int BUILT_PERCENT = 4;
    private static final int PROBLEM = 5;
    private static final int REBUILDING = 6;

    // The tags of an old version.
    private static final int CLASS_NAME = 1;
    private static final int PLACE = 2;

    // The tags of a failed entity.
    private static final int ENTITY_ID = 1;
    private static final int EVENT = 2;
    private static final int ERROR = 3;

    private static final WireFormat<LogStatus> LOG =
            fields(LogStatus.class, POSITION, POSITION, VAR_LONG, VAR_LONG, POSITION.optional(), VAR_LONG, VAR_LONG);
    private static final WireFormat<DiskStatus> DISK = fields(DiskStatus.class, VAR_LONG, VAR_LONG, VAR_LONG);
    private static final WireFormat<PeerStatus> PEER = fields(
            PeerStatus.class,
            NODE,
            VAR_LONG,
            VAR_LONG,
            constant(PeerStatus.Mode.class),
            constant(PeerStatus.Standing.class),
            VAR_LONG,
            VAR_LONG,
            VAR_INT,
            VAR_LONG);

    private StatusCodec() {}

    /** Writes the form that every release reads. */
    static void write(Output output, KryoLimits limits, ReplicaStatus status) {
        writeGroup(output, limits, status.group());
        TEXT.optional().write(output, StatusText.encode(status));
        writeReplica(output, status);
    }

    static ReplicaStatus read(Input input, KryoLimits limits) {
        GroupStatus group = readGroup(input, limits);
        String text = TEXT.optional().read(input).orElse("");
        return StatusText.decode(
                readReplica(
                        input,
                        group,
                        FailedEntities.NONE,
                        Optional.empty(),
                        OldVersions.UNKNOWN,
                        List.of(),
                        ReleaseStatus.COMPATIBLE,
                        List.of()),
                text);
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
        int agreed = status.group().configuration().version();
        if (PaddedNumber.isFull(status.group().configurationIndex(), agreed)) {
            fields.addNumber(AGREED_VERSION, agreed);
        }
        int supported = status.group().version();
        if (PaddedNumber.isFull(status.group().incarnation(), supported)) {
            fields.addNumber(SUPPORTED_VERSION, supported);
        }
        fields.addFlag(VERSIONS_CHECKED, status.oldVersions().isComplete());
        for (OldVersions.Use use : status.oldVersions().found()) {
            fields.addNested(
                    OLD_VERSION,
                    new TaggedFields()
                            .addText(CLASS_NAME, use.className())
                            .addText(PLACE, use.place().name()));
        }
        for (ViewStatus view : status.views()) {
            TaggedFields own = new TaggedFields()
                    .addText(ENTITY_TYPE, view.entityType())
                    .addText(VIEW_NAME, view.name())
                    .addNumber(VIEW_VERSION, view.version())
                    .addNumber(BUILT_PERCENT, view.builtPercent());
            view.problem().ifPresent(problem -> own.addText(PROBLEM, problem));
            own.addFlag(REBUILDING, view.isRebuilding());
            fields.addNested(VIEW, own);
        }
        addRelease(fields, status.release());
        for (PartStatus part : status.parts()) {
            TaggedFields own = new TaggedFields()
                    .addText(PART_GROUP, part.group())
                    .addText(PART_STATE, part.state().name());
            part.problem().ifPresent(problem -> own.addText(PART_PROBLEM, problem));
            fields.addNested(PART, own);
        }
        writeGroup(output, limits, status.group());
        fields.write(output);
        writeReplica(output, status);
    }

    static ReplicaStatus readTagged(Input input, KryoLimits limits) {
        GroupStatus fixed = readGroup(input, limits);
        TaggedFields fields = TaggedFields.read(input);
        GroupStatus group = withVersions(fixed, fields);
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
                fields.text(MEMORY_LIMIT),
                oldVersionsIn(fields),
                fields.nested(VIEW).stream().map(StatusCodec::viewIn).toList(),
                releaseIn(fields),
                fields.nested(PART).stream().map(StatusCodec::partIn).toList());
    }

    /** A state that a later release has added counts as one in which the part does not run. */
    private static PartStatus partIn(TaggedFields fields) {
        return new PartStatus(
                fields.text(PART_GROUP).orElse(""),
                Stream.of(PartStatus.State.values())
                        .filter(state -> fields.text(PART_STATE).equals(Optional.of(state.name())))
                        .findFirst()
                        .orElse(PartStatus.State.SUSPENDED),
                fields.text(PART_PROBLEM));
    }

    private static void addRelease(TaggedFields fields, ReleaseStatus release) {
        fields.addFlag(CHECKING_RELEASE, release.isChecking()).addFlag(SKIPS_DATA, release.skipsData());
        if (release.unreadableCount() > 0) {
            fields.addNumber(UNREADABLE_COUNT, release.unreadableCount());
        }
        release.incompatibilities().forEach(text -> fields.addText(INCOMPATIBILITY, text));
        release.changedFields().forEach(text -> fields.addText(CHANGED_FIELD, text));
    }

    private static ReleaseStatus releaseIn(TaggedFields fields) {
        return new ReleaseStatus(
                fields.flag(CHECKING_RELEASE),
                fields.number(UNREADABLE_COUNT).orElse(0L),
                fields.flag(SKIPS_DATA),
                fields.texts(INCOMPATIBILITY),
                fields.texts(CHANGED_FIELD));
    }

    private static ViewStatus viewIn(TaggedFields fields) {
        return new ViewStatus(
                fields.text(ENTITY_TYPE).orElse(""),
                fields.text(VIEW_NAME).orElse(""),
                fields.number(VIEW_VERSION).orElse(0L).intValue(),
                fields.number(BUILT_PERCENT).orElse(0L).intValue(),
                fields.text(PROBLEM),
                fields.flag(REBUILDING));
    }

    /** A place that a later release has added makes the result incomplete. */
    private static OldVersions oldVersionsIn(TaggedFields fields) {
        List<TaggedFields> all = fields.nested(OLD_VERSION);
        List<OldVersions.Use> known = all.stream()
                .flatMap(each -> Stream.of(OldVersions.Place.values())
                        .filter(place -> each.text(PLACE).equals(Optional.of(place.name())))
                        .map(place -> new OldVersions.Use(each.text(CLASS_NAME).orElse(""), place)))
                .toList();
        return new OldVersions(fields.flag(VERSIONS_CHECKED) && known.size() == all.size(), known);
    }

    /** Returns {@code group} with the protocol versions that did not fit into their {@link PaddedNumber}. */
    private static GroupStatus withVersions(GroupStatus group, TaggedFields fields) {
        Configuration members = group.configuration();
        return new GroupStatus(
                group.group(),
                group.node(),
                group.incarnation(),
                group.role(),
                group.term(),
                group.votedFor(),
                group.leader(),
                group.log(),
                group.disk(),
                fields.number(AGREED_VERSION)
                        .map(Long::intValue)
                        .map(members::speaking)
                        .orElse(members),
                group.configurationIndex(),
                group.peers(),
                group.transferTarget(),
                group.quiescent(),
                group.trouble(),
                fields.number(SUPPORTED_VERSION).map(Long::intValue).orElse(group.version()),
                false);
    }

    private static void writeReplica(Output output, ReplicaStatus status) {
        output.writeVarLong(status.appliedIndex(), true);
        output.writeBoolean(status.snapshotUnderWay());
        output.writeVarInt(status.sessionCount(), true);
        output.writeString(status.stateDigest());
    }

    private static ReplicaStatus readReplica(
            Input input,
            GroupStatus group,
            FailedEntities failed,
            Optional<String> memoryLimit,
            OldVersions oldVersions,
            List<ViewStatus> views,
            ReleaseStatus release,
            List<PartStatus> parts) {
        return new ReplicaStatus(
                group,
                input.readVarLong(true),
                input.readBoolean(),
                input.readVarInt(true),
                LogLayout.text(input),
                failed,
                memoryLimit,
                oldVersions,
                views,
                release,
                parts);
    }

    private static void writeGroup(Output output, KryoLimits limits, GroupStatus group) {
        LogLayout.writeGroup(output, group.group());
        LogLayout.writeNode(output, group.node());
        PaddedNumber.writeWithVersion(output, group.incarnation(), group.version());
        output.writeString(group.role().name());
        output.writeVarLong(group.term(), true);
        NODE.optional().write(output, group.votedFor());
        NODE.optional().write(output, group.leader());
        LOG.write(output, group.log());
        DISK.write(output, group.disk());
        configuration(limits).write(output, group.configuration());
        PaddedNumber.writeWithVersion(
                output, group.configurationIndex(), group.configuration().version());
        PEER.list(limits, MIN_PEER_BYTES).write(output, group.peers());
        NODE.optional().write(output, group.transferTarget());
        output.writeBoolean(group.quiescent());
    }

    private static GroupStatus readGroup(Input input, KryoLimits limits) {
        GroupId group = LogLayout.readGroup(input);
        NodeId node = LogLayout.readNode(input);
        PaddedNumber incarnation = PaddedNumber.read(input);
        Role role = LogLayout.valid(() -> Role.valueOf(LogLayout.text(input)));
        long term = input.readVarLong(true);
        Optional<NodeId> votedFor = NODE.optional().read(input);
        Optional<NodeId> leader = NODE.optional().read(input);
        LogStatus log = LOG.read(input);
        DiskStatus disk = DISK.read(input);
        Configuration configuration = configuration(limits).read(input);
        PaddedNumber configurationIndex = PaddedNumber.read(input);
        List<PeerStatus> peers = PEER.list(limits, MIN_PEER_BYTES).read(input);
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
                NODE.optional().read(input),
                input.readBoolean(),
                Optional.empty(),
                incarnation.version(),
                false);
    }

    /** The length and the bytes, in the format of protocol version 1 so that 0.1 clients can read them. */
    static WireFormat<Configuration> configuration(KryoLimits limits) {
        return WireFormat.bytes(limits)
                .as(
                        Configuration::ofBytes,
                        members -> members.speaking(ProtocolVersion.FIRST).toBytes());
    }
}
