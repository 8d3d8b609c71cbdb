package org.uitto.tools.operations;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.uitto.NodeStatus;
import org.uitto.Raft;

/**
 * Asks the nodes of a cluster together how they stand: those that the settings name, and the other members that these know of. If these know
 * of no group any more, it goes on with the members that it has seen the last time.
 */
final class ClusterInquiry {
    private final List<String> contacts;
    private final BiFunction<String, Duration, CompletionStage<NodeStatus>> nodes;

    private Set<String> members = Set.of();

    private record Answer(NodeStatus status, long nanos) {}

    /**
     * @param contacts whom to ask first
     * @param nodes asks the node at a contact, and waits for it for so long
     */
    ClusterInquiry(List<String> contacts, BiFunction<String, Duration, CompletionStage<NodeStatus>> nodes) {
        this.contacts = contacts;
        this.nodes = nodes;
    }

    /** One of the cluster that the settings of {@code raft} name. */
    static ClusterInquiry of(Raft raft) {
        return new ClusterInquiry(
                raft.operations().contacts(),
                (contact, timeout) -> raft.operations().statuses(contact, timeout));
    }

    /** @param timeouts how long to wait for the node at a contact */
    ClusterSample look(Function<String, Duration> timeouts) {
        SortedMap<String, Optional<Answer>> answers = new TreeMap<>();
        ask(contacts, timeouts, answers);
        if (view(answers).groups().isEmpty()) {
            ask(members, timeouts, answers);
        }
        ask(view(answers).contactsOfUnheard(), timeouts, answers);
        Map<String, Long> nanos = new TreeMap<>();
        answers.forEach((contact, answer) -> answer.ifPresent(given -> nanos.put(contact, given.nanos())));
        ClusterView view = view(answers).toldApart();
        if (!view.groups().isEmpty()) {
            members = contactsOfMembers(view);
        }
        return new ClusterSample(view, nanos);
    }

    private static Set<String> contactsOfMembers(ClusterView view) {
        return view.groups().stream()
                .flatMap(group -> view.members(group).stream())
                .flatMap(known -> known.members().values().stream())
                .flatMap(member -> member.contact().stream())
                .collect(Collectors.toSet());
    }

    private void ask(
            Collection<String> asked, Function<String, Duration> timeouts, Map<String, Optional<Answer>> answers) {
        Map<String, CompletableFuture<Optional<Answer>>> underWay = new TreeMap<>();
        for (String contact : asked) {
            if (!answers.containsKey(contact)) {
                underWay.put(
                        contact,
                        nodes.apply(contact, timeouts.apply(contact))
                                .handle((status, failure) ->
                                        Optional.ofNullable(status).map(given -> new Answer(given, System.nanoTime())))
                                .toCompletableFuture());
            }
        }
        underWay.forEach((contact, answer) -> answers.put(contact, answer.join()));
    }

    private static ClusterView view(Map<String, Optional<Answer>> answers) {
        SortedMap<String, NodeStatus> given = new TreeMap<>();
        SortedSet<String> absent = new TreeSet<>();
        answers.forEach((contact, answer) ->
                answer.ifPresentOrElse(present -> given.put(contact, present.status()), () -> absent.add(contact)));
        return new ClusterView(given, absent, new TreeSet<>());
    }
}
