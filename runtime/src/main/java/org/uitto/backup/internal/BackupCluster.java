package org.uitto.backup.internal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.backup.Backups;
import org.uitto.backup.KeeperMessage;
import org.uitto.log.GroupId;

/** What {@link Backups} needs of the cluster around it. */
public interface BackupCluster {
    /** The contacts of all nodes that are known to have replicas. */
    List<String> contacts();

    /** How long a cluster may take until somebody answers at all: one that is just starting is worth the wait. */
    Duration patience();

    /** The groups of the node at {@code contact}, and where the members of each are, as far as that node knows. */
    CompletionStage<Map<GroupId, Set<String>>> groups(String contact, Duration timeout);

    /** Where the members of {@code group} are, as far as this system knows. */
    List<String> contactsOf(GroupId group);

    /** Up to where {@code group} has committed what it had acknowledged before this was asked. */
    CompletionStage<Long> committedIndex(GroupId group);

    /** The answer of the {@link BackupSource} of the node at {@code contact} to {@code question}. */
    <T> CompletionStage<T> ask(String contact, Function<ActorRef<T>, KeeperMessage> question, Duration timeout);
}
