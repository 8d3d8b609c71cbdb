package org.uitto.replicated.internal.machine;

import java.util.List;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/** Examines the states of a {@link StateMachine}, for the limits and the status of its replica. */
public interface StateInspector<State> {
    /** Throws unless other nodes would read the events of a command, and the state after them, as they are. */
    void requireRoundTrip(List<?> events, State after);

    /** Returns the sign of the change in size that the events of a command cause; -1 if the memory limit must not reject them. */
    int growth(State before, List<?> events, State after) throws CodecException;

    /** Returns whether {@code count} versions of the state hold as much memory as they may. */
    default boolean isMemoryExhaustedBy(int count) {
        return false;
    }

    /** Returns the entities that this node's code cannot bring up to date. */
    default FailedEntities failures(State state) {
        return FailedEntities.NONE;
    }
}
