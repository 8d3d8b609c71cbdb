package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.Timers;

/**
 * The parts of a shared log, as the replica sees them. Each part has a state machine and a state of its own. Used on
 * the replica's thread.
 */
public interface Parts<State> {
    /** Returns whether a part runs. The events of any other must stay serialized. */
    boolean isRunning(String part);

    List<PartStatus> statuses(State state);

    /** Returns the states of the running parts by name. */
    Map<String, @Nullable Object> states(State state);

    /** Returns the state of a running part. */
    Object stateOf(State state, String part);

    /** Passes on the running parts that have changed between two states, each with its own state. */
    void forEachChanged(@Nullable State earlier, State state, BiConsumer<String, Object> action);

    /** Returns the timers of a running part, whose keys and commands name the part. */
    Timers<Object> timersOf(String part, Object own);

    /**
     * Reports that the snapshot which the store has {@linkplain StateStore#save prepared} last is now the current one.
     *
     * @param stateOffset the position of the state in it
     */
    void onSnapshotStored(SnapshotBytes snapshot, long stateOffset);

    /**
     * Returns the parts whose events go into the next snapshot unread, each with the lowest index that these may have.
     */
    Map<String, Long> unreadIndexes(State state);

    /** Like {@link #unreadIndexes}, for the parts that have resumed since the last call. */
    Map<String, Long> takeResumedIndexes();
}
