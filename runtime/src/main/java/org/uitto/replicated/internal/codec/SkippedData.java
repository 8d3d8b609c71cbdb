package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.uitto.kryo.Omission;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * What the state of a replica lacks because this node's classes have no place for it, while those of a newer version of the
 * application have: a rolling update is under way. The log has it all, so it must not be compacted by a snapshot of such a state.
 */
public final class SkippedData {
    private static final int MAX_NAMED = 100;

    /** How much is missing. */
    public enum Extent {
        /** Nothing. */
        NONE,
        /** Parts of events or of the state that no handler here knows of: it is as good as the version of these classes can have it. */
        PARTS,
        /** Whole events: others know better what has happened. */
        EVENTS,
        /** The state as a whole. */
        STATE
    }

    private final Set<Omission> omissions = new LinkedHashSet<>();
    private Extent extent = Extent.NONE;
    private Optional<NodeId> knower = Optional.empty();

    Extent extent() {
        return extent;
    }

    public boolean isEmpty() {
        return extent == Extent.NONE;
    }

    /** Whether others know better what has happened. */
    public boolean isBehind() {
        return extent.compareTo(Extent.EVENTS) >= 0;
    }

    /** Whether there is no state at all. */
    public boolean isStateless() {
        return extent == Extent.STATE;
    }

    /** A node whose classes had a place for what is missing here, if known. */
    public Optional<NodeId> knower() {
        return knower;
    }

    /**
     * Notes that something is missing.
     *
     * @return whether it is the first time
     */
    public boolean note(Extent ofWhat, Omission omission, Optional<NodeId> writer) {
        if (ofWhat.compareTo(extent) > 0) {
            extent = ofWhat;
        }
        if (writer.isPresent()) {
            knower = writer;
        }
        return omissions.size() < MAX_NAMED && omissions.add(omission);
    }

    /** What is missing, for whoever operates the node. */
    @Override
    public String toString() {
        return omissions.stream().map(Omission::text).collect(Collectors.joining(", "));
    }

    public byte[] toBytes() {
        Output output = new Output(64, -1);
        for (Omission omission : omissions) {
            output.writeVarInt(omission.classId(), false);
            output.writeString(omission.part());
            output.writeString(omission.text());
        }
        return output.toBytes();
    }

    /** What {@link #toBytes} has written. */
    public static Set<Omission> omissions(byte[] bytes) throws CodecException {
        Input input = new Input(bytes);
        Set<Omission> omissions = new LinkedHashSet<>();
        try {
            while (!input.end()) {
                omissions.add(new Omission(
                        input.readVarInt(false),
                        String.valueOf(input.readString()),
                        String.valueOf(input.readString())));
            }
        } catch (KryoException e) {
            throw new CodecException("What the snapshot says that it lacks is damaged: " + e.getMessage(), e);
        }
        return omissions;
    }
}
