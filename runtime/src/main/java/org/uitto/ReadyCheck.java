package org.uitto;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;

/** Finds out what keeps a node from being {@link Readiness ready}. How much a follower lacks only its leader knows. */
final class ReadyCheck {
    /** What a busy group writes in a moment: who lacks no more keeps up. */
    private static final long KEEPS_UP_ENTRIES = 10_000;

    private final AdminClient inquiry;
    private final Function<GroupId, List<String>> contacts;
    private final Function<NodeId, Optional<String>> first;
    private final Supplier<Set<GroupId>> running;
    private final Duration timeout;

    /**
     * @param contacts where members of a group may be
     * @param first where a node is that the group's configuration has no contact of
     * @param running the groups of which the node has a replica at this moment: one may have others started when it knows its state
     */
    ReadyCheck(
            AdminClient inquiry,
            Function<GroupId, List<String>> contacts,
            Function<NodeId, Optional<String>> first,
            Supplier<Set<GroupId>> running,
            Duration timeout) {
        this.inquiry = inquiry;
        this.contacts = contacts;
        this.first = first;
        this.running = running;
        this.timeout = timeout;
    }

    /** What is in the way of one replica, if it is a member's. */
    private record Standing(boolean isMember, Optional<String> obstacle) {
        static final Standing WELL = new Standing(true, Optional.empty());
    }

    /** Whether the node is ready, going by how its own replicas stand. Groups that go on without it ask nothing of it, unless all do. */
    CompletionStage<Readiness> of(NodeStatus own) {
        if (own.groups().isEmpty() && own.silent().isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Readiness(List.of("No replicated actor runs on this node yet.")));
        }
        List<CompletableFuture<Standing>> answers = own.groups().stream()
                .map(replica -> standing(replica).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    List<Standing> standings =
                            answers.stream().map(CompletableFuture::join).toList();
                    boolean isMember =
                            !own.silent().isEmpty() || standings.stream().anyMatch(Standing::isMember);
                    return new Readiness(Stream.of(
                                    own.silent().stream().map(group -> group + ": its replica does not answer."),
                                    standings.stream()
                                            .filter(standing -> standing.isMember() || !isMember)
                                            .flatMap(standing -> standing.obstacle().stream()),
                                    startedSince(own).map(group -> group + ": its replica has only just been started."))
                            .flatMap(obstacles -> obstacles)
                            .toList());
                });
    }

    private Stream<GroupId> startedSince(NodeStatus own) {
        Set<GroupId> asked = new HashSet<>(own.silent());
        own.groups().forEach(replica -> asked.add(replica.group().group()));
        return running.get().stream().filter(group -> !asked.contains(group));
    }

    private CompletionStage<Standing> standing(ReplicaStatus replica) {
        GroupStatus own = replica.group();
        boolean hasLeader = own.role() == Role.LEADER
                || (own.role() == Role.FOLLOWER && own.leader().isPresent());
        if (own.trouble().isPresent()) {
            return obstacle(own, own.trouble().get());
        } else if (!hasLeader || !own.configuration().isMember(own.node())) {
            return new MemberSearch(inquiry, own, timeout)
                    .isRemoved(contacts.apply(own.group()))
                    .thenApply(isWithout -> isWithout
                            ? leftOut(own)
                            : hasLeader
                                    ? Standing.WELL
                                    : inWords(
                                            own,
                                            "it is "
                                                    + own.role()
                                                            .name()
                                                            .toLowerCase(Locale.ROOT)
                                                            .replace('_', '-') + " and knows no leader."));
        } else if (replica.appliedIndex() == 0 && own.lastLog().index() > 0) {
            return obstacle(own, "its state is yet to be read back.");
        } else if (own.role() == Role.LEADER || own.quiescent()) {
            return CompletableFuture.completedFuture(Standing.WELL); // Only who has all of the log comes to rest.
        }
        NodeId leader = own.leader().get();
        Optional<String> contact = own.configuration().contactOf(leader).or(() -> first.apply(leader));
        if (contact.isEmpty()) {
            return obstacle(own, "it does not know where its leader is.");
        }
        return inquiry.status(own.group(), contact.get(), false, timeout)
                .handle((known, failure) -> known == null
                        ? inWords(own, "its leader " + leader + " does not answer.")
                        : seenBy(known.group(), own));
    }

    private static Standing seenBy(GroupStatus leader, GroupStatus own) {
        Optional<PeerStatus> seen = leader.peers().stream()
                .filter(peer -> peer.node().equals(own.node()))
                .findFirst();
        if (seen.isEmpty()) {
            return leader.role() == Role.LEADER && !leader.configuration().isMember(own.node())
                    ? leftOut(own)
                    : inWords(own, "it has no leader that knows it.");
        } else if (seen.get().standing() == PeerStatus.Standing.NEWCOMER
                || seen.get().standing() == PeerStatus.Standing.FORGETFUL) {
            return inWords(own, "it has no say yet.");
        }
        // What is under way on a busy group nobody need have.
        long lag = leader.log().commitIndex() - seen.get().matchIndex();
        if (lag <= KEEPS_UP_ENTRIES) {
            return Standing.WELL;
        }
        return inWords(
                own,
                seen.get().isMatchKnown()
                        ? "it lacks " + lag + " entries of its leader's log."
                        : "its leader does not know yet what it has.");
    }

    private static Standing leftOut(GroupStatus own) {
        return new Standing(false, Optional.of(own.group() + ": the node is no member of it."));
    }

    private static CompletionStage<Standing> obstacle(GroupStatus own, String words) {
        return CompletableFuture.completedFuture(inWords(own, words));
    }

    private static Standing inWords(GroupStatus own, String words) {
        return new Standing(true, Optional.of(own.group() + ": " + words));
    }
}
