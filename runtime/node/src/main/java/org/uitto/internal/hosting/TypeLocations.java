package org.uitto.internal.hosting;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.uitto.internal.census.NodeCensus;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.replicated.ReplicaStatus;

/**
 * Tells hosting where the entity types live, so that no group starts empty while a shared log has its type.
 * Thread-safe.
 */
public interface TypeLocations {
    /** Called when a node addresses this one as a member of a group that it may not run. */
    void onCall(Contact from);

    /**
     * Called for each change of an alias and each new type. A part starts at once, so that no request finds it
     * suspended in between.
     */
    void onChange(GroupId part);

    /** Returns for how long the search for a type has delayed the start of a log; 0 for any other group. */
    long startDelayNanos(GroupId group);

    /** Returns why a group must not bootstrap: its type may have data in a shared log, or under another name. */
    Optional<String> bootstrapObstacle(GroupId group);

    /**
     * Returns whether {@code node} runs or stores a shared log that may have the type of {@code group}, and starts to
     * find out.
     */
    boolean mayShare(NodeCensus node, GroupId group);

    /**
     * Returns whether the node at {@code address}, which does not reply, has {@code group} neither as a group nor as a
     * part.
     */
    boolean cannotHave(String address, GroupId group);

    /**
     * Returns why this node is not ready. A new type that waits for other nodes is no reason, because a rolling update
     * must continue. That does not apply to a log that has bootstrapped since this node started, because all its members then have a release with it.
     *
     * <p>Call it before requesting the status of the replicas, which does not show a type that finds its log in the meantime.
     *
     * @return takes the replicas of a node that has not been ready yet, and otherwise none
     */
    Function<List<ReplicaStatus>, List<String>> obstacles();

    /** Returns whether this node runs {@code group} as a shared log. */
    boolean runsLog(GroupId group);

    /** Stops a shared log permanently, for its retirement. Fails if it has a type. */
    CompletionStage<Void> giveUpLog(GroupId log);
}
