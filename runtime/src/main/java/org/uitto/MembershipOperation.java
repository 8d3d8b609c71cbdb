package org.uitto;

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
import org.uitto.LeaderSearch.Leading;
import org.uitto.concurrent.internal.Stages;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MembershipOutcome.Result;
import org.uitto.replicated.internal.ReplicaInput.ChangeMembers;
import org.uitto.role.GroupStatus;
import org.uitto.tls.internal.OperatorRefusedException;

/**
 * One change of a group's members, from the question to the leader until it is committed and no longer joint, as far as that can
 * be seen in time.
 */
final class MembershipOperation {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

    private final ActorSystem<?> system;
    private final AdminClient inquiry;
    private final LeaderSearch search;
    private final GroupId group;
    private final Optional<Set<NodeId>> planned;
    private final MembershipChange change;
    private final Deadline deadline;
    private volatile boolean hasLooked;

    private MembershipOperation(
            ActorSystem<?> system,
            AdminClient inquiry,
            LeaderSearch search,
            GroupId group,
            Optional<Set<NodeId>> planned,
            MembershipChange change,
            Duration timeout) {
        this.system = system;
        this.inquiry = inquiry;
        this.search = search;
        this.group = group;
        this.planned = planned;
        this.change = change;
        this.deadline = Deadline.in(timeout);
    }

    /**
     * Has {@code group} changed.
     *
     * @param planned who had to decide when the change was planned, if it is for these alone
     * @param timeout after which it is left to the group, or not begun any more
     * @throws IllegalArgumentException if an address in {@code change} is none
     */
    static CompletionStage<MembershipOutcome> run(
            ActorSystem<?> system,
            AdminClient inquiry,
            LeaderSearch search,
            GroupId group,
            Optional<Set<NodeId>> planned,
            MembershipChange change,
            Duration timeout) {
        Stream.concat(change.voters().values().stream(), change.learners().values().stream())
                .flatMap(member -> member.contact().stream())
                .forEach(AdminClient::parsed);
        return new MembershipOperation(system, inquiry, search, group, planned, change, timeout).begin();
    }

    private Duration patience() {
        return atMost(ANSWER_WITHIN, deadline.left());
    }

    /** Mostly nobody is there yet, and there must be time left to begin. */
    private Duration patienceToLook() {
        return atMost(ANSWER_WITHIN, deadline.left().dividedBy(4));
    }

    private static Duration atMost(Duration bound, Duration patience) {
        return patience.compareTo(bound) < 0 ? patience : bound;
    }

    /** {@code next} in a moment, or {@code outcome} if there is no time for that. */
    private CompletionStage<MembershipOutcome> later(
            MembershipOutcome outcome, Supplier<CompletionStage<MembershipOutcome>> next) {
        return deadline.isOverIn(PAUSE)
                ? CompletableFuture.completedFuture(outcome)
                // Each poll nests a stage. Completing hundreds of them on one thread would overflow its stack.
                : Stages.of(system, Patterns.after(PAUSE, system, next::get));
    }

    private CompletionStage<MembershipOutcome> begin() {
        return search.find(group, patience())
                .thenCompose(leader -> leader.isPresent()
                        ? looked(leader.get())
                        : later(
                                new MembershipOutcome(
                                        Result.NOT_LEADER,
                                        Optional.empty(),
                                        "Nobody that answers leads " + group + "."),
                                this::begin));
    }

    /** Looks once who is where the newcomers are said to be, and then begins. */
    private CompletionStage<MembershipOutcome> looked(Leading leader) {
        Configuration present = leader.status().configuration();
        if (hasLooked) {
            return beginAt(leader);
        }
        hasLooked = true;
        return new NewMemberCheck(
                        inquiry, group, patienceToLook(), system.dispatchers().lookup(DispatcherSelector.blocking()))
                .objectionTo(change, present)
                .thenCompose(objection -> objection.isPresent()
                        ? CompletableFuture.completedFuture(
                                new MembershipOutcome(Result.REFUSED, Optional.of(present), objection.get()))
                        : planned.isPresent() ? begin() : beginAt(leader)); // That took a while.
    }

    /** Whether somebody else has changed who decides since this was planned. */
    private boolean isOutdated(Configuration present) {
        Set<NodeId> voters = present.target().isEmpty() ? present.voters() : present.target();
        return planned.filter(expected -> !expected.equals(voters)).isPresent()
                && !change.isFulfilledBy(present)
                && !change.isUnderWayIn(present);
    }

    private CompletionStage<MembershipOutcome> beginAt(Leading leader) {
        Optional<Configuration> present = Optional.of(leader.status().configuration());
        if (isOutdated(leader.status().configuration())) {
            return CompletableFuture.completedFuture(new MembershipOutcome(
                    Result.REFUSED,
                    present,
                    "Somebody else has changed its members since this was planned: they are "
                            + leader.status().configuration() + ". Make a new plan."));
        } else if (change.version() > leader.status().version()) { // Version 0.1 would not understand that it is asked.
            return CompletableFuture.completedFuture(new MembershipOutcome(
                    Result.REFUSED,
                    present,
                    leader.status().node() + ", which leads, speaks version "
                            + leader.status().version() + " only. Update it first."));
        }
        boolean isReplacement = !change.removed().isEmpty() && !change.voters().isEmpty();
        if (isReplacement && change.isFulfilledBy(leader.status().configuration())) {
            // It was asked for before. The leader would refuse to remove who is no member.
            return follow(
                    underWay(leader.status().configuration(), "It has been made, and is not committed yet."),
                    leader.status().term(),
                    Optional.of(leader.contact()));
        }
        return inquiry.askAsOperator(
                        inquiry.replicaPath(group, leader.contact()),
                        MembershipOutcome.class,
                        asker -> new ChangeMembers(change, asker),
                        patience())
                .handle((answer, failure) -> OperatorRefusedException.reasonIn(failure)
                        .map(reason -> MembershipOutcome.of(Result.REFUSED, reason + "."))
                        .or(() -> Optional.ofNullable(answer)))
                .thenCompose(answer -> {
                    // Without an answer it may have been begun: then the configuration says so.
                    Result result = answer.map(MembershipOutcome::result).orElse(Result.UNDER_WAY);
                    String reason = answer.map(MembershipOutcome::reason).orElse("");
                    MembershipOutcome outcome = new MembershipOutcome(result, present, reason);
                    return switch (result) {
                        case UNDER_WAY -> follow(outcome, leader.status().term(), Optional.of(leader.contact()));
                        case BUSY, NOT_LEADER -> later(outcome, this::begin);
                        default -> CompletableFuture.completedFuture(outcome);
                    };
                });
    }

    /** Looks what has become of it; {@code outcome} is what it was when it was last looked. */
    private CompletionStage<MembershipOutcome> follow(
            MembershipOutcome outcome, long beganInTerm, Optional<String> lastLeader) {
        return leader(lastLeader).thenCompose(found -> {
            Optional<Leading> leader = found.filter(leading -> leading.status().term() >= beganInTerm);
            MembershipOutcome now =
                    leader.map(leading -> outcome(leading.status())).orElse(outcome);
            return now.result() == Result.UNDER_WAY
                    ? later(now, () -> follow(now, beganInTerm, leader.map(Leading::contact)))
                    : CompletableFuture.completedFuture(now);
        });
    }

    /** Most of the time it is the same as before. */
    private CompletionStage<Optional<Leading>> leader(Optional<String> last) {
        return last.isEmpty()
                ? search.find(group, patience())
                : inquiry.status(group, last.get(), false, patience())
                        .handle((status, failure) -> Optional.ofNullable(status)
                                .map(answer -> new Leading(last.get(), answer.group()))
                                .filter(leading -> leading.status().role() == GroupStatus.Role.LEADER))
                        .thenCompose(leading -> leading.isPresent()
                                ? CompletableFuture.completedFuture(leading)
                                : search.find(group, patience()));
    }

    private MembershipOutcome outcome(GroupStatus leader) {
        Configuration present = leader.configuration();
        boolean isCommitted = leader.configurationIndex() <= leader.commitIndex();
        if (change.isFulfilledBy(present)) {
            return isCommitted && present.isVoter(leader.node())
                    ? new MembershipOutcome(Result.DONE, Optional.of(present), "")
                    : underWay(present, "The last step is not committed yet, or a leader that leaves is to hand over.");
        } else if (change.isUnderWayIn(present) || !isCommitted) {
            return underWay(present, waiting(present));
        }
        return new MembershipOutcome(
                Result.LOST,
                Optional.of(present),
                "It was lost with its leader, or another change has taken its place: the members of " + group + " are "
                        + present + ". Ask for it again.");
    }

    private static MembershipOutcome underWay(Configuration present, String reason) {
        return new MembershipOutcome(Result.UNDER_WAY, Optional.of(present), reason);
    }

    private String waiting(Configuration present) {
        TreeSet<NodeId> coming = new TreeSet<>(present.target());
        coming.removeAll(present.voters());
        String log = present.isJoint() || coming.isEmpty()
                ? "The old voters and the new are to agree: " + present + "."
                : "It waits until " + coming + " have the log of " + group
                        + ". Are they up, do they run it, and can all nodes reach each other?";
        boolean removesVoters = !present.target().isEmpty() && !present.target().containsAll(present.voters());
        return removesVoters
                ? log + " If the leader keeps events (uitto.events.keep), "
                        + (coming.isEmpty() ? "one of " + present.target() : coming)
                        + " must also have the event history; the leader logs the progress. Keep the old nodes running."
                : log;
    }
}
