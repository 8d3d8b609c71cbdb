package org.uitto.internal.registry;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.internal.registry.GroupInventory.Listing;
import org.uitto.log.NodeId;
import org.uitto.log.store.internal.LogJournalActor;

/** Persists the {@link GroupInventory} in this node's journal, under an id that earlier releases ignore. */
final class GroupInventoryStore extends LogJournalActor {
    private record Save(Listing listing) implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    private final NodeId node;
    private final GroupInventory owner;
    private Listing recovered = Listing.EMPTY;

    private GroupInventoryStore(NodeId node, GroupInventory owner) {
        this.node = node;
        this.owner = owner;
    }

    static Props props(NodeId node, GroupInventory owner) {
        return RegistryStore.restarting(
                Props.create(GroupInventoryStore.class, () -> new GroupInventoryStore(node, owner)));
    }

    @Override
    public String persistenceId() {
        return "uitto/cluster/groups/" + node;
    }

    @Override
    public Receive createReceiveRecover() {
        ActorRef self = getSelf();
        return receiveBuilder()
                .match(Listing.class, stored -> recovered = stored)
                .match(
                        RecoveryCompleted.class,
                        _ -> owner.onLoaded(recovered, listing -> self.tell(new Save(listing), ActorRef.noSender())))
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Save.class, save -> persist(save.listing(), _ -> deleteMessages(lastSequenceNr() - 1)))
                .matchAny(_ -> {})
                .build();
    }
}
