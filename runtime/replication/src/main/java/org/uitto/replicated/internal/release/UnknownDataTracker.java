package org.uitto.replicated.internal.release;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.Omission;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Records the data that is missing from a replica's state because this node's classes cannot represent it. This happens
 * during a rolling update, when a newer version of the application has written it. The log still has the data, so it
 * must not be compacted by a snapshot of such a state.
 */
public final class UnknownDataTracker {
    private static final int MAX_NAMED = 100;

    /** The extent of the missing data. */
    public enum Extent {
        /** Nothing is missing. */
        NONE,
        /**
         * Fields of events or of the state that no handler here uses. The state is as complete as this version allows.
         */
        PARTS,
        /** Whole events, so this replica is behind the others. */
        EVENTS,
        /** The whole state. */
        STATE,
        /** The snapshot lacks data that this node's classes can represent by now, so only a peer has a usable state. */
        SNAPSHOT
    }

    private final Set<Omission> omissions = new LinkedHashSet<>();

    /** The parts of a shared log that lack data. The element null stands for the whole state. */
    private final Set<@Nullable String> parts = new HashSet<>();

    private Extent extent = Extent.NONE;
    private Optional<NodeId> upToDateNode = Optional.empty();

    public boolean isEmpty() {
        return extent == Extent.NONE;
    }

    /** Returns whether the state of one part of a shared log may lack data. */
    public boolean concerns(String part) {
        return !parts.isEmpty() && (parts.contains(part) || parts.contains(null));
    }

    /**
     * Returns whether a snapshot would lack the data. A shared log instead carries the bytes of a part that lacks
     * fields.
     */
    public boolean isLostInSnapshot() {
        return isBehind() || parts.contains(null);
    }

    /** Returns whether whole events or the whole state are missing. */
    public boolean isBehind() {
        return extent.compareTo(Extent.EVENTS) >= 0;
    }

    /** Returns whether the whole state is missing. */
    public boolean isStateless() {
        return extent.compareTo(Extent.STATE) >= 0;
    }

    /** Returns whether the snapshot must be replaced by that of a peer. */
    public boolean needsOtherSnapshot() {
        return extent == Extent.SNAPSHOT;
    }

    /** Returns a node whose classes can represent the missing data, if one is known. */
    public Optional<NodeId> upToDateNode() {
        return upToDateNode;
    }

    /** Returns {@link #upToDateNode}, and forgets it until more data is skipped. */
    public Optional<NodeId> takeUpToDateNode() {
        Optional<NodeId> node = upToDateNode;
        upToDateNode = Optional.empty();
        return node;
    }

    /**
     * Records missing data.
     *
     * @return whether this omission is new
     */
    public boolean record(Extent newExtent, Omission omission, Optional<NodeId> writer) {
        return record(newExtent, omission, writer, null);
    }

    /** Like {@link #record(Extent, Omission, Optional)}, for one part of a shared log unless {@code part} is null. */
    public boolean record(Extent newExtent, Omission omission, Optional<NodeId> writer, @Nullable String part) {
        parts.add(part);
        if (newExtent.compareTo(extent) > 0) {
            extent = newExtent;
        }
        if (writer.isPresent()) {
            upToDateNode = writer;
        }
        return omissions.size() < MAX_NAMED && omissions.add(omission);
    }

    /** Describes the missing data for an operator. */
    @Override
    public String toString() {
        return omissions.stream().map(Omission::text).collect(Collectors.joining(", "));
    }

    public List<Omission> all() {
        return List.copyOf(omissions);
    }

    public static byte[] toBytes(List<Omission> omissions) {
        Output output = new Output(64, -1);
        for (Omission omission : omissions) {
            output.writeVarInt(omission.classId(), false);
            output.writeString(omission.part());
            output.writeString(omission.text());
        }
        return output.toBytes();
    }

    /** Decodes the result of {@link #toBytes}. */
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
            throw new CodecException("The snapshot's list of skipped data is corrupt: " + e.getMessage(), e);
        }
        return omissions;
    }
}
