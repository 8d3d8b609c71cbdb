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
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.Answers;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderIs;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadAnswers;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexIs;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.HandOver;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Sending;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.protocol.ReplicaInput.WhoLeads;

/** The layouts of what proxies and replicas say to each other; named in {@code uitto.kryo.registrars}. */
public final class ReplicatedRegistrar implements KryoRegistrar {
    private static final int COMMAND_BATCH =
            153; // 120, 124 and 141 were what it, the answers and the status looked like without sessions.
    private static final int WHO_LEADS = 121;
    private static final int ANSWERS = 156;
    private static final int HAND_OVER = 126;
    private static final int TRANSFER_OUTCOME = 127;
    private static final int OPEN_SESSION = 150;
    private static final int SESSION_OPENED = 151;
    private static final int SESSION_UNKNOWN = 152;
    private static final int GET_READ_INDEX = 157;
    private static final int READ_INDEX_IS = 158;
    private static final int READ_BATCH = 159;
    private static final int READ_ANSWERS = 161;
    private static final int GET_REPLICA_STATUS = 140; // 122 and 123 were its first layout and that of the answer.
    private static final int REPLICA_STATUS = 155;
    private static final int TAKE_SNAPSHOT = 142;
    private static final int SNAPSHOT_OUTCOME = 143;
    private static final int LEADER_IS = 144; // 125 was its first layout.
    private static final int CHANGE_MEMBERS = 145;
    private static final int MEMBERSHIP_OUTCOME = 146;
    private static final int COMPARISON = 162;
    private static final int GET_EVENTS = 163;
    private static final int EVENT_PAGE = 164;
    private static final int SOURCED_PAGE = 169;

    // Bits of the note on the term of a LeaderIs.
    private static final int TAKES_PIECES = 1;
    private static final int HAS_LINEAGE = 2;

    /** Called when the actor system starts. */
    public ReplicatedRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        ActorRefSerializer refs = registrations.actorRefs();
        KryoLimits limits = registrations.limits();
        registrations.register(
                CommandBatch.class,
                COMMAND_BATCH,
                new Layout<>(
                        (output, batch) -> writeCommands(output, refs, batch),
                        input -> readCommands(input, refs, limits)));
        registrations.register(OpenSession.class, OPEN_SESSION, onlyRef(refs, OpenSession::proxy, OpenSession::new));
        registrations.register(
                SessionOpened.class,
                SESSION_OPENED,
                new Layout<>(
                        (output, opened) -> output.writeVarLong(opened.session(), true),
                        input -> new SessionOpened(input.readVarLong(true))));
        registrations.register(
                SessionUnknown.class,
                SESSION_UNKNOWN,
                new Layout<>(
                        (output, unknown) -> output.writeVarLong(unknown.attempt(), true),
                        input -> new SessionUnknown(input.readVarLong(true))));
        registrations.register(
                GetReadIndex.class,
                GET_READ_INDEX,
                new Layout<>(
                        (output, question) -> {
                            refs.writeRef(output, question.proxy());
                            output.writeVarLong(question.ticket(), true);
                        },
                        input -> new GetReadIndex(refs.readRef(input), input.readVarLong(true))));
        registrations.register(
                ReadIndexIs.class,
                READ_INDEX_IS,
                new Layout<>(
                        (output, answer) -> {
                            output.writeVarLong(answer.ticket(), true);
                            output.writeVarLong(answer.index(), true);
                        },
                        input -> new ReadIndexIs(input.readVarLong(true), input.readVarLong(true))));
        registrations.register(
                ReadBatch.class,
                READ_BATCH,
                new Layout<>(
                        (output, batch) -> writeReads(output, refs, batch), input -> readReads(input, refs, limits)));
        registrations.register(
                ReadAnswers.class,
                READ_ANSWERS,
                new Layout<>(
                        (output, read) -> {
                            boolean hasLineage = read.lineage().isKnown();
                            new NotedNumber(read.appliedIndex(), hasLineage ? 1 : 0).write(output);
                            writeAnswers(output, limits, read.answers());
                            if (hasLineage) {
                                LineageSerializer.write(output, read.lineage());
                            }
                        },
                        input -> {
                            NotedNumber index = NotedNumber.read(input);
                            return new ReadAnswers(
                                    readAnswers(input, limits),
                                    index.value(),
                                    index.note() > 0 ? LineageSerializer.read(input, limits) : Lineage.UNKNOWN);
                        }));
        registrations.register(WhoLeads.class, WHO_LEADS, onlyRef(refs, WhoLeads::replyTo, WhoLeads::new));
        registrations.register(
                GetReplicaStatus.class,
                GET_REPLICA_STATUS,
                new Layout<>(
                        (output, question) -> {
                            refs.writeRef(output, question.replyTo());
                            output.writeBoolean(question.withDigest());
                        },
                        input -> new GetReplicaStatus(refs.readRef(input), input.readBoolean())));
        registrations.register(
                ReplicaStatus.class,
                REPLICA_STATUS,
                new Layout<>(
                        (output, status) -> StatusLayout.write(output, limits, status),
                        input -> StatusLayout.read(input, limits)));
        registrations.register(
                Answers.class,
                ANSWERS,
                new Layout<>(
                        (output, answers) -> {
                            output.writeVarLong(answers.appliedIndex(), true);
                            writeAnswers(output, limits, answers.answers());
                        },
                        input -> {
                            long index = input.readVarLong(true);
                            return new Answers(readAnswers(input, limits), index);
                        }));
        registrations.register(
                LeaderIs.class,
                LEADER_IS,
                new Layout<>(
                        (output, news) -> {
                            int note = (news.takesPieces() ? TAKES_PIECES : 0)
                                    | (news.lineage().isPresent() ? HAS_LINEAGE : 0);
                            new NotedNumber(news.term(), note).write(output);
                            StatusLayout.writeOptional(output, news.contact());
                            MembershipCodec.writeStrings(output, limits, news.members());
                            news.lineage().ifPresent(lineage -> LineageSerializer.write(output, lineage));
                        },
                        input -> {
                            NotedNumber term = NotedNumber.read(input);
                            return new LeaderIs(
                                    term.value(),
                                    StatusLayout.readOptional(input),
                                    MembershipCodec.readStrings(input, limits),
                                    (term.note() & TAKES_PIECES) != 0,
                                    (term.note() & HAS_LINEAGE) != 0
                                            ? Optional.of(LineageSerializer.read(input, limits))
                                            : Optional.empty());
                        }));
        registrations.register(
                ChangeMembers.class,
                CHANGE_MEMBERS,
                new Layout<>(
                        (output, request) -> {
                            MembershipCodec.writeChange(output, limits, request.change());
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new ChangeMembers(MembershipCodec.readChange(input, limits), refs.readRef(input))));
        registrations.register(
                MembershipOutcome.class,
                MEMBERSHIP_OUTCOME,
                new Layout<>(MembershipCodec::writeOutcome, input -> MembershipCodec.readOutcome(input, limits)));
        registrations.register(
                Comparison.class,
                COMPARISON,
                new Layout<>(
                        (output, comparison) -> ComparisonCodec.write(output, limits, comparison),
                        input -> ComparisonCodec.read(input, limits)));
        registrations.register(
                GetEvents.class,
                GET_EVENTS,
                new Layout<>(
                        (output, question) -> {
                            new NotedNumber(question.firstIndex(), question.wantsOrigin() ? 1 : 0).write(output);
                            refs.writeRef(output, question.replyTo());
                        },
                        input -> {
                            NotedNumber first = NotedNumber.read(input);
                            return new GetEvents(first.value(), refs.readRef(input), first.note() > 0);
                        }));
        registrations.register(
                SourcedPage.class,
                SOURCED_PAGE,
                new Layout<>(LineageSerializer::writePage, input -> LineageSerializer.readPage(input, limits)));
        registrations.register(
                EventPage.class, EVENT_PAGE, new Layout<>((output, page) -> page.write(output), EventPage::read));
        registrations.register(
                TakeSnapshot.class, TAKE_SNAPSHOT, onlyRef(refs, TakeSnapshot::replyTo, TakeSnapshot::new));
        registrations.register(
                SnapshotOutcome.class,
                SNAPSHOT_OUTCOME,
                new Layout<>(
                        (output, outcome) -> {
                            output.writeString(outcome.result().name());
                            output.writeVarLong(outcome.index(), true);
                            StatusLayout.writeOptional(output, outcome.trouble());
                        },
                        input -> new SnapshotOutcome(
                                LogLayout.valid(() -> SnapshotOutcome.Result.valueOf(LogLayout.text(input))),
                                input.readVarLong(true),
                                StatusLayout.readOptional(input))));
        registrations.register(
                HandOver.class,
                HAND_OVER,
                new Layout<>(
                        (output, request) -> {
                            StatusLayout.writeOptional(output, request.target().map(NodeId::value));
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new HandOver(StatusLayout.readNode(input), refs.readRef(input))));
        registrations.register(
                TransferOutcome.class,
                TRANSFER_OUTCOME,
                new Layout<>(
                        (output, outcome) -> {
                            output.writeString(outcome.result().name());
                            StatusLayout.writeOptional(output, outcome.leader().map(NodeId::value));
                        },
                        input -> new TransferOutcome(
                                LogLayout.valid(() -> TransferOutcome.Result.valueOf(LogLayout.text(input))),
                                StatusLayout.readNode(input))));
    }

    /** The layout of a message that is a reference and nothing else. */
    private static <T, M> Layout<T> onlyRef(
            ActorRefSerializer refs, Function<T, ActorRef<M>> ref, Function<ActorRef<M>, T> made) {
        return new Layout<>(
                (output, message) -> refs.writeRef(output, ref.apply(message)),
                input -> made.apply(refs.readRef(input)));
    }

    /** A layout of two functions. */
    private static final class Layout<T> extends ImmutableSerializer<T> {
        private final BiConsumer<Output, T> writer;
        private final Function<Input, T> reader;

        Layout(BiConsumer<Output, T> writer, Function<Input, T> reader) {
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
        Sending sending = batch.sending();
        output.writeVarLong(sending.session(), true);
        output.writeVarLong(sending.term(), true);
        writeAttempt(output, sending.attempt(), sending.takesPieces());
        output.writeVarLong(sending.firstNumber(), true);
        output.writeVarLong(sending.firstNumber() - sending.firstUnanswered(), true);
        output.writeBoolean(sending.again());
        writePayload(output, batch.payload());
    }

    /** Whether the proxy takes pieces stands where version 0.1 does not look. */
    private static void writeAttempt(Output output, long attempt, boolean takesPieces) {
        new NotedNumber(attempt, takesPieces ? 1 : 0).write(output);
    }

    private static void writePayload(Output output, CommandPayload payload) {
        if (!(payload instanceof SerializedCommands serialized)) {
            throw new KryoException("Commands for a replica in this process were to be sent to another");
        }
        output.writeVarInt(serialized.count(), true);
        writeBytes(output, serialized.bytes());
    }

    private static void writeReads(Output output, ActorRefSerializer refs, ReadBatch batch) {
        refs.writeRef(output, batch.proxy());
        writeAttempt(output, batch.attempt(), batch.takesPieces());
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
        Sending sending = readSending(input);
        return new CommandBatch(proxy, sending, readPayload(input, limits));
    }

    private static SerializedCommands readPayload(Input input, KryoLimits limits) {
        int count = input.readVarInt(true);
        ByteString bytes = readBytes(input, limits);
        if (count < 1 || count > bytes.length()) {
            throw new KryoException(bytes.length() + " bytes can't be " + count + " commands");
        }
        return new SerializedCommands(count, bytes);
    }

    private static Sending readSending(Input input) {
        long session = input.readVarLong(true);
        long term = input.readVarLong(true);
        NotedNumber attempt = NotedNumber.read(input);
        long firstNumber = input.readVarLong(true);
        long ahead = input.readVarLong(true);
        if (ahead < 0 || ahead > Math.min(firstNumber, Sending.MAX_AHEAD)) {
            throw new KryoException("Commands from number " + firstNumber + " on can't be " + ahead
                    + " ahead of the first unanswered one; " + Sending.MAX_AHEAD + " are allowed");
        }
        return new Sending(
                session,
                term,
                attempt.value(),
                firstNumber,
                firstNumber - ahead,
                input.readBoolean(),
                attempt.note() > 0);
    }

    private static void writeAnswers(Output output, KryoLimits limits, List<Answer> answers) {
        limits.writeCount(output, answers.size());
        for (Answer answer : answers) {
            output.writeVarLong(answer.number(), true);
            output.writeVarLong(answer.attempt(), true);
            if (answer instanceof Replied replied) {
                output.writeByte(1);
                writeBytes(output, replied.value());
            } else if (answer instanceof Done) {
                output.writeByte(2);
            } else if (answer instanceof Failed failed) {
                output.writeByte(3);
                output.writeString(failed.failure().name());
                output.writeString(failed.message());
            } else {
                throw new KryoException("A reply for a proxy in this process was to be sent to another");
            }
        }
    }

    private static List<Answer> readAnswers(Input input, KryoLimits limits) {
        int count = limits.readCount(input, 3);
        List<Answer> answers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long number = input.readVarLong(true);
            long attempt = input.readVarLong(true);
            byte kind = input.readByte();
            answers.add(
                    switch (kind) {
                        case 1 -> new Replied(number, attempt, readBytes(input, limits));
                        case 2 -> new Done(number, attempt);
                        case 3 ->
                            new Failed(
                                    number,
                                    attempt,
                                    LogLayout.valid(() -> Failure.valueOf(LogLayout.text(input))),
                                    LogLayout.text(input));
                        default -> throw new KryoException("An answer of kind " + kind + " is not known");
                    });
        }
        return answers;
    }

    private static void writeBytes(Output output, ByteString bytes) {
        output.writeVarInt(bytes.length(), true);
        output.writeBytes(bytes.toArrayUnsafe());
    }

    private static ByteString readBytes(Input input, KryoLimits limits) {
        return ByteString.fromArrayUnsafe(input.readBytes(limits.readLength(input)));
    }
}
