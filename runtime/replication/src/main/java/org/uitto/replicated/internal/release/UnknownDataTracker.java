package org.uitto.replicated.internal.release;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Records the whole events or states that a replica lacks, because this node's classes refuse them and they belong to no entity that could
 * fail instead. The replica then serves nothing. The log still has the data, so a snapshot of such a state must not compact it.
 */
public final class UnknownDataTracker {
    private static final int MAX_NAMED = 100;

    /** The extent of the missing data. */
    public enum Extent {
        /** Nothing is missing. */
        NONE,

        /** Whole events, so this replica is behind the others. */
        EVENTS,
        /** The whole state. */
        STATE,
        /** The snapshot lacks data that this node's classes can represent by now, so only a peer has a usable state. */
        SNAPSHOT
    }

    private final Set<Omission> omissions = new LinkedHashSet<>();

    private Extent extent = Extent.NONE;

    /** Returns whether whole events or the whole state are missing. */
    public boolean isBehind() {
        return extent != Extent.NONE;
    }

    /** Returns whether the whole state is missing. */
    public boolean isStateless() {
        return extent.compareTo(Extent.STATE) >= 0;
    }

    /** Returns whether the snapshot must be replaced by that of a peer. */
    public boolean needsOtherSnapshot() {
        return extent == Extent.SNAPSHOT;
    }

    /**
     * Records missing data.
     *
     * @return whether this omission is new
     */
    public boolean record(Extent newExtent, Omission omission) {
        if (newExtent.compareTo(extent) > 0) {
            extent = newExtent;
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
