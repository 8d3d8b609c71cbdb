package org.uitto.internal.hosting;

import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.internal.settings.StoredGroups;
import org.uitto.log.NodeId;
import org.uitto.log.store.internal.LogJournalActor;
import scala.Option;

/**
 * Persists the {@link ClusterVersion} in this node's journal, under an id that earlier releases ignore. A failed write is not repeated:
 * the logs have the version too, and it is saved again after the next start.
 */
final class ClusterVersionStore extends LogJournalActor {
    /** Also the version of a node without groups, which is not stored: an earlier release may add logs later. */
    private static final int NO_RECORD = 0;

    private final NodeId node;
    private final ClusterVersion owner;
    private int written = NO_RECORD;

    private ClusterVersionStore(NodeId node, ClusterVersion owner) {
        this.node = node;
        this.owner = owner;
    }

    /** Starts the store, which reports its contents to {@code owner}. Returns the function that saves a version. */
    static IntConsumer start(NodeId node, ClusterVersion owner, Function<Props, ActorRef> spawn) {
        ActorRef store =
                spawn.apply(Props.create(ClusterVersionStore.class, () -> new ClusterVersionStore(node, owner)));
        return version -> store.tell(version, ActorRef.noSender());
    }

    @Override
    public String persistenceId() {
        return "uitto/protocol/version/" + node;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(Integer.class, version -> written = version)
                .match(RecoveryCompleted.class, _ -> report())
                .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
        owner.onJournalFailure(); // The replicas report a journal that fails.
    }

    private void report() {
        if (written == NO_RECORD) {
            StoredGroups.list(Adapter.toTyped(getContext().getSystem()), node)
                    .thenAccept(owner::onNoRecord)
                    .exceptionally(_ -> {
                        owner.onJournalFailure();
                        return null;
                    });
        } else {
            owner.onRecord(written);
        }
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(Integer.class, this::write).build();
    }

    private void write(Integer version) {
        if (version > written) {
            written = version;
            persist(version, _ -> {});
        }
    }
}
