package org.uitto.internal.registry;

import java.time.Duration;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.BackoffOpts;
import org.apache.pekko.pattern.BackoffSupervisor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.log.NodeId;
import org.uitto.log.store.internal.LogJournalActor;
import scala.Option;

/** Persists the {@link Registry} in this node's journal, under an id that earlier releases ignore. Restarts after a failure of the journal. */
final class RegistryStore extends LogJournalActor {
    /** Requests a write. An optional one is made only if it replaces a stored registry. */
    record Save(Registry registry, boolean isOptional)
            implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    private final NodeId node;
    private final NodeRegistry owner;
    private Registry written = Registry.EMPTY;

    private RegistryStore(NodeId node, NodeRegistry owner) {
        this.node = node;
        this.owner = owner;
    }

    static Props props(NodeId node, NodeRegistry owner) {
        return restarting(Props.create(RegistryStore.class, () -> new RegistryStore(node, owner)));
    }

    static Props restarting(Props store) {
        return BackoffSupervisor.props(
                BackoffOpts.onStop(store, "store", Duration.ofSeconds(1), Duration.ofSeconds(30), 0));
    }

    @Override
    public String persistenceId() {
        return "uitto/cluster/nodes/" + node;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(Registry.class, stored -> written = stored)
                .match(RecoveryCompleted.class, _ -> owner.onLoaded(written))
                .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
        owner.onLoaded(written); // The replicas report a journal that fails, and the other nodes have the registry.
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(Save.class, this::write).matchAny(_ -> {}).build();
    }

    private void write(Save save) {
        if (!save.registry().equals(written) && !(save.isOptional() && written.equals(Registry.EMPTY))) {
            written = save.registry();
            persist(written, _ -> deleteMessages(lastSequenceNr() - 1));
        }
    }
}
