package org.uitto.balance;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.balance.Balancing.Access;
import org.uitto.balance.Balancing.Access.NodeAnswer;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.role.GroupStatus;

/** Asks all nodes what they have: those that are known here, those that are to come, and the members that these name. Blocks its thread. */
final class ClusterQuery {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Access access;
    private final BalanceGoal goal;
    private final Duration timeout;
    private final Set<GroupId> silent = new TreeSet<>();

    ClusterQuery(Access access, BalanceGoal goal, Duration timeout) {
        this.access = access;
        this.goal = goal;
        this.timeout = timeout;
    }

    /** What each node has, by its contact; those that don't answer are not there. A node that has only just started is given time to find its groups. */
    SortedMap<String, List<GroupStatus>> look() {
        long untilNanos = System.nanoTime() + timeout.toNanos();
        SortedMap<String, List<GroupStatus>> answers = answers();
        while (isStarting(answers) && System.nanoTime() - untilNanos < 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
            answers = answers();
        }
        return answers;
    }

    /** The groups of which any replica did not answer in time when it was last looked, though its node did. */
    Set<GroupId> silent() {
        return silent;
    }

    private SortedMap<String, List<GroupStatus>> answers() {
        silent.clear();
        SortedMap<String, List<GroupStatus>> answers = new TreeMap<>();
        Set<String> asked = new HashSet<>();
        Set<String> next = new TreeSet<>(access.contacts());
        next.addAll(goal.coming().values());
        while (!next.isEmpty()) {
            answers.putAll(ask(next));
            asked.addAll(next);
            next.clear();
            answers.values().stream()
                    .flatMap(List::stream)
                    .flatMap(status -> status.configuration().members().values().stream())
                    .flatMap(member -> member.contact().stream())
                    .map(ReplicaAddress::withoutStart)
                    .filter(contact -> !asked.contains(contact))
                    .forEach(next::add);
        }
        return answers;
    }

    private Map<String, List<GroupStatus>> ask(Collection<String> contacts) {
        Map<String, CompletableFuture<Optional<NodeAnswer>>> questions = new LinkedHashMap<>();
        contacts.forEach(contact -> questions.put(
                contact,
                access.replicas(contact, timeout)
                        .handle((node, failure) -> Optional.ofNullable(node))
                        .toCompletableFuture()));
        Map<String, List<GroupStatus>> answers = new LinkedHashMap<>();
        questions.forEach((contact, question) -> question.join().ifPresent(node -> {
            answers.put(contact, node.replicas());
            silent.addAll(node.silent());
        }));
        return answers;
    }

    private boolean isStarting(Map<String, List<GroupStatus>> answers) {
        Set<GroupId> all =
                answers.values().stream().flatMap(ClusterQuery::groups).collect(Collectors.toSet());
        return goal.coming().values().stream()
                .filter(answers::containsKey)
                .anyMatch(contact -> groups(answers.getOrDefault(contact, List.of()))
                                .distinct()
                                .count()
                        < all.size());
    }

    private static Stream<GroupId> groups(List<GroupStatus> replicas) {
        return replicas.stream().map(GroupStatus::group);
    }
}
