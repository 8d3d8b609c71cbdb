package org.uitto.replicated.internal.proxy;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.ReplicaInput;

/**
 * Locates the replicas of one group. A contact is a node's address, as a string whose format depends on the kind of
 * locator.
 */
public interface ReplicaLocator {
    /** The {@link #localHistory} of a replica that has not loaded its data yet. */
    int LOADING = -1;

    /** Returns the id of the history that this process's replica is a member of; {@link Lineage#NO_ID} if there is none. */
    default int localHistory() {
        return Lineage.NO_ID;
    }

    /** Returns the nodes to query when no leader is known; at least one. */
    List<String> contacts();

    /** Returns the address of this process, if it may host a replica of the group. */
    default Optional<String> own() {
        return Optional.empty();
    }

    /** Adds the reported addresses of the group's members to those to query. */
    default void learn(List<String> members) {}

    /**
     * Returns a diagnosis of why none of the {@link #contacts} replies, to append to an error message; empty if there
     * is none.
     */
    default String diagnosis() {
        return "";
    }

    /** Returns why all of the {@link #contacts} refuse this process, which has then sent them nothing; empty if they do not. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    /** Returns a reference to the replica at an address that a node has reported. The replica need not exist. */
    ActorRef<ReplicaInput> at(String contact);

    /**
     * Sends a request to the replica at {@code contact}, in a way that also reaches a node that has restarted since the
     * last contact.
     */
    default void ask(String contact, ReplicaInput request) {
        at(contact).tell(request);
    }

    /** Returns whether {@code replica} is in this process, so that commands need not be serialized. */
    default boolean isLocal(ActorRef<ReplicaInput> replica) {
        return replica.path().address().hasLocalScope();
    }

    /** Records that the group is a part of a shared log, and returns the proxy of that log. */
    default ActorRef<Object> onAliased(GroupId log) {
        throw new UnsupportedOperationException("This proxy cannot reach the shared log " + log);
    }
}
