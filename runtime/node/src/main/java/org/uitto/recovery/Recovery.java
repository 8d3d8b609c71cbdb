package org.uitto.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.Patterns;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.shared.SharedLog;

/**
 * Disaster recovery: restarts a replicated actor from the surviving nodes' data after a majority of its nodes is
 * permanently lost. Acknowledged writes may be lost, so an operator should review the plan first. Thread-safe.
 */
public final class Recovery {
    /** The timeout for rechecking the plan, in case a lost node has come back since. */
    private static final Duration RECHECK_TIMEOUT = Duration.ofSeconds(2);

    private final Access access;
    private final Platform platform;
    private final Executor executor;

    /** The operations on the surviving nodes that a recovery depends on. */
    public interface Access {
        /** Returns the member addresses of {@code group} that are known to this system. */
        List<String> contactsOf(GroupId group);

        /** Returns the status of the replica at {@code contact}. */
        CompletionStage<ReplicaStatus> status(GroupId group, String contact, Duration timeout);

        /**
         * Returns the time at which the last command up to {@code lastIndex} in the log at {@code contact} was handled.
         */
        Optional<Instant> lastWritten(GroupId group, String contact, long lastIndex, Duration timeout);

        /** Returns the {@link RecoveryAgent} of the node at {@code contact}. */
        ActorSelection newBeginnings(String contact);

        /**
         * Returns the owners of an entity type's slices among the nodes at {@code contacts}. Blocks.
         *
         * @hidden
         */
        @InternalApi
        default Optional<SliceOwners> ownersOf(String entityType, List<String> contacts) {
            return Optional.empty();
        }

        /**
         * Sends an order to the node at {@code contact}, and returns its reply.
         *
         * @hidden
         */
        @InternalApi
        default CompletionStage<Outcome> order(
                String contact, Function<ActorRef<Outcome>, Order> order, Duration timeout) {
            return CompletionStageConverter.direct(Patterns.askWithReplyTo(
                            newBeginnings(contact), replyTo -> order.apply(Adapter.toTyped(replyTo)), timeout))
                    .thenApply(Outcome.class::cast);
        }
    }

    /**
     * Internal API: use {@link org.uitto.Operations#recovery()}.
     *
     * @hidden
     */
    @InternalApi
    public Recovery(ActorSystem<?> system, Access access) {
        this.access = access;
        this.platform = Platform.of(system);
        this.executor = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * Plans the recovery of {@code actor} from its surviving replicas. Changes nothing.
     *
     * @param lost the members that the operator knows to be permanently lost; must include every member that does not
     *     reply
     * @param timeout the timeout for each node's reply
     */
    public CompletionStage<RecoveryPlan> plan(String actor, Collection<NodeId> lost, Duration timeout) {
        return CompletableFuture.supplyAsync(
                () -> new SurvivorQuery(access, platform, new GroupId(actor), lost, timeout).plan(false), executor);
    }

    /**
     * Plans the recovery of several actors, which may have different members.
     *
     * @param lost the permanently lost nodes, each a member of at least one of the actors
     */
    public CompletionStage<List<RecoveryPlan>> planAll(
            Collection<String> actors, Collection<NodeId> lost, Duration timeout) {
        List<CompletableFuture<RecoveryPlan>> plans = actors.stream()
                .map(actor -> CompletableFuture.supplyAsync(
                        () -> new SurvivorQuery(access, platform, new GroupId(actor), lost, timeout).plan(true),
                        executor))
                .toList();
        return StageResults.all(plans).thenApply(all -> refuseUnknownNodes(all, lost));
    }

    private static List<RecoveryPlan> refuseUnknownNodes(List<RecoveryPlan> plans, Collection<NodeId> lost) {
        Set<String> unknown = new TreeSet<>();
        lost.forEach(node -> unknown.add(node.value()));
        plans.forEach(plan -> unknown.removeAll(plan.lost()));
        return plans.stream()
                .map(plan -> unknown.isEmpty() || plan.obstacle().isPresent() || plan.unfinished()
                        ? plan
                        : plan.refused(unknown + " are not members of any group. Check the node names."))
                .toList();
    }

    /**
     * Executes {@code plan}, provided that the survivors' data has not changed since. The lost nodes are then no longer
     * members, and stop if they come back. A group of entities is {@linkplain #reconcile reconciled} with the other groups of its type.
     * Its recovery is refused while the group that a move may have given its entities has to be recovered first.
     *
     * @param timeout how long to wait until all survivors have the data of the first
     */
    public CompletionStage<RecoveryOutcome> carryOut(RecoveryPlan plan, Duration timeout) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (plan.obstacle().isPresent()) {
                        return new RecoveryOutcome(
                                RecoveryOutcome.Result.REFUSED, plan.obstacle().get());
                    }
                    List<NodeId> lost = plan.lost().stream().map(NodeId::new).toList();
                    RecoveryPlan fresh = new SurvivorQuery(
                                    access, platform, new GroupId(plan.actor()), lost, RECHECK_TIMEOUT)
                            .plan(true);
                    return fresh.matches(plan)
                            ? new RecoveryOperation(access, platform, fresh, timeout).run()
                            : new RecoveryOutcome(
                                    RecoveryOutcome.Result.REFUSED,
                                    fresh.obstacle()
                                            .orElse(
                                                    "The nodes' data has changed since the plan was made. Plan the recovery again."));
                },
                executor);
    }

    /**
     * Repeats the splits and moves that a recovery has lost, in the entity types of {@code actors}. If two groups have the same slices, the earlier group drops
     * its entities of these slices. Call it after the last recovery, and after one that was interrupted.
     *
     * @return the problems that remain, as from {@link #checkSlices}
     */
    public CompletionStage<List<String>> reconcile(Collection<String> actors) {
        return forEachType(actors, actor -> access.contactsOf(SliceOwners.firstGroupOf(new GroupId(actor))), owners -> {
            owners.reconcile();
            return owners.problems();
        });
    }

    /**
     * Describes the slices that have no owner or two, and the splits that are stuck, in the entity types of {@code actors}. Changes nothing.
     *
     * @param contacts the addresses of the nodes to ask
     */
    public CompletionStage<List<String>> checkSlices(Collection<String> actors, List<String> contacts) {
        return forEachType(actors, _ -> contacts, SliceOwners::problems);
    }

    private CompletionStage<List<String>> forEachType(
            Collection<String> actors,
            Function<String, List<String>> contacts,
            Function<SliceOwners, List<String>> action) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Map<String, List<String>> types = new LinkedHashMap<>();
                    actors.forEach(actor -> typesIn(access, platform, actor, contacts.apply(actor))
                            .forEach(types::putIfAbsent));
                    return types.entrySet().stream()
                            .flatMap(type -> access.ownersOf(type.getKey(), type.getValue()).stream())
                            .flatMap(owners -> action.apply(owners).stream())
                            .toList();
                },
                executor);
    }

    /** Returns the entity types that have data in a group, with those of {@code contacts} that may run their groups. Blocks. */
    static Map<String, List<String>> typesIn(Access access, Platform platform, String actor, List<String> contacts) {
        Map<String, List<String>> types = new TreeMap<>();
        SliceOwners.typeOf(actor).ifPresent(type -> types.put(type, contacts));
        GroupId group = new GroupId(actor);
        if (SharedLog.mayBeLog(group)) {
            Map<String, ReplicaStatus> replies = platform.join(
                    StageResults.successful(contacts, contact -> access.status(group, contact, RECHECK_TIMEOUT)));
            replies.values().stream()
                    .flatMap(status -> status.parts().stream())
                    .flatMap(part -> SliceOwners.typeOf(part.group()).stream())
                    .forEach(type -> types.put(type, List.copyOf(replies.keySet())));
        }
        return types;
    }
}
