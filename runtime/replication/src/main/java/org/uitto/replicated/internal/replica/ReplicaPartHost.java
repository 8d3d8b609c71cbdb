package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.Map;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.messaging.GroupMessages;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.shared.PartHost;
import org.uitto.role.internal.RaftInput;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/** Connects the parts of a shared log to its replica. */
record ReplicaPartHost(ReplicaContext<?, ?, ?> replica) implements PartHost {
    @Override
    @SuppressWarnings("unchecked") // A part receives only its own commands, events and states.
    public StateMachine<Object, Object, Object> create(
            String part, StateMachineDefinition<?, ?, ?> definition, StateMachineContext context) {
        return (StateMachine<Object, Object, Object>) RowStateMachine.create(
                definition,
                context,
                new GroupMessages.Setup(new GroupId(part), replica.setup.self(), replica.setup.proxies()));
    }

    @Override
    public Object decode(String part, UnreadEvent event) throws CodecException {
        return replica.applied.decode(part, event);
    }

    @Override
    public VersionListener stateListener() {
        return replica.applied.stateListener();
    }

    @Override
    public Map<String, Long> restoredUnpurgedIndexes() {
        return replica.restorer.unpurgedIndexes();
    }

    @Override
    public long appliedIndex() {
        return replica.applied.index();
    }

    @Override
    public void announceCommits(Duration duration) {
        replica.raft.tell(new RaftInput.AnnounceCommits(duration));
    }

    @Override
    public SnapshotFolders folders() {
        return replica.setup.folders();
    }

    @Override
    public void onPartsChanged() {
        replica.release.onPartsChanged();
        replica.events.updatePurger();
    }
}
