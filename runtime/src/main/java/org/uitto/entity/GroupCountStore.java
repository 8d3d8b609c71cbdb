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
 * Keeps in how many groups a type is, beside this node's logs. A node that comes back runs them all at once, though it may be no member of the
 * first, and nobody may answer who is. Ends when there is nothing more to write.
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
     * Reads the note of a type, and writes it if there is none. To be called once in each actor system.
     *
     * @param known the number, once somebody has said it
     * @param whenRead is told what was written before, if anything was
     */
    static void keep(
            ActorSystem<?> system, EntityTypeKey<?> key, CompletionStage<Integer> known, IntConsumer whenRead) {
        String persistenceId = persistenceId(system, key);
        var note = ((ExtendedActorSystem) Adapter.toClassic(system))
                .systemActorOf(
                        Props.create(GroupCountStore.class, () -> new GroupCountStore(persistenceId, whenRead)),
                        "uitto-groups-of-" + key.group());
        known.thenAccept(count -> note.tell(count, org.apache.pekko.actor.ActorRef.noSender()));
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

    /** The first group is run in any case. */
    private void write(int count) {
        if (isWritten || count == 1) {
            getContext().stop(getSelf());
        } else {
            persist(count, done -> getContext().stop(getSelf()));
        }
    }
}
