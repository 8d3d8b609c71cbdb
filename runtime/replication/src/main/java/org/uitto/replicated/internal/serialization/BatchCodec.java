package org.uitto.replicated.internal.serialization;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.internal.behavior.CheckedReplies;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.compatibility.PaddedNumber;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Delayed;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Fenced;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.ReplyLost;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.SessionReplyCache;
import org.uitto.replicated.internal.protocol.StoredReply;
import org.uitto.replicated.internal.protocol.TaggedFields;

/** Serializes batches of commands and reads, and their results. */
final class BatchCodec {
    // The kinds of results.
    private static final byte REPLIED = 1;
    private static final byte DONE = 2;
    private static final byte FAILED = 3;
    private static final byte FAILED_WITH_FIELDS = 4;
    private static final byte FENCED = 5;
    private static final byte DELAYED = 6;

    /** The tag of a command batch's mark. */
    private static final int MARK = 1;

    private BatchCodec() {}

    static void writeCommands(Output output, ActorRefSerializer refs, CommandBatch batch) {
        refs.writeRef(output, batch.proxy());
        BatchHeader header = batch.header();
        output.writeVarLong(header.session(), true);
        output.writeVarLong(header.term(), true);
        PaddedNumber.writeWithFlag(output, header.attempt(), header.acceptsChunks());
        output.writeVarLong(header.firstNumber(), true);
        output.writeVarLong(header.firstNumber() - header.firstUnanswered(), true);
        output.writeBoolean(header.isRetry());
        writePayload(output, batch.payload());
        if (header.mark() != BatchHeader.NO_MARK) {
            new TaggedFields().addNumber(MARK, header.mark()).writeTrailing(output);
        }
    }

    static ReplicaInput readCommands(Input input, ActorRefSerializer refs, KryoLimits limits) {
        var proxy = readProxy(input, refs);
        long session = input.readVarLong(true);
        long term = input.readVarLong(true);
        PaddedNumber attempt = PaddedNumber.read(input);
        long firstNumber = input.readVarLong(true);
        long ahead = input.readVarLong(true);
        if (ahead < 0 || ahead > Math.min(firstNumber, BatchHeader.MAX_AHEAD)) {
            throw new KryoException("Invalid command batch: number " + firstNumber + " cannot be " + ahead
                    + " ahead of the oldest pending command; the limit is " + BatchHeader.MAX_AHEAD);
        }
        boolean isRetry = input.readBoolean();
        SerializedCommands payload = readPayload(input, limits);
        BatchHeader header = new BatchHeader(
                session,
                term,
                attempt.value(),
                firstNumber,
                firstNumber - ahead,
                isRetry,
                attempt.flag(),
                OlderPeers.isCurrent(proxy),
                TaggedFields.readTrailing(input).number(MARK).orElse(BatchHeader.NO_MARK));
        return new CommandBatch(proxy, header, payload);
    }

    static void writeReads(Output output, ActorRefSerializer refs, ReadBatch batch) {
        refs.writeRef(output, batch.proxy());
        PaddedNumber.writeWithFlag(output, batch.attempt(), batch.acceptsChunks());
        PaddedNumber.writeWithFlag(output, batch.firstNumber(), batch.wasRefused());
        output.writeVarLong(batch.minIndex(), true);
        writePayload(output, batch.payload());
    }

    static ReadBatch readReads(Input input, ActorRefSerializer refs, KryoLimits limits) {
        var proxy = readProxy(input, refs);
        PaddedNumber attempt = PaddedNumber.read(input);
        PaddedNumber first = PaddedNumber.read(input);
        return new ReadBatch(
                proxy,
                attempt.value(),
                first.value(),
                input.readVarLong(true),
                readPayload(input, limits),
                attempt.flag(),
                first.flag());
    }

    /** Also records the form in which the proxy's actor system gets direct replies. */
    private static ActorRef<ProxyInput> readProxy(Input input, ActorRefSerializer refs) {
        ActorRef<ProxyInput> proxy = refs.readRef(input);
        CheckedReplies.get(refs.system()).onCommandsFrom(proxy, OlderPeers.readsEnvelopes(proxy));
        return proxy;
    }

    private static void writePayload(Output output, CommandPayload payload) {
        if (!(payload instanceof SerializedCommands serialized)) {
            throw new KryoException(
                    "A command batch that was left unserialized for the local replica cannot be sent to another node");
        }
        output.writeVarInt(serialized.count(), true);
        writeBytes(output, serialized.bytes());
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

    static void writeResults(Output output, KryoLimits limits, List<CommandResult> results) {
        limits.writeCount(output, results.size());
        for (CommandResult result : results) {
            output.writeVarLong(result.number(), true);
            output.writeVarLong(result.attempt(), true);
            switch (result) {
                case Replied replied -> {
                    output.writeByte(REPLIED);
                    writeBytes(output, replied.value());
                }
                case Done _ -> output.writeByte(DONE);
                case ReplyLost _ -> {
                    output.writeByte(REPLIED);
                    writeBytes(output, ByteString.fromArrayUnsafe(SessionReplyCache.evicted()));
                }
                case Failed failed -> writeFailed(output, failed);
                case Fenced fenced -> {
                    output.writeByte(FENCED);
                    output.writeVarLong(fenced.mark(), true);
                }
                case Delayed _ -> output.writeByte(DELAYED);
                case ProxyInput.RepliedLocally _ ->
                    throw new KryoException(
                            "A reply that was left unserialized for a local client cannot be sent to another node");
            }
        }
    }

    static List<CommandResult> readResults(Input input, KryoLimits limits) {
        int count = limits.readCount(input, 3);
        List<CommandResult> results = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long number = input.readVarLong(true);
            long attempt = input.readVarLong(true);
            byte kind = input.readByte();
            results.add(
                    switch (kind) {
                        // A leader of an earlier release sends a stored rejection like any stored reply.
                        case REPLIED -> StoredReply.decode(new Replied(number, attempt, readBytes(input, limits)));
                        case DONE -> new Done(number, attempt);
                        case DELAYED -> new Delayed(number, attempt);
                        case FENCED -> new Fenced(number, attempt, input.readVarLong(true));
                        case FAILED, FAILED_WITH_FIELDS ->
                            readFailed(input, number, attempt, kind == FAILED_WITH_FIELDS);
                        default -> throw new KryoException("Unknown command result type " + kind);
                    });
        }
        return results;
    }

    private static void writeFailed(Output output, Failed failed) {
        boolean hasFields = failed.code() != ErrorCode.NONE;
        output.writeByte(hasFields ? FAILED_WITH_FIELDS : FAILED);
        output.writeString(failed.failure().name());
        output.writeString(failed.message());
        if (hasFields) {
            failed.code().toFields().write(output);
        }
    }

    private static Failed readFailed(Input input, long number, long attempt, boolean hasFields) {
        Failure failure = LogLayout.valid(() -> Failure.valueOf(LogLayout.text(input)));
        String message = LogLayout.text(input);
        ErrorCode code = hasFields
                ? ErrorCode.of(TaggedFields.read(input))
                : failure == Failure.REJECTED ? ErrorCode.OTHER : ErrorCode.NONE;
        return new Failed(number, attempt, failure, message, code);
    }

    private static void writeBytes(Output output, ByteString bytes) {
        output.writeVarInt(bytes.length(), true);
        output.writeBytes(bytes.toArrayUnsafe());
    }

    private static ByteString readBytes(Input input, KryoLimits limits) {
        return ByteString.fromArrayUnsafe(input.readBytes(limits.readLength(input)));
    }
}
