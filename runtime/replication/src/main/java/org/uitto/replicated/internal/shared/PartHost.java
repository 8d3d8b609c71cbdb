package org.uitto.replicated.internal.shared;

import java.time.Duration;
import java.util.Map;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/**
 * The services that a replica provides to a {@link SharedStateMachine}, besides its context. Used on the replica's
 * thread.
 */
public interface PartHost {
    /** Creates the state machine that a group of its own would have. */
    StateMachine<Object, Object, Object> create(
            String part, StateMachineDefinition<?, ?, ?> definition, StateMachineContext context);

    /** Deserializes an event that was applied while its part was suspended. */
    Object decode(String part, UnreadEvent event) throws CodecException;

    /** Returns the listener for the differences between a part's stored state and the classes. */
    VersionListener stateListener();

    /** Returns the {@link StateStore.Checkpoint#unpurgedIndexes} of the snapshot that was restored last. */
    Map<String, Long> restoredUnpurgedIndexes();

    long appliedIndex();

    /** Makes this node, if it leads, send each new commit index to the followers at once. */
    void announceCommits(Duration duration);

    SnapshotFolders folders();

    /** Called in a task after a part has started, or has failed to. */
    void onPartsChanged();
}
