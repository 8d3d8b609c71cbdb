package org.uitto.wire;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Optional;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.GroupId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogLayout;
import org.uitto.log.store.NotedNumber;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.SenderInfo;

/**
 * Group, start, contact, message.
 *
 * <p>Version 0.1 writes no {@link SenderInfo}, and can read none. That the sender knows more shows in a way that version 0.1 passes over:
 * the number of the start takes one byte more than it needs. Only to those who write it so themselves it takes two more, and behind the
 * start follow the identity of the sender's group (8 bytes, 0 if it is not known) and the version that the sender speaks.
 */
final class EnvelopeLayout {
    /** What is told by how many bytes the number of the start takes beyond what it needs, from 0. */
    private static final List<SenderInfo.Kind> KINDS =
            List.of(SenderInfo.Kind.UNAWARE, SenderInfo.Kind.SILENT, SenderInfo.Kind.TOLD);

    private EnvelopeLayout() {}

    static void write(Output output, KryoLimits limits, PeerEnvelope envelope) {
        SenderInfo allegiance = envelope.allegiance();
        LogLayout.writeGroup(output, envelope.group());
        LogLayout.writeStorage(output, envelope.start().storage());
        new NotedNumber(envelope.start().incarnation(), KINDS.indexOf(allegiance.kind())).write(output);
        output.writeInt(envelope.start().nonce());
        if (allegiance.kind() == SenderInfo.Kind.TOLD) {
            output.writeLong(allegiance.group().map(GroupIdentity::value).orElse(0L));
            output.writeVarInt(allegiance.version(), true);
        }
        output.writeString(envelope.contact());
        PeerMessageLayout.write(output, limits, envelope.message());
    }

    static PeerEnvelope read(Input input, KryoLimits limits) {
        GroupId group = LogLayout.readGroup(input);
        StorageId storage = LogLayout.readStorage(input);
        NotedNumber incarnation = NotedNumber.read(input);
        SenderInfo.Kind kind = kindOf(incarnation.note());
        NodeIncarnation start =
                LogLayout.valid(() -> new NodeIncarnation(storage, incarnation.value(), input.readInt()));
        SenderInfo allegiance = switch (kind) {
            case UNAWARE -> SenderInfo.UNAWARE;
            case SILENT -> SenderInfo.SILENT;
            case TOLD ->
                SenderInfo.declaring(Optional.of(input.readLong())
                                .filter(value -> value != 0)
                                .map(GroupIdentity::new))
                        .withVersion(input.readVarInt(true));
        };
        String contact = LogLayout.text(input);
        return new PeerEnvelope(group, start, contact, PeerMessageLayout.read(input, limits), allegiance);
    }

    private static SenderInfo.Kind kindOf(int moreBytes) {
        if (moreBytes >= KINDS.size()) {
            throw new KryoException(
                    "A start whose number takes " + moreBytes
                            + " bytes more than it needs is not known. A node with a newer version of Uitto has sent it: update this node.");
        }
        return KINDS.get(moreBytes);
    }
}
