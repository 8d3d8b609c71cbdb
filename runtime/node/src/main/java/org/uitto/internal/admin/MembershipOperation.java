package org.uitto.internal.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.pattern.Patterns;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.LeaderSearch.Leader;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MembershipOutcome.Result;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.role.GroupStatus;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/**
 * Drives one membership change, from the request to the leader until the new configuration is committed and no longer
 * joint, or until the timeout expires.
 *
 * <p>A change that was lost with its leader is not started again, because another operator may have acted meanwhile.
 */
public final class MembershipOperation {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private final ActorSystem<?> system;
    private final AdminClient adminClient;
    private final LeaderSearch search;
    private final GroupId group;
    private final Optional<Set<NodeId>> planned;
    private final MembershipChange change;
    private final Deadline deadline;
    private volatile boolean hasCheckedNewMembers;

    private MembershipOperation(
            ActorSystem<?> system,
            AdminClient adminClient,
            LeaderSearch search,
            GroupId group,
            Optional<Set<NodeId>> planned,
            MembershipChange change,
            Duration timeout) {
        this.system = system;
        this.adminClient = adminClient;
        this.search = search;
        this.group = group;
        this.planned = planned;
        this.change = change;
        this.deadline = Deadline.in(system, timeout);
    }

    /**
     * Changes the members of {@code group}.
     *
     * @param planned the voters at the time of planning, if the change is valid only for these
     * @param timeout after this time, a started change is left to the group, and a change that has not started is
     *     abandoned
     * @throws IllegalArgumentException if an address in {@code change} is invalid
     */
    public static CompletionStage<MembershipOutcome> run(
            ActorSystem<?> system,
            AdminClient adminClient,
            LeaderSearch search,
            GroupId group,
            Optional<Set<NodeId>> planned,
            MembershipChange change,
            Duration timeout) {
        Stream.concat(change.voters().values().stream(), change.learners().values().stream())
                .flatMap(member -> member.contact().stream())
                .forEach(AdminClient::parseAddress);
        return new MembershipOperation(system, adminClient, search, group, planned, change, timeout).start();
    }

    private Duration requestTimeout() {
        return min(REQUEST_TIMEOUT, deadline.remaining());
    }

    /** New nodes are often not running yet, so their check must leave time to start the change. */
    private Duration newMemberCheckTimeout() {
        return min(REQUEST_TIMEOUT, deadline.remaining().dividedBy(4));
    }

    private static Duration min(Duration bound, Duration requestTimeout) {
        return requestTimeout.compareTo(bound) < 0 ? requestTimeout : bound;
    }

    /** Runs {@code next} after a short pause, or returns {@code outcome} if the deadline is too close. */
    private CompletionStage<MembershipOutcome> retryLater(
            MembershipOutcome outcome, Supplier<CompletionStage<MembershipOutcome>> next) {
        return deadline.expiresWithin(PAUSE)
                ? CompletableFuture.completedFuture(outcome)
                // Each poll nests a stage. Completing hundreds of them on one thread would overflow its stack.
                : CompletionStageConverter.of(system, Patterns.after(PAUSE, system, next::get));
    }

    private CompletionStage<MembershipOutcome> start() {
        return search.find(group, requestTimeout())
                .thenCompose(leader -> leader.isPresent()
                        ? checkAndStart(leader.get())
                        : retryLater(
                                new MembershipOutcome(
                                        Result.NOT_LEADER,
                                        Optional.empty(),
                                        "No reachable node is the leader of " + group + "."),
                                this::start));
    }

    /** Checks once which nodes run at the addresses of the new members, and then starts the change. */
    private CompletionStage<MembershipOutcome> checkAndStart(Leader leader) {
        Configuration current = leader.status().configuration();
        if (hasCheckedNewMembers) {
            return startAt(leader);
        }
        hasCheckedNewMembers = true;
        return new NewMemberCheck(
                        adminClient,
                        group,
                        leader.contact(),
                        newMemberCheckTimeout(),
                        system.dispatchers().lookup(DispatcherSelector.blocking()))
                .findProblem(change, current)
                .thenCompose(problem -> problem.isPresent()
                        ? CompletableFuture.completedFuture(
                                new MembershipOutcome(Result.REFUSED, Optional.of(current), problem.get()))
                        : planned.isPresent()
                                ? start()
                                : startAt(leader)); // The check took time, so refresh the configuration.
    }

    /** Returns whether another change has altered the voters since this one was planned. */
    private boolean isOutdated(Configuration current) {
        Set<NodeId> voters = current.target().isEmpty() ? current.voters() : current.target();
        return planned.filter(expected -> !expected.equals(voters)).isPresent()
                && !change.isFulfilledBy(current)
                && !change.isUnderWayIn(current);
    }

    /**
     * A planned change also names the voters that stay, because another change may reach the leader first. The leader then keeps them or,
     * if one has left, refuses. So the two changes cannot shrink the group.
     */
    private MembershipChange requestFor(Configuration current) {
        MembershipChange request = change;
        for (NodeId voter : change.votersAfter(current)) {
            if (planned.isPresent() && !change.voters().containsKey(voter)) {
                request = request.promoting(voter);
            }
        }
        return request;
    }

    private CompletionStage<MembershipOutcome> startAt(Leader leader) {
        Optional<Configuration> current = Optional.of(leader.status().configuration());
        if (isOutdated(leader.status().configuration())) {
            return CompletableFuture.completedFuture(new MembershipOutcome(
                    Result.REFUSED,
                    current,
                    "The members have changed since this was planned; they are now "
                            + leader.status().configuration() + ". Create a new plan."));
        } else if (change.version() > leader.status().version()) { // A 0.1 leader would not understand the request.
            return CompletableFuture.completedFuture(new MembershipOutcome(
                    Result.REFUSED,
                    current,
                    "The leader, " + leader.status().node() + ", supports only protocol version "
                            + leader.status().version() + ". Update it first."));
        }
        boolean isReplacement = !change.removed().isEmpty() && !change.voters().isEmpty();
        if (isReplacement && change.isFulfilledBy(leader.status().configuration())) {
            // A repeated request. The leader would refuse to remove a node that is no longer a member.
            return poll(
                    inProgress(leader.status().configuration(), "The change is in the log, but not committed yet."),
                    leader.status().term(),
                    Optional.of(leader.contact()));
        }
        return adminClient
                .askAsOperator(
                        adminClient.replicaPath(group, leader.contact()),
                        MembershipOutcome.class,
                        replyTo -> new ChangeMembers(requestFor(leader.status().configuration()), replyTo),
                        requestTimeout())
                .handle((reply, failure) -> OperatorRefusedException.reasonIn(failure)
                        .map(reason -> MembershipOutcome.of(Result.REFUSED, reason + "."))
                        .or(() -> Optional.ofNullable(reply)))
                .thenCompose(reply -> {
                    // Without a reply the change may still have started; the configuration will show it.
                    Result result = reply.map(MembershipOutcome::result).orElse(Result.UNDER_WAY);
                    String reason = reply.map(MembershipOutcome::reason).orElse("");
                    MembershipOutcome outcome = new MembershipOutcome(result, current, reason);
                    return switch (result) {
                        case UNDER_WAY -> poll(outcome, leader.status().term(), Optional.of(leader.contact()));
                        case BUSY, NOT_LEADER -> retryLater(outcome, this::start);
                        default -> CompletableFuture.completedFuture(outcome);
                    };
                });
    }

    /** Polls the leader until the change ends; {@code outcome} is the result of the previous poll. */
    private CompletionStage<MembershipOutcome> poll(
            MembershipOutcome outcome, long startTerm, Optional<String> lastLeader) {
        return leader(lastLeader).thenCompose(found -> {
            Optional<Leader> leader =
                    found.filter(candidate -> candidate.status().term() >= startTerm);
            MembershipOutcome now =
                    leader.map(candidate -> outcome(candidate.status())).orElse(outcome);
            return now.result() == Result.UNDER_WAY
                    ? retryLater(now, () -> poll(now, startTerm, leader.map(Leader::contact)))
                    : CompletableFuture.completedFuture(now);
        });
    }

    /** Tries the previous leader first, because it rarely changes. */
    private CompletionStage<Optional<Leader>> leader(Optional<String> last) {
        return last.isEmpty()
                ? search.find(group, requestTimeout())
                : adminClient
                        .status(group, last.get(), false, requestTimeout())
                        .handle((status, _) -> Optional.ofNullable(status)
                                .map(reply -> new Leader(last.get(), reply.group()))
                                .filter(candidate -> candidate.status().role() == GroupStatus.Role.LEADER))
                        .thenCompose(candidate -> candidate.isPresent()
                                ? CompletableFuture.completedFuture(candidate)
                                : search.find(group, requestTimeout()));
    }

    private MembershipOutcome outcome(GroupStatus leader) {
        Configuration current = leader.configuration();
        boolean isCommitted = leader.configurationIndex() <= leader.commitIndex();
        if (change.isFulfilledBy(current)) {
            return isCommitted && current.isVoter(leader.node())
                    ? new MembershipOutcome(Result.DONE, Optional.of(current), "")
                    : inProgress(
                            current,
                            "The last step is not committed yet, or a removed leader has yet to transfer leadership.");
        } else if (change.isUnderWayIn(current) || !isCommitted) {
            return inProgress(current, waitReason(current));
        }
        return new MembershipOutcome(
                Result.LOST,
                Optional.of(current),
                "The change was lost in a leader change or superseded by another change; the members of " + group
                        + " are " + current + ". Retry it.");
    }

    private static MembershipOutcome inProgress(Configuration current, String reason) {
        return new MembershipOutcome(Result.UNDER_WAY, Optional.of(current), reason);
    }

    private String waitReason(Configuration current) {
        TreeSet<NodeId> joining = new TreeSet<>(current.target());
        joining.removeAll(current.voters());
        String log = current.isJoint() || joining.isEmpty()
                ? "Waiting for majorities of the old and the new voters: " + current + "."
                : "Waiting for " + joining + " to catch up with the log of " + group
                        + ". Check that they are running, that they host the group, and that all nodes can reach each other.";
        boolean removesVoters = !current.target().isEmpty() && !current.target().containsAll(current.voters());
        return removesVoters
                ? log + " If the leader keeps events (uitto.events.keep), "
                        + (joining.isEmpty() ? "one of " + current.target() : joining)
                        + " must also have the event history. The change also waits for views that only the old nodes serve; the leader logs the progress. Keep the old nodes running."
                : log;
    }
}
