package org.uitto.replicated.internal.serialization;

import static org.uitto.format.internal.WireFormat.BOOLEAN;
import static org.uitto.format.internal.WireFormat.NODE;
import static org.uitto.format.internal.WireFormat.TEXT;
import static org.uitto.format.internal.WireFormat.VAR_LONG;
import static org.uitto.format.internal.WireFormat.constant;
import static org.uitto.format.internal.WireFormat.ref;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.uitto.format.internal.WireFormat;
import org.uitto.history.EventPage;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.Lineage;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.behavior.CheckedReplies;
import org.uitto.replicated.internal.codec.ErrorReplies.ErrorReply;
import org.uitto.replicated.internal.compatibility.PaddedNumber;
import org.uitto.replicated.internal.copy.ResultStandIns;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Acknowledgement;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.MemoryReport;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.protocol.TaggedFields;
import org.uitto.replicated.internal.protocol.TaggedStatus;
import org.uitto.replicated.internal.protocol.VersionRequest;
import org.uitto.replicated.internal.shared.LogCommand;

/**
 * Registers the Kryo serializers for the messages between proxies and replicas. Named in {@code uitto.kryo.registrars}.
 */
public final class ReplicatedKryoRegistrar implements KryoRegistrar {
    private static final int COMMAND_BATCH =
            153; // Retired ids: 120, 124 and 141 were the batch, results and status without sessions.
    private static final int GET_LEADER = 121;
    private static final int COMMAND_RESULTS = 156;
    private static final int REQUEST_TRANSFER = 126;
    private static final int TRANSFER_OUTCOME = 127;
    private static final int OPEN_SESSION = 150;
    private static final int SESSION_OPENED = 151;
    private static final int SESSION_UNKNOWN = 152;
    private static final int GET_READ_INDEX = 157;
    private static final int READ_INDEX_REPLY = 158;
    private static final int READ_BATCH = 159;
    private static final int READ_RESULTS = 161;
    private static final int GET_REPLICA_STATUS =
            140; // Retired ids: 122 and 123 were the first formats of this request and its reply.
    private static final int REPLICA_STATUS = 155;
    private static final int TAKE_SNAPSHOT = 142;
    private static final int SNAPSHOT_OUTCOME = 143;
    private static final int LEADER_INFO = 144; // Retired id: 125 was its first format.
    private static final int CHANGE_MEMBERS = 145;
    private static final int MEMBERSHIP_OUTCOME = 146;
    private static final int COMPARISON = 162;
    private static final int GET_EVENTS = 163;
    private static final int GET_ENTITY_EVENTS = 550;
    private static final int EVENT_PAGE = 164;
    private static final int SOURCED_PAGE = 169;
    private static final int GET_ERASURE = 492;
    private static final int ERASURE_PROGRESS = 493;
    private static final int REQUEST_ACKNOWLEDGEMENT = 497;
    private static final int ACKNOWLEDGEMENT = 498;
    private static final int MEMORY_REPORT = 510;
    private static final int TAGGED_STATUS = 511;
    private static final int ALIASED = 800;
    private static final int GET_PART_EVENTS = 801;
    private static final int ADD_PARTS = 802;
    private static final int GET_PARTS = 803;
    private static final int PART_NAMES = 804;
    private static final int PART_ADDED = 805;
    private static final int TRANSACT = 810;
    private static final int TRANSACT_MODE = 811;
    private static final int TRANSACTION_OUTCOME = 812;
    private static final int OUTCOME_KIND = 813;
    private static final int NO_REPLY = 814;
    private static final int MARKED_TRANSACT = 829;
    private static final int OWNED_TRANSACT = 830;
    private static final int KEY_OWNER = 831;
    private static final int RETIRE_PART = 841;
    private static final int PART_RETIRED = 842;
    private static final int REPEAT_PURGE = 843;

    // The tags of a leader's description.
    private static final int HAS_FIFTH_VERSION = 1;
    private static final int HAS_SEVENTH_VERSION = 2;
    private static final int HAS_EIGHTH_VERSION = 3;

    /** An opened session has this tag too. */
    private static final int HAS_NINTH_VERSION = 4;

    /** The tag of a status request. */
    private static final int WANTS_FIELDS = 1;

    /** Called when the actor system starts. */
    public ReplicatedKryoRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        ActorRefSerializer refs = registrations.actorRefs();
        KryoLimits limits = registrations.limits();
        MessageRegistry messages = new MessageRegistry(registrations);
        registrations.register(KeyedCommand.Plain.class, 640);
        registrations.register(KeyedCommand.Described.class, 641);
        registrations.register(CommandDescription.class, 642);
        messages.add(
                ErrorReply.class,
                643,
                (output, reply) -> reply.write(output),
                input -> ErrorReply.read(input, refs.system()));
        messages.add(
                CheckedReplies.Envelope.class,
                644,
                (output, envelope) -> CheckedReplies.get(refs.system()).write(output, envelope),
                input -> CheckedReplies.get(refs.system()).read(input));
        addCommands(messages, refs, limits);
        addSessions(messages, refs);
        addReads(messages, refs, limits);
        addEvents(messages, refs, limits);
        addStatus(messages, refs, limits);
        addOperations(messages, refs, limits);
        addSharedLogs(messages, refs);
        addReplicaNotices(messages, limits);
    }

    private static void addCommands(MessageRegistry messages, ActorRefSerializer refs, KryoLimits limits) {
        messages.add(
                CommandBatch.class,
                COMMAND_BATCH,
                (output, batch) -> BatchCodec.writeCommands(output, refs, batch),
                input -> BatchCodec.readCommands(input, refs, limits));
        messages.add(
                CommandResults.class,
                COMMAND_RESULTS,
                (output, results) -> {
                    output.writeVarLong(results.appliedIndex(), true);
                    BatchCodec.writeResults(output, limits, results.results());
                },
                input -> {
                    long index = input.readVarLong(true);
                    return new CommandResults(BatchCodec.readResults(input, limits), index);
                });
        messages.addFields(GetLeader.class, GET_LEADER, ref(refs));
        messages.add(
                LeaderInfo.class,
                LEADER_INFO,
                (output, info) -> {
                    PaddedNumber.writeTerm(output, info);
                    TEXT.optional().write(output, info.contact());
                    TEXT.list(limits, 1).write(output, info.members());
                    info.lineage().ifPresent(lineage -> LineageSerializer.write(output, lineage));
                    new TaggedFields()
                            .addFlag(HAS_FIFTH_VERSION, info.keyVersion() >= ProtocolVersion.EIGHTH)
                            .addFlag(HAS_SEVENTH_VERSION, info.keyVersion() >= ProtocolVersion.EIGHTH)
                            .addFlag(HAS_EIGHTH_VERSION, info.keyVersion() >= ProtocolVersion.EIGHTH)
                            .addFlag(HAS_NINTH_VERSION, info.keyVersion() >= ProtocolVersion.NINTH)
                            .writeTrailing(output);
                },
                input -> {
                    PaddedNumber term = PaddedNumber.read(input);
                    Optional<String> contact = TEXT.optional().read(input);
                    List<String> members = TEXT.list(limits, 1).read(input);
                    Optional<Lineage> lineage =
                            term.hasLineage() ? Optional.of(LineageSerializer.read(input, limits)) : Optional.empty();
                    TaggedFields tags = TaggedFields.readTrailing(input);
                    return new LeaderInfo(
                            term.value(), contact, members, term.acceptsChunks(), lineage, keyVersionIn(tags));
                });
    }

    private static int keyVersionIn(TaggedFields tags) {
        if (tags.flag(HAS_NINTH_VERSION)) {
            return ProtocolVersion.NINTH;
        }
        return tags.flag(HAS_EIGHTH_VERSION) ? ProtocolVersion.EIGHTH : 0;
    }

    private static void addSessions(MessageRegistry messages, ActorRefSerializer refs) {
        messages.addFields(OpenSession.class, OPEN_SESSION, ref(refs));
        messages.add(
                SessionOpened.class,
                SESSION_OPENED,
                (output, opened) -> {
                    VAR_LONG.write(output, opened.session());
                    new TaggedFields()
                            .addFlag(HAS_NINTH_VERSION, opened.hasKeyOwners())
                            .writeTrailing(output);
                },
                input -> new SessionOpened(
                        VAR_LONG.read(input), TaggedFields.readTrailing(input).flag(HAS_NINTH_VERSION)));
        messages.addFields(SessionUnknown.class, SESSION_UNKNOWN, VAR_LONG);
        messages.add(
                RequestAcknowledgement.class,
                REQUEST_ACKNOWLEDGEMENT,
                (output, request) -> {
                    output.writeVarLong(request.term(), true);
                    output.writeVarLong(request.session(), true);
                    output.writeVarLong(request.number(), true);
                    output.writeBoolean(request.holdsEffects());
                },
                input -> new RequestAcknowledgement(
                        input.readVarLong(true),
                        input.readVarLong(true),
                        input.readVarLong(true),
                        input.readBoolean()));
        messages.add(
                Acknowledgement.class,
                ACKNOWLEDGEMENT,
                (output, acknowledgement) -> {
                    output.writeVarLong(acknowledgement.session(), true);
                    output.writeVarLong(acknowledgement.firstUnanswered(), true);
                    byte[] later = acknowledgement.later().toByteArray();
                    output.writeVarInt(later.length, true);
                    output.writeBytes(later);
                },
                input -> new Acknowledgement(
                        input.readVarLong(true),
                        input.readVarLong(true),
                        BitSet.valueOf(input.readBytes(input.readVarInt(true)))));
    }

    private static void addReads(MessageRegistry messages, ActorRefSerializer refs, KryoLimits limits) {
        messages.add(
                GetReadIndex.class,
                GET_READ_INDEX,
                (output, query) -> {
                    refs.writeRef(output, query.proxy());
                    output.writeVarLong(query.ticket(), true);
                },
                input -> new GetReadIndex(refs.readRef(input), input.readVarLong(true)));
        messages.add(
                ReadIndexReply.class,
                READ_INDEX_REPLY,
                (output, result) -> {
                    output.writeVarLong(result.ticket(), true);
                    output.writeVarLong(result.index(), true);
                },
                input -> new ReadIndexReply(input.readVarLong(true), input.readVarLong(true)));
        messages.add(
                ReadBatch.class,
                READ_BATCH,
                (output, batch) -> BatchCodec.writeReads(output, refs, batch),
                input -> BatchCodec.readReads(input, refs, limits));
        messages.add(
                ReadResults.class,
                READ_RESULTS,
                (output, read) -> {
                    boolean hasLineage = read.lineage().isKnown();
                    PaddedNumber.writeWithFlag(output, read.appliedIndex(), hasLineage);
                    BatchCodec.writeResults(output, limits, read.results());
                    if (hasLineage) {
                        LineageSerializer.write(output, read.lineage());
                    }
                },
                input -> {
                    PaddedNumber index = PaddedNumber.read(input);
                    return new ReadResults(
                            BatchCodec.readResults(input, limits),
                            index.value(),
                            index.flag() ? LineageSerializer.read(input, limits) : Lineage.UNKNOWN);
                });
    }

    private static void addEvents(MessageRegistry messages, ActorRefSerializer refs, KryoLimits limits) {
        messages.add(
                GetEvents.class,
                GET_EVENTS,
                (output, query) -> {
                    PaddedNumber.writeWithRequest(output, query.firstIndex(), query.wantsOrigin(), query.versions());
                    refs.writeRef(output, query.replyTo());
                },
                input -> {
                    PaddedNumber first = PaddedNumber.read(input);
                    return new GetEvents(first.value(), refs.readRef(input), first.flag(), first.request());
                });
        messages.add(
                ReplicaInput.GetEntityEvents.class,
                GET_ENTITY_EVENTS,
                (output, query) -> {
                    PaddedNumber.writeWithRequest(output, query.firstIndex(), false, query.versions());
                    output.writeString(query.entityId());
                    refs.writeRef(output, query.replyTo());
                },
                input -> {
                    PaddedNumber first = PaddedNumber.read(input);
                    return LogLayout.valid(() -> new ReplicaInput.GetEntityEvents(
                            first.value(), LogLayout.text(input), refs.readRef(input), first.request()));
                });
        messages.add(
                EventPageWithSender.class,
                SOURCED_PAGE,
                LineageSerializer::writePage,
                input -> LineageSerializer.readPage(input, limits));
        messages.add(EventPage.class, EVENT_PAGE, (output, page) -> page.write(output), EventPage::read);
    }

    private static void addStatus(MessageRegistry messages, ActorRefSerializer refs, KryoLimits limits) {
        messages.add(
                GetReplicaStatus.class,
                GET_REPLICA_STATUS,
                (output, query) -> {
                    refs.writeRef(output, query.replyTo());
                    output.writeBoolean(query.withDigest());
                    new TaggedFields()
                            .addFlag(WANTS_FIELDS, query.wantsFields())
                            .writeTrailing(output);
                },
                input -> new GetReplicaStatus(
                        refs.readRef(input),
                        input.readBoolean(),
                        TaggedFields.readTrailing(input).flag(WANTS_FIELDS)));
        messages.add(
                ReplicaStatus.class,
                REPLICA_STATUS,
                (output, status) -> StatusCodec.write(output, limits, status),
                input -> StatusCodec.read(input, limits));
        messages.add(
                TaggedStatus.class,
                TAGGED_STATUS,
                (output, tagged) -> StatusCodec.writeTagged(output, limits, tagged.status()),
                input -> new TaggedStatus(StatusCodec.readTagged(input, limits)));
        messages.addFields(ReplicaInput.GetErasure.class, GET_ERASURE, TEXT, ref(refs));
        messages.addFields(ErasureProgress.class, ERASURE_PROGRESS, VAR_LONG, VAR_LONG, VAR_LONG, TEXT);
    }

    private static void addSharedLogs(MessageRegistry messages, ActorRefSerializer refs) {
        messages.addFields(ProxyInput.Aliased.class, ALIASED, WireFormat.GROUP);
        messages.addFields(
                ReplicaInput.GetPartEvents.class,
                GET_PART_EVENTS,
                TEXT,
                VAR_LONG,
                TEXT,
                ref(refs),
                WireFormat.constant(VersionRequest.class));
        messages.registrations().register(LogCommand.AddParts.class, ADD_PARTS);
        messages.registrations().register(LogCommand.GetParts.class, GET_PARTS);
        messages.registrations().register(LogCommand.PartNames.class, PART_NAMES);
        messages.registrations().register(LogCommand.PartAdded.class, PART_ADDED);
        messages.registrations().register(Transact.Header.class, TRANSACT);
        messages.registrations().register(Transact.MarkedHeader.class, MARKED_TRANSACT);
        messages.registrations().register(Transact.Mode.class, TRANSACT_MODE);
        messages.registrations().register(TransactionOutcome.Header.class, TRANSACTION_OUTCOME);
        messages.registrations().register(TransactionOutcome.Kind.class, OUTCOME_KIND);
        messages.registrations().register(TransactionOutcome.NoReply.class, NO_REPLY);
        messages.registrations().register(Transact.OwnedHeader.class, OWNED_TRANSACT);
        messages.registrations().register(KeyOwner.class, KEY_OWNER);
        messages.registrations().register(LogCommand.RetirePart.class, RETIRE_PART);
        messages.registrations().register(LogCommand.PartRetired.class, PART_RETIRED);
        messages.registrations().register(LogCommand.RepeatPurge.class, REPEAT_PURGE);
        ResultStandIns.register(messages.registrations());
    }

    private static void addOperations(MessageRegistry messages, ActorRefSerializer refs, KryoLimits limits) {
        messages.add(
                ChangeMembers.class,
                CHANGE_MEMBERS,
                (output, request) -> {
                    MembershipCodec.writeChange(output, limits, request.change());
                    refs.writeRef(output, request.replyTo());
                },
                input -> new ChangeMembers(MembershipCodec.readChange(input, limits), refs.readRef(input)));
        messages.addFields(
                MembershipOutcome.class,
                MEMBERSHIP_OUTCOME,
                constant(MembershipOutcome.Result.class),
                StatusCodec.configuration(limits).optional(),
                TEXT);
        messages.addFields(TakeSnapshot.class, TAKE_SNAPSHOT, ref(refs));
        messages.addFields(
                SnapshotOutcome.class,
                SNAPSHOT_OUTCOME,
                constant(SnapshotOutcome.Result.class),
                VAR_LONG,
                TEXT.optional());
        messages.addFields(RequestTransfer.class, REQUEST_TRANSFER, NODE.optional(), ref(refs));
        messages.add(
                TransferOutcome.class,
                TRANSFER_OUTCOME,
                (output, outcome) -> {
                    output.writeString(outcome.result().name());
                    NODE.optional().write(output, outcome.leader());
                },
                input -> new TransferOutcome(
                        LogLayout.valid(() -> TransferOutcome.Result.valueOf(LogLayout.text(input))),
                        NODE.optional().read(input)));
    }

    private static void addReplicaNotices(MessageRegistry messages, KryoLimits limits) {
        messages.add(
                Comparison.class,
                COMPARISON,
                (output, comparison) -> StateComparisonCodec.write(output, limits, comparison),
                input -> StateComparisonCodec.read(input, limits));
        messages.addFields(MemoryReport.class, MEMORY_REPORT, TEXT, TEXT.optional(), BOOLEAN, BOOLEAN);
    }
}
