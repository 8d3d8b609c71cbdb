package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.entity.internal.layout.MoveDetails;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.layout.Split.Phase;
import org.uitto.kryo.KryoLimits;

/**
 * Serializes a {@link Split}. Layout: its number, parent, first slice, end slice, phase and number of members (varints),
 * then each member's id and address (strings).
 */
public final class SplitSerializer extends ImmutableSerializer<Split> {
    static final int MIN_BYTES = 6;

    /** Is added to the phase of a move, whose components follow the members: the numbers with 8 bytes each. */
    private static final int MOVE_FLAG = 64;

    /** The phases by their stored numbers. */
    private static final List<Phase> PHASES =
            List.of(Phase.PLANNED, Phase.CUTTING, Phase.CUT, Phase.RELEASING, Phase.DONE, Phase.CANCELLED);

    private final KryoLimits limits;

    public SplitSerializer(KryoLimits limits) {
        this.limits = limits;
    }

    @Override
    public void write(Kryo kryo, Output output, Split split) {
        output.writeVarInt(split.number(), true);
        output.writeVarInt(split.parent(), true);
        output.writeVarInt(split.firstSlice(), true);
        output.writeVarInt(split.endSlice(), true);
        output.writeVarInt(PHASES.indexOf(split.phase()) + (split.isMove() ? MOVE_FLAG : 0), true);
        limits.writeCount(output, split.members().size());
        split.members().forEach((node, address) -> {
            output.writeString(node);
            output.writeString(address);
        });
        MoveDetails move = split.move();
        if (move != null) {
            output.writeLong(move.id());
            output.writeString(move.log());
            output.writeLong(move.sizeBytes());
            output.writeLong(move.release());
            output.writeString(move.refusal());
        }
    }

    @Override
    public Split read(Kryo kryo, Input input, Class<? extends Split> type) {
        int number = input.readVarInt(true);
        int parent = input.readVarInt(true);
        int firstSlice = input.readVarInt(true);
        int endSlice = input.readVarInt(true);
        int flagged = input.readVarInt(true);
        int phase = flagged & ~MOVE_FLAG;
        if (phase < 0 || phase >= PHASES.size()) {
            throw new KryoException("Unknown phase " + phase + " of a split. Update this node.");
        }
        Map<String, String> members = new TreeMap<>();
        for (int left = limits.readCount(input, 2); left > 0; left--) {
            members.put(String.valueOf(input.readString()), String.valueOf(input.readString()));
        }
        MoveDetails move = phase == flagged
                ? null
                : new MoveDetails(
                        input.readLong(),
                        String.valueOf(input.readString()),
                        input.readLong(),
                        input.readLong(),
                        String.valueOf(input.readString()));
        return new Split(number, parent, firstSlice, endSlice, PHASES.get(phase), members, move);
    }
}
