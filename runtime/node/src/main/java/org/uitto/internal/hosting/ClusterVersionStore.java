package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.internal.hosting.JournalProbe.Contents;
import org.uitto.log.GroupId;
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

    private final NodeEnvironment environment;
    private final NodeId node;
    private final ClusterVersion owner;
    private int written = NO_RECORD;

    private ClusterVersionStore(NodeEnvironment environment, ClusterVersion owner) {
        this.environment = environment;
        this.node = environment.settings().node().orElseThrow();
        this.owner = owner;
    }

    /** Starts the store, which reports its contents to {@code owner}. Returns the function that saves a version. */
    static IntConsumer start(NodeEnvironment environment, ClusterVersion owner) {
        ActorRef store = environment.spawn(
                Props.create(ClusterVersionStore.class, () -> new ClusterVersionStore(environment, owner)),
                "uitto-version");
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
            environment
                    .storedGroups(node)
                    .thenCompose(this::withEntries)
                    .thenAccept(owner::onNoRecord)
                    .exceptionally(_ -> {
                        owner.onJournalFailure();
                        return null;
                    });
        } else {
            owner.onRecord(written);
        }
    }

    /**
     * Returns no group if no log has an entry, as after a crash during the first start. Otherwise it reports the version of one log, because
     * a replica that would load it may wait for that version.
     */
    private CompletionStage<Optional<Set<GroupId>>> withEntries(Optional<Set<GroupId>> stored) {
        CompletionStage<Boolean> hasEntries = completedFuture(stored.isEmpty());
        for (GroupId group : new TreeSet<>(stored.orElse(Set.of()))) {
            hasEntries = hasEntries.thenCompose(isFound -> isFound
                    ? completedFuture(true)
                    : JournalProbe.ofLog(environment, group, owner::raiseTo).thenApply(Contents.EVENTS::equals));
        }
        return hasEntries.thenApply(isFound -> isFound ? stored : Optional.of(Set.of()));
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
