package org.uitto.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
import org.uitto.concurrent.internal.Stages;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.replicated.ReplicaStatus;

/**
 * Lets a replicated actor go on after more than half of its nodes were lost for good, with what the others have. For an operator who has seen what
 * that loses. Thread-safe.
 */
public final class Recovery {
    /** Somebody who was lost may be back since the plan was made. */
    private static final Duration SECOND_LOOK = Duration.ofSeconds(2);

    private final Access access;
    private final Platform platform;
    private final Executor threads;

    /** What a recovery needs of the nodes that are left. */
    public interface Access {
        /** Where the members of {@code group} may be, as far as this system knows. */
        List<String> contactsOf(GroupId group);

        /** How the replica at {@code contact} stands. */
        CompletionStage<ReplicaStatus> status(GroupId group, String contact, Duration timeout);

        /** When the last command was handled that is in the log at {@code contact} up to {@code lastIndex}. */
        Optional<Instant> lastWritten(GroupId group, String contact, long lastIndex, Duration timeout);

        /** The {@link RecoveryAgent} of the node at {@code contact}. */
        ActorSelection newBeginnings(String contact);

        /** Sends an order to the node at {@code contact}, and returns its reply. */
        @InternalApi
        default CompletionStage<Outcome> order(
                String contact, Function<ActorRef<Outcome>, Order> order, Duration timeout) {
            return Stages.direct(Patterns.askWithReplyTo(
                            newBeginnings(contact), asker -> order.apply(Adapter.toTyped(asker)), timeout))
                    .thenApply(Outcome.class::cast);
        }
    }

    /** For Uitto alone: see {@link org.uitto.Operations#recovery()}. */
    @InternalApi
    public Recovery(ActorSystem<?> system, Access access) {
        this.access = access;
        this.platform = Platform.of(system);
        this.threads = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * Finds out what is left of {@code actor}. Changes nothing.
     *
     * @param lost the members that are lost for good, as the operator knows; every member that does not answer has to be among them
     * @param timeout how long to wait for each node
     */
    public CompletionStage<RecoveryPlan> plan(String actor, Collection<NodeId> lost, Duration timeout) {
        return CompletableFuture.supplyAsync(
                () -> new SurvivorQuery(access, platform, new GroupId(actor), lost, timeout).plan(false), threads);
    }

    /**
     * The same for several actors at once, which may have different members.
     *
     * @param lost the nodes that are lost for good, each a member of at least one of them
     */
    public CompletionStage<List<RecoveryPlan>> planAll(
            Collection<String> actors, Collection<NodeId> lost, Duration timeout) {
        List<CompletableFuture<RecoveryPlan>> plans = actors.stream()
                .map(actor -> CompletableFuture.supplyAsync(
                        () -> new SurvivorQuery(access, platform, new GroupId(actor), lost, timeout).plan(true),
                        threads))
                .toList();
        return CompletableFuture.allOf(plans.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> withoutStrangers(
                        plans.stream().map(CompletableFuture::join).toList(), lost));
    }

    private static List<RecoveryPlan> withoutStrangers(List<RecoveryPlan> plans, Collection<NodeId> lost) {
        Set<String> strangers = new TreeSet<>();
        lost.forEach(node -> strangers.add(node.value()));
        plans.forEach(plan -> strangers.removeAll(plan.lost()));
        return plans.stream()
                .map(plan -> strangers.isEmpty() || plan.obstacle().isPresent() || plan.unfinished()
                        ? plan
                        : plan.refused(strangers + " are members of no group. Are their names right?"))
                .toList();
    }

    /**
     * Does what {@code plan} says, if the survivors are still as it says. From then on the lost nodes are none of the group, and end if they come back.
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
                                    access, platform, new GroupId(plan.actor()), lost, SECOND_LOOK)
                            .plan(true);
                    return fresh.isAs(plan)
                            ? new RecoveryOperation(access, platform, fresh, timeout).run()
                            : new RecoveryOutcome(
                                    RecoveryOutcome.Result.REFUSED,
                                    fresh.obstacle()
                                            .orElse("The nodes have other data than a moment ago. Look at them anew."));
                },
                threads);
    }
}
