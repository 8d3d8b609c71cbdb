package org.uitto.replicated.internal.serialization;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.uitto.format.internal.WireFormat;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseQuery;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseReply;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ViewReport;
import org.uitto.replicated.internal.protocol.StateOffer;

/** Serializes comparison messages: one byte for the type, then the components in order. */
public final class StateComparisonCodec {
    private static final int CHECKSUM_REPORT = 1;
    private static final int COMPARISON_RESULT = 2;
    private static final int SNAPSHOT_REQUEST = 3;
    private static final int SNAPSHOT_OFFER = 4;
    private static final int VIEW_REPORT = 5;
    private static final int RELEASE_REPORT = 6;
    private static final int RESULT_WITH_PARTS = 7;
    private static final int USE_QUERY = 8;
    private static final int USE_REPLY = 9;
    private static final int MIN_PARTICIPANT_BYTES = 2;

    private StateComparisonCodec() {}

    static void write(Output output, KryoLimits limits, Comparison comparison) {
        if (!(comparison.message() instanceof StateComparisonMessage.Remote message)) {
            throw new KryoException("A replica-local message cannot be sent to another node: " + comparison.message());
        }
        switch (message) {
            case ChecksumReport report -> {
                output.writeByte(CHECKSUM_REPORT);
                writeReport(output, report);
            }
            case ComparisonResult result -> {
                output.writeByte(result.parts().isEmpty() ? COMPARISON_RESULT : RESULT_WITH_PARTS);
                output.writeVarLong(result.index(), true);
                output.writeString(result.verdict().name());
                limits.writeCount(output, result.sources().size());
                result.sources().forEach(source -> writeParticipant(output, source));
                if (!result.parts().isEmpty()) {
                    WireFormat.TEXT.list(limits, 1).write(output, result.parts());
                }
            }
            case SnapshotRequest request -> {
                output.writeByte(SNAPSHOT_REQUEST);
                writeParticipant(output, request.from());
                output.writeVarLong(request.minIndex(), true);
            }
            case SnapshotOffer offer -> {
                output.writeByte(SNAPSHOT_OFFER);
                LogLayout.writeNode(output, offer.source());
                LogLayout.writeSnapshotInfo(output, offer.snapshot());
            }
            case ViewReport report -> {
                output.writeByte(VIEW_REPORT);
                writeReport(output, report.of());
                writeBytes(output, limits, report.checksums());
                output.writeBoolean(report.isForProposer());
            }
            case ReleaseReport report -> {
                output.writeByte(RELEASE_REPORT);
                writeParticipant(output, report.from());
                output.writeLong(report.release());
                output.writeVarLong(report.rank(), true);
                writeOffer(output, report.state());
                output.writeBoolean(report.wantsReply());
            }
            case UseQuery query -> {
                output.writeByte(USE_QUERY);
                writeParticipant(output, query.from());
                output.writeLong(query.release());
                output.writeVarLong(query.number(), true);
                output.writeVarLong(query.index(), true);
                limits.writeCount(output, query.uses().size());
                query.uses().forEach(use -> writeBytes(output, limits, use));
            }
            case UseReply reply -> {
                output.writeByte(USE_REPLY);
                writeParticipant(output, reply.from());
                output.writeLong(reply.release());
                output.writeVarLong(reply.number(), true);
                output.writeString(reply.objection());
                output.writeVarLong(reply.rank(), true);
                output.writeBoolean(reply.hasYielded());
            }
        }
    }

    static Comparison read(Input input, KryoLimits limits) {
        int kind = input.readByte();
        return new Comparison(
                switch (kind) {
                    case CHECKSUM_REPORT -> readReport(input);
                    case COMPARISON_RESULT, RESULT_WITH_PARTS ->
                        new ComparisonResult(
                                input.readVarLong(true),
                                LogLayout.valid(() -> Verdict.valueOf(LogLayout.text(input))),
                                readSources(input, limits),
                                kind == RESULT_WITH_PARTS
                                        ? WireFormat.TEXT.list(limits, 1).read(input)
                                        : List.of());
                    case SNAPSHOT_REQUEST -> new SnapshotRequest(readParticipant(input), input.readVarLong(true));
                    case SNAPSHOT_OFFER ->
                        new SnapshotOffer(LogLayout.readNode(input), LogLayout.readSnapshotInfo(input, limits));
                    case VIEW_REPORT ->
                        new ViewReport(readReport(input), readBytes(input, limits), input.readBoolean());
                    case RELEASE_REPORT ->
                        new ReleaseReport(
                                readParticipant(input),
                                input.readLong(),
                                input.readVarLong(true),
                                readOffer(input),
                                input.readBoolean());
                    case USE_QUERY ->
                        new UseQuery(
                                readParticipant(input),
                                input.readLong(),
                                input.readVarLong(true),
                                input.readVarLong(true),
                                Stream.generate(() -> readBytes(input, limits))
                                        .limit(limits.readCount(input, 1))
                                        .toList());
                    case USE_REPLY ->
                        new UseReply(
                                readParticipant(input),
                                input.readLong(),
                                input.readVarLong(true),
                                LogLayout.text(input),
                                input.readVarLong(true),
                                input.readBoolean());
                    default ->
                        throw new KryoException("Unknown state comparison message type " + kind
                                + ". A newer version of Uitto wrote it: update this node");
                });
    }

    private static void writeBytes(Output output, KryoLimits limits, ByteString bytes) {
        limits.writeCount(output, bytes.length());
        output.writeBytes(bytes.toArrayUnsafe());
    }

    private static ByteString readBytes(Input input, KryoLimits limits) {
        return ByteString.fromArrayUnsafe(input.readBytes(limits.readCount(input, 1)));
    }

    /** Layout: the origin, negated for a sole voter; {@link Long#MAX_VALUE} without an offer. Origin 0 is the lowest, and needs no kind. */
    private static void writeOffer(Output output, StateOffer offer) {
        output.writeVarLong(
                switch (offer.kind()) {
                    case NONE -> Long.MAX_VALUE;
                    case ORDINARY -> offer.origin();
                    case OF_SOLE_VOTER -> -offer.origin();
                },
                true);
    }

    private static StateOffer readOffer(Input input) {
        long number = input.readVarLong(true);
        return number == Long.MAX_VALUE
                ? StateOffer.NONE
                : new StateOffer(
                        number < 0 ? StateOffer.Kind.OF_SOLE_VOTER : StateOffer.Kind.ORDINARY, Math.abs(number));
    }

    private static void writeReport(Output output, ChecksumReport report) {
        writeParticipant(output, report.from());
        output.writeVarLong(report.index(), true);
        output.writeString(report.state().checksum());
        // Uitto 0.5 takes the release for a part of the schema, so it does not compare these states either.
        output.writeString(report.state().schema() + (report.release().isEmpty() ? "" : "@" + report.release()));
    }

    private static ChecksumReport readReport(Input input) {
        Participant from = readParticipant(input);
        long index = input.readVarLong(true);
        String checksum = LogLayout.text(input);
        String[] code = LogLayout.text(input).split("@", 2);
        return new ChecksumReport(from, index, new StateChecksum(checksum, code[0]), code.length > 1 ? code[1] : "");
    }

    private static List<Participant> readSources(Input input, KryoLimits limits) {
        int count = limits.readCount(input, MIN_PARTICIPANT_BYTES);
        List<Participant> sources = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            sources.add(readParticipant(input));
        }
        return sources;
    }

    /** The log uses the same encoding. */
    public static void writeParticipant(Output output, Participant participant) {
        LogLayout.writeNode(output, participant.node());
        output.writeString(participant.contact());
    }

    public static Participant readParticipant(Input input) {
        return new Participant(LogLayout.readNode(input), LogLayout.text(input));
    }
}
