package org.uitto.replicated.internal.protocol;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.internal.protocol.ComparisonMessage.AskForSnapshot;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Judged;
import org.uitto.replicated.internal.protocol.ComparisonMessage.SnapshotIs;
import org.uitto.replicated.internal.protocol.ComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.ComparisonMessage.StateIs;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Verdict;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Whereabouts;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;

/** How what replicas say about their states stands in bytes: a byte for its kind, then the components in their order. */
public final class ComparisonLayout {
    private static final int STATE_IS = 1;
    private static final int JUDGED = 2;
    private static final int ASK_FOR_SNAPSHOT = 3;
    private static final int SNAPSHOT_IS = 4;
    private static final int SMALLEST_WHEREABOUTS_BYTES = 2;

    private ComparisonLayout() {}

    static void write(Output output, KryoLimits limits, Comparison comparison) {
        ComparisonMessage message = comparison.message();
        if (message instanceof StateIs answer) {
            output.writeByte(STATE_IS);
            writeWhereabouts(output, answer.from());
            output.writeVarLong(answer.index(), true);
            output.writeString(answer.state().checksum());
            output.writeString(answer.state().shape());
        } else if (message instanceof Judged judged) {
            output.writeByte(JUDGED);
            output.writeVarLong(judged.index(), true);
            output.writeString(judged.verdict().name());
            limits.writeCount(output, judged.sources().size());
            judged.sources().forEach(source -> writeWhereabouts(output, source));
        } else if (message instanceof AskForSnapshot question) {
            output.writeByte(ASK_FOR_SNAPSHOT);
            writeWhereabouts(output, question.from());
            output.writeVarLong(question.minIndex(), true);
        } else if (message instanceof SnapshotIs offer) {
            output.writeByte(SNAPSHOT_IS);
            LogLayout.writeNode(output, offer.source());
            LogLayout.writeSnapshotInfo(output, offer.snapshot());
        } else {
            throw new KryoException("What a replica says to itself was to be sent to another: " + message);
        }
    }

    static Comparison read(Input input, KryoLimits limits) {
        int kind = input.readByte();
        return new Comparison(
                switch (kind) {
                    case STATE_IS ->
                        new StateIs(
                                readWhereabouts(input),
                                input.readVarLong(true),
                                new StateChecksum(LogLayout.text(input), LogLayout.text(input)));
                    case JUDGED ->
                        new Judged(
                                input.readVarLong(true),
                                LogLayout.valid(() -> Verdict.valueOf(LogLayout.text(input))),
                                readSources(input, limits));
                    case ASK_FOR_SNAPSHOT -> new AskForSnapshot(readWhereabouts(input), input.readVarLong(true));
                    case SNAPSHOT_IS ->
                        new SnapshotIs(LogLayout.readNode(input), LogLayout.readSnapshotInfo(input, limits));
                    default ->
                        throw new KryoException("A message about states of kind " + kind
                                + " was written by a newer version of Uitto: update this node");
                });
    }

    private static List<Whereabouts> readSources(Input input, KryoLimits limits) {
        int count = limits.readCount(input, SMALLEST_WHEREABOUTS_BYTES);
        List<Whereabouts> sources = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            sources.add(readWhereabouts(input));
        }
        return sources;
    }

    /** Also how they stand in the log. */
    public static void writeWhereabouts(Output output, Whereabouts whereabouts) {
        LogLayout.writeNode(output, whereabouts.node());
        output.writeString(whereabouts.contact());
    }

    public static Whereabouts readWhereabouts(Input input) {
        return new Whereabouts(LogLayout.readNode(input), LogLayout.text(input));
    }
}
