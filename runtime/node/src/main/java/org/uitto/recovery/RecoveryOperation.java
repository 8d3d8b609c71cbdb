package org.uitto.recovery;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery.Access;
import org.uitto.recovery.RecoveryMessage.BeginAgain;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.JoinAnew;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.RecoveryOutcome.Result;
import org.uitto.recovery.RecoveryPlan.Survivor;
import org.uitto.role.GroupStatus;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/**
 * Executes a recovery plan. The most up-to-date survivor bootstraps a new group; once it leads, the others discard
 * their data and replicate from it. Blocks its thread.
 */
final class RecoveryOperation {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private static final String RETRY_ADVICE =
            " Do not touch the data of any node. Run the same command again later: it resumes from here.";

    private final Access access;
    private final Platform platform;
    private final RecoveryPlan plan;
    private final GroupId group;
    private final Duration timeout;
    private final long deadlineNanos;

    RecoveryOperation(Access access, Platform platform, RecoveryPlan plan, Duration timeout) {
        this.access = access;
        this.platform = platform;
        this.plan = plan;
        this.group = new GroupId(plan.actor());
        this.timeout = timeout;
        this.deadlineNanos = platform.nanoTime() + timeout.toNanos();
    }

    RecoveryOutcome run() {
        List<String> contacts = Stream.concat(
                        plan.survivors().stream().map(Survivor::contact), access.contactsOf(group).stream())
                .distinct()
                .toList();
        List<SliceOwners> owners = Recovery.typesIn(access, platform, plan.actor(), contacts).entrySet().stream()
                .flatMap(type -> access.ownersOf(type.getKey(), type.getValue()).stream())
                .toList();
        Optional<String> error = owners.stream()
                .flatMap(type -> type.unconfirmedSuccessorOf(plan.actor()).stream())
                .filter(successor -> !plan.unfinished() && isRecoverable(successor))
                .findFirst()
                .map(successor -> "A move may have taken entities from " + group + " to " + successor
                        + ", which has no leader to confirm that. Recover " + successor + " first.")
                .or(() -> owners.stream()
                        .flatMap(type -> type.ownedAfter(plan.actor()).entrySet().stream())
                        .filter(owned -> !owned.getValue().isEmpty())
                        .flatMap(owned -> fence(new GroupId(owned.getKey()), owned.getValue()).stream())
                        .findFirst());
        if (error.isPresent()) {
            return new RecoveryOutcome(Result.REFUSED, error.get());
        }
        RecoveryOutcome outcome = reconfigure();
        if (outcome.result() != Result.REFUSED) {
            owners.forEach(SliceOwners::reconcile);
        }
        return outcome;
    }

    /** Returns whether another group has lost its majority, and has survivors. It may have lost other nodes than this one. */
    private boolean isRecoverable(String other) {
        RecoveryPlan own =
                new SurvivorQuery(access, platform, new GroupId(other), List.of(), STATUS_TIMEOUT).plan(true);
        return !own.healthy()
                && own.best().filter(best -> best.last().index() > 0).isPresent();
    }

    /** Keeps the survivors from serving outdated copies of {@code slices} until the cuts are repeated. Returns the error, if any. */
    private Optional<String> fence(GroupId owner, BitSet slices) {
        return plan.survivors().stream()
                .map(survivor -> ask(survivor, replyTo -> new Fence(owner, slices, replyTo))
                        .map(Outcome::trouble)
                        .orElse("Node " + survivor.node() + " did not reply"))
                .filter(error -> !error.isEmpty())
                .findFirst()
                .map(error -> error + ".");
    }

    private RecoveryOutcome reconfigure() {
        Survivor best = plan.survivors().getFirst();
        SortedMap<NodeId, String> survivors = new TreeMap<>();
        plan.survivors().forEach(each -> survivors.put(new NodeId(each.node()), each.contact()));
        Optional<Outcome> started = ask(
                best,
                replyTo -> plan.unfinished()
                        ? new Identify(group, replyTo)
                        : new BeginAgain(group, best.last(), survivors, replyTo));
        if (started.isEmpty()) {
            return new RecoveryOutcome(
                    Result.UNKNOWN,
                    "Node " + best.node()
                            + " did not report the outcome in time; version 0.1 does not support recovery. Check \"status "
                            + group + "\" before doing anything else.");
        } else if (!started.get().trouble().isEmpty()) {
            return new RecoveryOutcome(Result.REFUSED, started.get().trouble() + ".");
        } else if (!awaitStatus(best, status -> status.role() == GroupStatus.Role.LEADER)) {
            return new RecoveryOutcome(
                    Result.PARTLY_DONE,
                    "Node " + best.node()
                            + " has bootstrapped the new group, but does not lead it yet: loading a large state takes time."
                            + RETRY_ADVICE);
        }
        GroupIdentity successor = started.get().identity().orElseThrow();
        for (Survivor other : plan.survivors().subList(1, plan.survivors().size())) {
            Optional<String> error = join(other, successor, best.last().index());
            if (error.isPresent()) {
                return new RecoveryOutcome(Result.PARTLY_DONE, error.get() + RETRY_ADVICE);
            }
        }
        return awaitStatus(best, status -> isComplete(status.configuration()))
                ? new RecoveryOutcome(Result.DONE, "")
                : new RecoveryOutcome(
                        Result.PARTLY_DONE,
                        "Not all survivors are voters with " + best.node()
                                + " yet; the group completes that on its own. See \"members list " + group + "\".");
    }

    /**
     * Makes one survivor join, and returns the error if any. Survivors join one at a time, so the later ones keep their
     * data until this one has caught up.
     */
    private Optional<String> join(Survivor other, GroupIdentity successor, long lastIndex) {
        Optional<Outcome> joined = ask(other, replyTo -> new JoinAnew(group, successor, replyTo));
        if (joined.filter(outcome -> outcome.trouble().isEmpty()).isEmpty()) {
            return Optional.of("Node " + other.node() + " has not joined: "
                    + joined.map(Outcome::trouble).orElse("it did not reply") + ".");
        }
        boolean hasCaughtUp = awaitStatus(
                other,
                status ->
                        status.role() != GroupStatus.Role.HALTED && status.log().durableIndex() >= lastIndex);
        return hasCaughtUp ? Optional.empty() : Optional.of("Node " + other.node() + " is still catching up.");
    }

    private static boolean isComplete(Configuration configuration) {
        return !configuration.isJoint() && configuration.target().isEmpty();
    }

    private Optional<Outcome> ask(Survivor survivor, Function<ActorRef<Outcome>, Order> order) {
        try {
            return Optional.of(platform.join(access.order(survivor.contact(), order, timeout)));
        } catch (CompletionException e) {
            return OperatorRefusedException.reasonIn(e).map(reason -> new Outcome(reason, Optional.empty()));
        }
    }

    private boolean awaitStatus(Survivor survivor, Predicate<GroupStatus> condition) {
        while (true) {
            boolean isMet = platform.join(access.status(group, survivor.contact(), STATUS_TIMEOUT)
                    .handle((status, _) -> status != null && condition.test(status.group())));
            if (isMet || platform.nanoTime() > deadlineNanos) {
                return isMet;
            }
            platform.sleep(POLL_INTERVAL);
        }
    }
}
