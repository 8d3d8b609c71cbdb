package org.uitto;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.Patterns;
import org.uitto.access.Connections;
import org.uitto.concurrent.internal.Stages;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.node.GroupDirectory.ListGroups;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.ReplicaInput;
import org.uitto.replicated.internal.ReplicaInput.GetReplicaStatus;
import org.uitto.tls.internal.OperatorLogins;

/**
 * Asks replicas, wherever they are, and nodes which they have. Others are asked by path, which also reaches a node that was stopped and started
 * again: see {@link RemoteReplicas#selection}.
 */
final class AdminClient {
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final OperatorLogins logins;

    AdminClient(ActorSystem<?> system, UittoSettings settings) {
        this.system = system;
        this.settings = settings;
        this.logins = new OperatorLogins(
                system, Connections.of(system.settings().config()).encrypted());
    }

    OperatorLogins logins() {
        return logins;
    }

    /** Sends a request that is reserved for operators to the actor at {@code path}; see {@link OperatorLogins#ask}. */
    <Answer> CompletionStage<Answer> askAsOperator(
            String path, Class<Answer> answer, Function<ActorRef<Answer>, ?> request, Duration timeout) {
        return logins.ask(
                        path,
                        timeout,
                        (to, wrap) -> Stages.of(
                                system,
                                Patterns.askWithReplyTo(
                                        to, asker -> wrap.apply(request.apply(Adapter.toTyped(asker))), timeout)))
                .thenApply(answer::cast);
    }

    /** Returns the path of the replica of {@code group} at {@code contact}. */
    String replicaPath(GroupId group, String contact) {
        return settings.members().replicaPath(group, ReplicaAddress.at(parsed(contact)));
    }

    /**
     * Asks the replica of {@code group} at {@code contact}.
     *
     * @param question makes it, given whom it is to have answered
     * @throws IllegalArgumentException if {@code contact} is not of the form {@code host:port}
     */
    <Answer> CompletionStage<Answer> ask(
            GroupId group,
            String contact,
            Class<Answer> answer,
            Function<ActorRef<Answer>, ReplicaInput> question,
            Duration timeout) {
        ActorSelection replica = Adapter.toClassic(system).actorSelection(replicaPath(group, contact));
        return Stages.of(
                        system,
                        Patterns.askWithReplyTo(replica, asker -> question.apply(Adapter.toTyped(asker)), timeout))
                .thenApply(answer::cast);
    }

    /** How the replica of {@code group} at {@code contact} stands. */
    CompletionStage<ReplicaStatus> status(GroupId group, String contact, boolean withDigest, Duration timeout) {
        return ask(group, contact, ReplicaStatus.class, asker -> new GetReplicaStatus(asker, withDigest), timeout);
    }

    /** The contact that {@code contact} names, which must be of the form {@code host:port}. */
    static Contact parsed(String contact) {
        return Contact.parse(contact)
                .orElseThrow(() -> new IllegalArgumentException(
                        "\"" + contact + "\" is no address. " + AddressParser.advice(contact)));
    }

    /** The groups of the node at {@code contact}, in the order of their names. */
    CompletionStage<List<GroupId>> groups(String contact, Duration timeout) {
        ActorSelection directory =
                Adapter.toClassic(system).actorSelection(settings.members().groupsPath(parsed(contact)));
        return groups(directory, Optional.empty(), new ArrayList<>(), timeout);
    }

    private CompletionStage<List<GroupId>> groups(
            ActorSelection directory, Optional<GroupId> after, List<GroupId> gathered, Duration timeout) {
        return Stages.of(
                        system,
                        Patterns.askWithReplyTo(
                                directory, answer -> new ListGroups(after, Adapter.toTyped(answer)), timeout))
                .thenApply(Groups.class::cast)
                .thenCompose(found -> {
                    gathered.addAll(found.groups());
                    return found.more()
                            ? groups(directory, Optional.of(gathered.get(gathered.size() - 1)), gathered, timeout)
                            : CompletableFuture.completedFuture(List.copyOf(gathered));
                });
    }

    /** All replicas of the node at {@code contact}. */
    CompletionStage<NodeStatus> node(String contact, Duration timeout) {
        return groups(contact, timeout)
                .thenCompose(groups -> gathered(groups, group -> status(group, contact, false, timeout)));
    }

    /** These replicas of this node. */
    CompletionStage<NodeStatus> local(Map<GroupId, ActorRef<ReplicaInput>> replicas, Duration timeout) {
        Map<GroupId, ActorRef<ReplicaInput>> present =
                new LinkedHashMap<>(replicas); // A TreeMap fails if groups go meanwhile.
        return gathered(
                present.keySet(),
                group -> Stages.of(
                        system,
                        AskPattern.ask(
                                present.get(group),
                                answer -> new GetReplicaStatus(answer, false),
                                timeout,
                                system.scheduler())));
    }

    private static CompletionStage<NodeStatus> gathered(
            Collection<GroupId> groups, Function<GroupId, CompletionStage<ReplicaStatus>> question) {
        List<CompletableFuture<Optional<ReplicaStatus>>> answers = new ArrayList<>();
        for (GroupId group : groups) {
            answers.add(question.apply(group)
                    .handle((status, failure) -> Optional.ofNullable(status))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    List<ReplicaStatus> answered = new ArrayList<>();
                    List<GroupId> silent = new ArrayList<>();
                    int at = 0;
                    for (GroupId group : groups) {
                        answers.get(at++).join().ifPresentOrElse(answered::add, () -> silent.add(group));
                    }
                    return new NodeStatus(answered, silent);
                });
    }
}
