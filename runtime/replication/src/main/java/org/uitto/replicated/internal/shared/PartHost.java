package org.uitto.replicated.internal.shared;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.uitto.kryo.Omission;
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
    VersionListener<Omission> stateListener(String part);

    /** Returns whether a part's state lacks data that this node's classes cannot represent. */
    boolean lacksData(String part);

    /** Returns whether a part {@linkplain #lacksData lacks data} that the latest snapshot or the log still has. */
    boolean mustCarry(String part);

    /** Returns the index of the latest snapshot that was restored or stored; 0 without any. */
    long snapshotIndex();

    /** Returns the {@link StateStore.Checkpoint#unpurgedIndexes} of the snapshot that was restored last. */
    Map<String, Long> restoredUnpurgedIndexes();

    /**
     * Passes on the applied events of {@code parts} after the latest snapshot, in order and on the replica's thread.
     */
    CompletionStage<Void> readForCarrying(Set<String> parts, BiConsumer<String, UnreadEvent> events);

    /** Returns whether the replica's state is not known to have diverged. */
    boolean isIntact();

    long appliedIndex();

    SnapshotFolders folders();

    /** Called in a task after a part has started, or has failed to. */
    void onPartsChanged();
}
