package org.uitto;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.replicated.ReplicaStatus;

/**
 * Finds out, before the members of a group change, whether other nodes are where the new ones are said to be. Of a node that does not
 * answer nothing is known: it may be yet to start.
 */
final class NewMemberCheck {
    private final AdminClient inquiry;
    private final GroupId group;
    private final Duration patience;

    /** Runs DNS look-ups, which block. */
    private final Executor resolver;

    NewMemberCheck(AdminClient inquiry, GroupId group, Duration patience, Executor resolver) {
        this.inquiry = inquiry;
        this.group = group;
        this.patience = patience;
        this.resolver = resolver;
    }

    /** Why {@code change} of {@code present} can't be meant, in words for the operator; empty if nothing speaks against it. */
    CompletionStage<Optional<String>> objectionTo(MembershipChange change, Configuration present) {
        Map<NodeId, Member> named = new TreeMap<>(change.voters());
        named.putAll(change.learners());
        Map<NodeId, Member> others = change.membersAfter(present);
        Map<NodeId, CompletableFuture<Optional<String>>> objections = new LinkedHashMap<>();
        named.forEach((node, member) -> member.contact()
                .ifPresent(contact ->
                        objections.put(node, objectionTo(node, contact, others).toCompletableFuture())));
        return CompletableFuture.allOf(objections.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> objections.values().stream()
                        .flatMap(objection -> objection.join().stream())
                        .findFirst());
    }

    private CompletionStage<Optional<String>> objectionTo(NodeId node, String contact, Map<NodeId, Member> others) {
        return nodeAt(contact)
                .thenCombine(
                        namesake(node, contact, others),
                        (there, namesake) -> there.filter(found -> !found.equals(node))
                                .map(found -> "The node at " + contact + " is " + found + ", not " + node
                                        + ". Give the address of " + node + ", or name " + found + " if that is meant.")
                                .or(() -> namesake.map(other -> contact + " is the address of " + other + ", so " + node
                                        + " can't be there. Give the address of " + node + ".")));
    }

    /** Who answers at {@code contact}, for this group or for any other. */
    private CompletionStage<Optional<NodeId>> nodeAt(String contact) {
        CompletableFuture<Optional<NodeId>> here = node(inquiry.status(group, contact, false, patience));
        CompletableFuture<Optional<NodeId>> elsewhere = node(inquiry.groups(contact, patience)
                .thenCompose(groups -> groups.isEmpty()
                        ? CompletableFuture.<ReplicaStatus>failedFuture(new IllegalStateException("no groups"))
                        : inquiry.status(groups.get(0), contact, false, patience)));
        return here.thenCompose(found -> found.isPresent() ? here : elsewhere);
    }

    private static CompletableFuture<Optional<NodeId>> node(CompletionStage<ReplicaStatus> status) {
        return status.handle((answer, failure) ->
                        Optional.ofNullable(answer).map(known -> known.group().node()))
                .toCompletableFuture();
    }

    /** The other member whose address has another name and is the same all the same. */
    private CompletionStage<Optional<NodeId>> namesake(NodeId node, String contact, Map<NodeId, Member> others) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Set<String> places = places(contact);
                    return others.entrySet().stream()
                            .filter(other -> !other.getKey().equals(node))
                            .filter(other -> other.getValue().contact().stream()
                                    .flatMap(known -> places(known).stream())
                                    .anyMatch(places::contains))
                            .map(Map.Entry::getKey)
                            .findFirst();
                },
                resolver);
    }

    private static Set<String> places(String contact) {
        return Contact.parse(contact).stream()
                .flatMap(parsed -> addresses(parsed.host()).map(address -> address + ":" + parsed.port()))
                .collect(Collectors.toSet());
    }

    private static Stream<String> addresses(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host)).map(InetAddress::getHostAddress);
        } catch (UnknownHostException e) {
            return Stream.empty(); // This system need not know the names that the nodes have for each other.
        }
    }
}
