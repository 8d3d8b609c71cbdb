package org.uitto.backup;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.BackupStatusMessage;
import org.uitto.backup.internal.Relays;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.log.GroupId;

/** The cluster operations that {@link Backups} depends on. */
@InternalApi
public interface BackupCluster {
    /** Returns the addresses of all nodes that are known to host replicas. */
    List<String> contacts();

    /** Returns how long to wait for the first reply from the cluster, which may still be starting. */
    Duration discoveryTimeout();

    /** Takes a census of the nodes at {@code addresses}, and of the members of their groups, except for the {@code skipped} nodes. */
    default CompletionStage<Census> census(
            Collection<String> addresses, Set<String> skipped, CensusScope scope, Duration timeout) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException(getClass() + " takes no census"));
    }

    /** Returns the addresses of all nodes that may have data, also of those that were forgotten automatically. */
    default CompletionStage<List<String>> possibleHolders(Duration timeout) {
        return CompletableFuture.completedFuture(contacts());
    }

    /** Returns the member addresses of {@code group} that are known to this system. */
    List<String> contactsOf(GroupId group);

    /** Returns {@link #contactsOf} without forgotten nodes and those that do not run the group, and with unresponsive ones last, so that no group waits for a timeout. */
    default List<String> sourcesOf(GroupId group) {
        return contactsOf(group);
    }

    /** Returns a commit index of {@code group} that covers everything acknowledged before this call. */
    CompletionStage<Long> committedIndex(GroupId group);

    /**
     * Returns an upper bound of the index of the last erasure up to {@code lastIndex}, as known to the replica at {@code contact}; 0 if there is none.
     */
    default CompletionStage<Long> erasureIndex(GroupId group, String contact, long lastIndex, Duration timeout) {
        return CompletableFuture.completedFuture(0L);
    }

    /** Returns those of the {@code unresponsive} addresses whose nodes the cluster has forgotten. */
    default CompletionStage<Set<String>> forgotten(Set<String> unresponsive, Duration timeout) {
        return CompletableFuture.completedFuture(Set.of());
    }

    /** Returns the relays of durable messages; empty if the cluster has none. */
    default Optional<Relays> relays() {
        return Optional.empty();
    }

    /** Reads the parts of a shared log; empty if {@code group} is an ordinary actor. */
    default CompletionStage<Optional<List<String>>> partsOf(GroupId group) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Reads the layout of an entity type. */
    default CompletionStage<EntityLayoutReader.Layout> layoutOf(String entityType) {
        return CompletableFuture.completedFuture(EntityLayoutReader.Layout.UNSPLIT);
    }

    /** Requests a node's view of the continuous backups; empty if they are off there. */
    default CompletionStage<Optional<BackupStatusMessage.Report>> report(String contact, Duration timeout) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Like {@link #report}, after a new restore point; see {@link BackupStatusMessage#POINT_ACTOR}. Empty if the node has no such actor yet. */
    default CompletionStage<Optional<BackupStatusMessage.Report>> requestPoint(String contact, Duration timeout) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Sends a request to the {@code BackupSource} of the node at {@code contact}, and returns its reply. */
    <T> CompletionStage<T> ask(String contact, Function<ActorRef<T>, KeeperMessage> request, Duration timeout);
}
