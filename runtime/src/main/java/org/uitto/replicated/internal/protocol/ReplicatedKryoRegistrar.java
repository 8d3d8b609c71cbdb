package org.uitto.replicated.internal.protocol;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogLayout;
import org.uitto.log.store.NotedNumber;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput.Acknowledgement;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;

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
    private static final int EVENT_PAGE = 164;
    private static final int SOURCED_PAGE = 169;
    private static final int GET_ERASURE = 492;
    private static final int ERASURE_PROGRESS = 493;
    private static final int REQUEST_ACKNOWLEDGEMENT = 497;
    private static final int ACKNOWLEDGEMENT = 498;

    // Flags in the varint padding of the term of a LeaderInfo.
    private static final int ACCEPTS_CHUNKS = 1;
    private static final int HAS_LINEAGE = 2;

    /** Implies both other flags, because the padding has no room for three bits. */
    private static final int ACCEPTS_BATCHES = 4;

    /** Called when the actor system starts. */
    public ReplicatedKryoRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        ActorRefSerializer refs = registrations.actorRefs();
        KryoLimits limits = registrations.limits();
        registrations.register(
                CommandBatch.class,
                COMMAND_BATCH,
                new FunctionSerializer<>(
                        (output, batch) -> writeCommands(output, refs, batch),
                        input -> readCommands(input, refs, limits)));
        registrations.register(OpenSession.class, OPEN_SESSION, onlyRef(refs, OpenSession::proxy, OpenSession::new));
        registrations.register(
                SessionOpened.class,
                SESSION_OPENED,
                new FunctionSerializer<>(
                        (output, opened) -> output.writeVarLong(opened.session(), true),
                        input -> new SessionOpened(input.readVarLong(true))));
        registrations.register(
                SessionUnknown.class,
                SESSION_UNKNOWN,
                new FunctionSerializer<>(
                        (output, unknown) -> output.writeVarLong(unknown.attempt(), true),
                        input -> new SessionUnknown(input.readVarLong(true))));
        registrations.register(
                RequestAcknowledgement.class,
                REQUEST_ACKNOWLEDGEMENT,
                new FunctionSerializer<>(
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
                                input.readBoolean())));
        registrations.register(
                Acknowledgement.class,
                ACKNOWLEDGEMENT,
                new FunctionSerializer<>(
                        (output, acknowledgement) -> {
                            output.writeVarLong(acknowledgement.session(), true);
                            output.writeVarLong(acknowledgement.firstUnanswered(), true);
                        },
                        input -> new Acknowledgement(input.readVarLong(true), input.readVarLong(true))));
        registrations.register(
                GetReadIndex.class,
                GET_READ_INDEX,
                new FunctionSerializer<>(
                        (output, query) -> {
                            refs.writeRef(output, query.proxy());
                            output.writeVarLong(query.ticket(), true);
                        },
                        input -> new GetReadIndex(refs.readRef(input), input.readVarLong(true))));
        registrations.register(
                ReadIndexReply.class,
                READ_INDEX_REPLY,
                new FunctionSerializer<>(
                        (output, result) -> {
                            output.writeVarLong(result.ticket(), true);
                            output.writeVarLong(result.index(), true);
                        },
                        input -> new ReadIndexReply(input.readVarLong(true), input.readVarLong(true))));
        registrations.register(
                ReadBatch.class,
                READ_BATCH,
                new FunctionSerializer<>(
                        (output, batch) -> writeReads(output, refs, batch), input -> readReads(input, refs, limits)));
        registrations.register(
                ReadResults.class,
                READ_RESULTS,
                new FunctionSerializer<>(
                        (output, read) -> {
                            boolean hasLineage = read.lineage().isKnown();
                            new NotedNumber(read.appliedIndex(), hasLineage ? 1 : 0).write(output);
                            writeResults(output, limits, read.results());
                            if (hasLineage) {
                                LineageSerializer.write(output, read.lineage());
                            }
                        },
                        input -> {
                            NotedNumber index = NotedNumber.read(input);
                            return new ReadResults(
                                    readResults(input, limits),
                                    index.value(),
                                    index.note() > 0 ? LineageSerializer.read(input, limits) : Lineage.UNKNOWN);
                        }));
        registrations.register(
                ReplicaInput.GetErasure.class,
                GET_ERASURE,
                new FunctionSerializer<>(
                        (output, query) -> {
                            output.writeString(query.entityId());
                            refs.writeRef(output, query.replyTo());
                        },
                        input -> new ReplicaInput.GetErasure(LogLayout.text(input), refs.readRef(input))));
        registrations.register(
                ErasureProgress.class,
                ERASURE_PROGRESS,
                new FunctionSerializer<>(
                        (output, progress) -> {
                            output.writeVarLong(progress.appliedIndex(), true);
                            output.writeVarLong(progress.erasureIndex(), true);
                            output.writeVarLong(progress.purgedIndex(), true);
                            output.writeString(progress.activity());
                        },
                        input -> new ErasureProgress(
                                input.readVarLong(true),
                                input.readVarLong(true),
                                input.readVarLong(true),
                                LogLayout.text(input))));
        registrations.register(GetLeader.class, GET_LEADER, onlyRef(refs, GetLeader::replyTo, GetLeader::new));
        registrations.register(
                GetReplicaStatus.class,
                GET_REPLICA_STATUS,
                new FunctionSerializer<>(
                        (output, query) -> {
                            refs.writeRef(output, query.replyTo());
                            output.writeBoolean(query.withDigest());
                        },
                        input -> new GetReplicaStatus(refs.readRef(input), input.readBoolean())));
        registrations.register(
                ReplicaStatus.class,
                REPLICA_STATUS,
                new FunctionSerializer<>(
                        (output, status) -> StatusCodec.write(output, limits, status),
                        input -> StatusCodec.read(input, limits)));
        registrations.register(
                CommandResults.class,
                COMMAND_RESULTS,
                new FunctionSerializer<>(
                        (output, results) -> {
                            output.writeVarLong(results.appliedIndex(), true);
                            writeResults(output, limits, results.results());
                        },
                        input -> {
                            long index = input.readVarLong(true);
                            return new CommandResults(readResults(input, limits), index);
                        }));
        registrations.register(
                LeaderInfo.class,
                LEADER_INFO,
                new FunctionSerializer<>(
                        (output, info) -> {
                            int flags = (info.acceptsChunks() ? ACCEPTS_CHUNKS : 0)
                                    | (info.lineage().isPresent() ? HAS_LINEAGE : 0);
                            new NotedNumber(info.term(), info.acceptsBatches() ? ACCEPTS_BATCHES : flags).write(output);
                            StatusCodec.writeOptional(output, info.contact());
                            MembershipCodec.writeStrings(output, limits, info.members());
                            info.lineage().ifPresent(lineage -> LineageSerializer.write(output, lineage));
                        },
                        input -> {
                            NotedNumber term = NotedNumber.read(input);
                            return new LeaderInfo(
                                    term.value(),
                                    StatusCodec.readOptional(input),
                                    MembershipCodec.readStrings(input, limits),
                                    (term.note() & (ACCEPTS_CHUNKS | ACCEPTS_BATCHES)) != 0,
                                    (term.note() & (HAS_LINEAGE | ACCEPTS_BATCHES)) != 0
                                            ? Optional.of(LineageSerializer.read(input, limits))
                                            : Optional.empty(),
                                    (term.note() & ACCEPTS_BATCHES) != 0);
                        }));
        registrations.register(
                ChangeMembers.class,
                CHANGE_MEMBERS,
                new FunctionSerializer<>(
                        (output, request) -> {
                            MembershipCodec.writeChange(output, limits, request.change());
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new ChangeMembers(MembershipCodec.readChange(input, limits), refs.readRef(input))));
        registrations.register(
                MembershipOutcome.class,
                MEMBERSHIP_OUTCOME,
                new FunctionSerializer<>(
                        MembershipCodec::writeOutcome, input -> MembershipCodec.readOutcome(input, limits)));
        registrations.register(
                Comparison.class,
                COMPARISON,
                new FunctionSerializer<>(
                        (output, comparison) -> StateComparisonCodec.write(output, limits, comparison),
                        input -> StateComparisonCodec.read(input, limits)));
        registrations.register(
                GetEvents.class,
                GET_EVENTS,
                new FunctionSerializer<>(
                        (output, query) -> {
                            new NotedNumber(query.firstIndex(), query.wantsOrigin() ? 1 : 0).write(output);
                            refs.writeRef(output, query.replyTo());
                        },
                        input -> {
                            NotedNumber first = NotedNumber.read(input);
                            return new GetEvents(first.value(), refs.readRef(input), first.note() > 0);
                        }));
        registrations.register(
                EventPageWithSender.class,
                SOURCED_PAGE,
                new FunctionSerializer<>(
                        LineageSerializer::writePage, input -> LineageSerializer.readPage(input, limits)));
        registrations.register(
                EventPage.class,
                EVENT_PAGE,
                new FunctionSerializer<>((output, page) -> page.write(output), EventPage::read));
        registrations.register(
                TakeSnapshot.class, TAKE_SNAPSHOT, onlyRef(refs, TakeSnapshot::replyTo, TakeSnapshot::new));
        registrations.register(
                SnapshotOutcome.class,
                SNAPSHOT_OUTCOME,
                new FunctionSerializer<>(
                        (output, outcome) -> {
                            output.writeString(outcome.result().name());
                            output.writeVarLong(outcome.index(), true);
                            StatusCodec.writeOptional(output, outcome.trouble());
                        },
                        input -> new SnapshotOutcome(
                                LogLayout.valid(() -> SnapshotOutcome.Result.valueOf(LogLayout.text(input))),
                                input.readVarLong(true),
                                StatusCodec.readOptional(input))));
        registrations.register(
                RequestTransfer.class,
                REQUEST_TRANSFER,
                new FunctionSerializer<>(
                        (output, request) -> {
                            StatusCodec.writeOptional(output, request.target().map(NodeId::value));
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new RequestTransfer(StatusCodec.readNode(input), refs.readRef(input))));
        registrations.register(
                TransferOutcome.class,
                TRANSFER_OUTCOME,
                new FunctionSerializer<>(
                        (output, outcome) -> {
                            output.writeString(outcome.result().name());
                            StatusCodec.writeOptional(output, outcome.leader().map(NodeId::value));
                        },
                        input -> new TransferOutcome(
                                LogLayout.valid(() -> TransferOutcome.Result.valueOf(LogLayout.text(input))),
                                StatusCodec.readNode(input))));
    }

    /** Returns the serializer of a message that consists of one actor reference. */
    private static <T, M> FunctionSerializer<T> onlyRef(
            ActorRefSerializer refs, Function<T, ActorRef<M>> ref, Function<ActorRef<M>, T> constructor) {
        return new FunctionSerializer<>(
                (output, message) -> refs.writeRef(output, ref.apply(message)),
                input -> constructor.apply(refs.readRef(input)));
    }

    /** A serializer made of a write function and a read function. */
    private static final class FunctionSerializer<T> extends ImmutableSerializer<T> {
        private final BiConsumer<Output, T> writer;
        private final Function<Input, T> reader;

        FunctionSerializer(BiConsumer<Output, T> writer, Function<Input, T> reader) {
            this.writer = writer;
            this.reader = reader;
        }

        @Override
        public void write(Kryo kryo, Output output, T value) {
            writer.accept(output, value);
        }

        @Override
        public T read(Kryo kryo, Input input, Class<? extends T> type) {
            return reader.apply(input);
        }
    }

    private static void writeCommands(Output output, ActorRefSerializer refs, CommandBatch batch) {
        refs.writeRef(output, batch.proxy());
        BatchHeader header = batch.header();
        output.writeVarLong(header.session(), true);
        output.writeVarLong(header.term(), true);
        writeAttempt(output, header.attempt(), header.acceptsChunks(), header.acknowledges());
        output.writeVarLong(header.firstNumber(), true);
        output.writeVarLong(header.firstNumber() - header.firstUnanswered(), true);
        output.writeBoolean(header.isRetry());
        writePayload(output, batch.payload());
    }

    /** The proxy's capabilities are the length of the varint's padding. Uitto 0.1 ignores it, and 0.2 and 0.3 compare it with 0. */
    private static void writeAttempt(Output output, long attempt, boolean acceptsChunks, boolean acknowledges) {
        new NotedNumber(attempt, acknowledges ? 2 : acceptsChunks ? 1 : 0).write(output);
    }

    private static void writePayload(Output output, CommandPayload payload) {
        if (!(payload instanceof SerializedCommands serialized)) {
            throw new KryoException(
                    "A command batch that was left unserialized for the local replica cannot be sent to another node");
        }
        output.writeVarInt(serialized.count(), true);
        writeBytes(output, serialized.bytes());
    }

    private static void writeReads(Output output, ActorRefSerializer refs, ReadBatch batch) {
        refs.writeRef(output, batch.proxy());
        writeAttempt(output, batch.attempt(), batch.acceptsChunks(), false);
        output.writeVarLong(batch.firstNumber(), true);
        output.writeVarLong(batch.minIndex(), true);
        writePayload(output, batch.payload());
    }

    private static ReadBatch readReads(Input input, ActorRefSerializer refs, KryoLimits limits) {
        var proxy = refs.<ProxyInput>readRef(input);
        NotedNumber attempt = NotedNumber.read(input);
        return new ReadBatch(
                proxy,
                attempt.value(),
                input.readVarLong(true),
                input.readVarLong(true),
                readPayload(input, limits),
                attempt.note() > 0);
    }

    private static CommandBatch readCommands(Input input, ActorRefSerializer refs, KryoLimits limits) {
        var proxy = refs.<ProxyInput>readRef(input);
        BatchHeader header = readHeader(input);
        return new CommandBatch(proxy, header, readPayload(input, limits));
    }

    private static SerializedCommands readPayload(Input input, KryoLimits limits) {
        int count = input.readVarInt(true);
        ByteString bytes = readBytes(input, limits);
        if (count < 1 || count > bytes.length()) {
            throw new KryoException(
                    "Invalid command batch: " + bytes.length() + " bytes cannot hold " + count + " commands");
        }
        return new SerializedCommands(count, bytes);
    }

    private static BatchHeader readHeader(Input input) {
        long session = input.readVarLong(true);
        long term = input.readVarLong(true);
        NotedNumber attempt = NotedNumber.read(input);
        long firstNumber = input.readVarLong(true);
        long ahead = input.readVarLong(true);
        if (ahead < 0 || ahead > Math.min(firstNumber, BatchHeader.MAX_AHEAD)) {
            throw new KryoException("Invalid command batch: number " + firstNumber + " cannot be " + ahead
                    + " ahead of the oldest pending command; the limit is " + BatchHeader.MAX_AHEAD);
        }
        return new BatchHeader(
                session,
                term,
                attempt.value(),
                firstNumber,
                firstNumber - ahead,
                input.readBoolean(),
                attempt.note() > 0,
                attempt.note() > 1);
    }

    private static void writeResults(Output output, KryoLimits limits, List<CommandResult> results) {
        limits.writeCount(output, results.size());
        for (CommandResult result : results) {
            output.writeVarLong(result.number(), true);
            output.writeVarLong(result.attempt(), true);
            if (result instanceof Replied replied) {
                output.writeByte(1);
                writeBytes(output, replied.value());
            } else if (result instanceof Done) {
                output.writeByte(2);
            } else if (result instanceof Failed failed) {
                output.writeByte(3);
                output.writeString(failed.failure().name());
                output.writeString(failed.message());
            } else {
                throw new KryoException(
                        "A reply that was left unserialized for a local client cannot be sent to another node");
            }
        }
    }

    private static List<CommandResult> readResults(Input input, KryoLimits limits) {
        int count = limits.readCount(input, 3);
        List<CommandResult> results = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long number = input.readVarLong(true);
            long attempt = input.readVarLong(true);
            byte kind = input.readByte();
            results.add(
                    switch (kind) {
                        case 1 -> new Replied(number, attempt, readBytes(input, limits));
                        case 2 -> new Done(number, attempt);
                        case 3 ->
                            new Failed(
                                    number,
                                    attempt,
                                    LogLayout.valid(() -> Failure.valueOf(LogLayout.text(input))),
                                    LogLayout.text(input));
                        default -> throw new KryoException("Unknown command result type " + kind);
                    });
        }
        return results;
    }

    private static void writeBytes(Output output, ByteString bytes) {
        output.writeVarInt(bytes.length(), true);
        output.writeBytes(bytes.toArrayUnsafe());
    }

    private static ByteString readBytes(Input input, KryoLimits limits) {
        return ByteString.fromArrayUnsafe(input.readBytes(limits.readLength(input)));
    }
}
