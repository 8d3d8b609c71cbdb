package org.uitto.entity;

import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.uitto.Raft;

/**
 * Persists the number of groups of an entity type in this node's journal. A restarted node can then start all groups at
 * once, even if it is not a member of the first group and no member is reachable. Stops when there is nothing left to
 * write.
 */
final class GroupCountStore extends AbstractPersistentActor {
    private final String persistenceId;
    private final IntConsumer whenRead;
    private boolean isWritten;

    private GroupCountStore(String persistenceId, IntConsumer whenRead) {
        this.persistenceId = persistenceId;
        this.whenRead = whenRead;
    }

    /**
     * Recovers the stored count of a type, and stores it if there is none. Call once per actor system.
     *
     * @param known completes with the count when it is known
     * @param whenRead receives the previously stored count, if there is one
     */
    static void start(
            ActorSystem<?> system, EntityTypeKey<?> key, CompletionStage<Integer> known, IntConsumer whenRead) {
        String persistenceId = persistenceId(system, key);
        var store = ((ExtendedActorSystem) Adapter.toClassic(system))
                .systemActorOf(
                        Props.create(GroupCountStore.class, () -> new GroupCountStore(persistenceId, whenRead)),
                        "uitto-groups-of-" + key.group());
        known.thenAccept(count -> store.tell(count, org.apache.pekko.actor.ActorRef.noSender()));
    }

    static String persistenceId(ActorSystem<?> system, EntityTypeKey<?> key) {
        return "uitto/" + key.group() + "/groups/" + Raft.get(system).node().orElseThrow();
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public String journalPluginId() {
        // Called by the superclass's constructor, when no field of this class is set yet.
        return getContext().getSystem().settings().config().getString("uitto.log.journal");
    }

    @Override
    public String snapshotPluginId() {
        return "pekko.persistence.no-snapshot-store";
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none());
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(Integer.class, count -> {
                    isWritten = true;
                    whenRead.accept(count);
                })
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(Integer.class, this::write).build();
    }

    /** A count of 1 is not stored, because the first group always runs. */
    private void write(int count) {
        if (isWritten || count == 1) {
            getContext().stop(getSelf());
        } else {
            persist(count, done -> getContext().stop(getSelf()));
        }
    }
}
