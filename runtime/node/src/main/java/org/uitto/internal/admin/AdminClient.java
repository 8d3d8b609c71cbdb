package org.uitto.internal.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import org.uitto.access.Connections;
import org.uitto.backup.internal.RepeatedAsk;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.NodeRequests;
import org.uitto.internal.settings.AddressParser;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.node.GroupDirectory.ListGroups;
import org.uitto.node.ReplicaAddress;
import org.uitto.node.internal.Remoting;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.TaggedStatus;
import org.uitto.tls.internal.operator.OperatorLogins;

/**
 * Sends status and admin requests to local and remote replicas and nodes. Remote actors are addressed by path, which
 * also reaches a node that has restarted; see {@code RemoteReplicas.selection}.
 */
public final class AdminClient implements NodeRequests {
    /** A query with no longer a timeout is sent only once. */
    public static final Duration MIN_RESEND_INTERVAL = Duration.ofSeconds(3);

    /** Limits the requests that queue up for a node that is down. */
    private static final int MAX_RESENDS = 30;

    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final Remoting remoting;
    private final OperatorLogins logins;
    private final OperatorLogins backupLogins;

    public AdminClient(ActorSystem<?> system, UittoSettings settings, Remoting remoting) {
        this.system = system;
        this.remoting = remoting;
        this.settings = settings;
        this.logins = new OperatorLogins(
                system, Connections.of(system.settings().config()).encrypted(), remoting::select);
        this.backupLogins = logins.forBackups();
    }

    Remoting remoting() {
        return remoting;
    }

    public CensusTaker census() {
        return new CensusTaker(system, this);
    }

    public OperatorLogins logins() {
        return logins;
    }

    /** See {@link OperatorLogins#forBackups}. */
    public OperatorLogins backupLogins() {
        return backupLogins;
    }

    /** Sends a request that is reserved for operators to the actor at {@code path}; see {@link OperatorLogins#ask}. */
    public <Reply> CompletionStage<Reply> askAsOperator(
            String path, Class<Reply> reply, Function<ActorRef<Reply>, ?> request, Duration timeout) {
        return ask(logins, path, reply, request, timeout);
    }

    /** Sends a request to the actor at {@code path} through {@code access}. */
    public <Reply> CompletionStage<Reply> ask(
            OperatorLogins access,
            String path,
            Class<Reply> reply,
            Function<ActorRef<Reply>, ?> request,
            Duration timeout) {
        return access.ask(
                        path,
                        timeout,
                        (to, wrap) ->
                                ask(to, Object.class, replyTo -> wrap.apply(request.apply(replyTo.narrow())), timeout))
                .thenApply(reply::cast);
    }

    /** Returns the path of the top-level actor {@code name} of the node at {@code contact}. */
    public String pathOf(String name, String contact) {
        return parseAddress(contact).address(settings.members().systemName()) + "/system/" + name;
    }

    /** Logs in at the node at {@code contact}; see {@link OperatorLogins#token}. */
    CompletionStage<Optional<String>> operatorToken(String contact, Duration timeout) {
        return logins.token(
                AddressFromURIString.parse(
                        parseAddress(contact).address(settings.members().systemName())),
                timeout);
    }

    /** Returns the path of the replica of {@code group} at {@code contact}. */
    public String replicaPath(GroupId group, String contact) {
        return settings.members().replicaPath(group, ReplicaAddress.at(parseAddress(contact)));
    }

    /**
     * Sends a request to the replica of {@code group} at {@code contact}.
     *
     * @param request creates the request from the reply-to reference
     * @throws IllegalArgumentException if {@code contact} is not of the form {@code host:port}
     */
    public <Reply> CompletionStage<Reply> ask(
            GroupId group,
            String contact,
            Class<Reply> reply,
            Function<ActorRef<Reply>, ReplicaInput> request,
            Duration timeout) {
        return ask(remoting.select(replicaPath(group, contact)), reply, request, timeout);
    }

    private <Reply> CompletionStage<Reply> ask(
            ActorSelection to, Class<Reply> reply, Function<ActorRef<Reply>, ?> request, Duration timeout) {
        return CompletionStageConverter.of(
                        system,
                        Patterns.askWithReplyTo(to, replyTo -> request.apply(Adapter.toTyped(replyTo)), timeout))
                .thenApply(reply::cast);
    }

    /**
     * Sends a cheap request that changes nothing to the actor at {@code path}, and repeats it until it gets a reply. Remoting drops
     * messages while it reconnects, and so does a node that has not started that actor yet.
     */
    public <Reply> CompletionStage<Reply> query(
            String path, Class<Reply> reply, Function<ActorRef<Reply>, ?> request, Duration timeout) {
        ActorSelection to = remoting.select(path);
        return repeated(timeout, () -> ask(to, reply, request, timeout));
    }

    private <Reply> CompletionStage<Reply> repeated(Duration timeout, Supplier<CompletionStage<Reply>> request) {
        Duration interval = Collections.max(List.of(MIN_RESEND_INTERVAL, timeout.dividedBy(MAX_RESENDS)));
        return timeout.compareTo(interval) <= 0 ? request.get() : RepeatedAsk.ask(system, interval, request);
    }

    @Override
    public CompletionStage<ReplicaStatus> status(GroupId group, String contact, boolean withDigest, Duration timeout) {
        CompletionStage<ReplicaStatus> plain = requestStatus(group, contact, false, timeout);
        return withDigest ? plain.thenCompose(_ -> requestStatus(group, contact, true, timeout)) : plain;
    }

    private CompletionStage<ReplicaStatus> requestStatus(
            GroupId group, String contact, boolean withDigest, Duration timeout) {
        return askStatus(
                        group,
                        contact,
                        TaggedStatus.class,
                        replyTo -> GetReplicaStatus.tagged(replyTo, withDigest),
                        withDigest,
                        timeout)
                .thenApply(TaggedStatus::status);
    }

    /** A request for a digest is sent once, because each one reads the whole state. It follows a reply to one without. */
    private <Reply> CompletionStage<Reply> askStatus(
            GroupId group,
            String contact,
            Class<Reply> reply,
            Function<ActorRef<Reply>, ReplicaInput> request,
            boolean withDigest,
            Duration timeout) {
        return withDigest
                ? ask(group, contact, reply, request, timeout)
                : query(replicaPath(group, contact), reply, request, timeout);
    }

    /** Parses an address of the form {@code host:port}. */
    public static Contact parseAddress(String contact) {
        return Contact.parse(contact)
                .orElseThrow(() -> new IllegalArgumentException(
                        "\"" + contact + "\" is not a valid address. " + AddressParser.hint(contact)));
    }

    @Override
    public CompletionStage<Groups> storedGroups(
            String contact, List<GroupId> named, boolean includesUnstarted, Duration timeout) {
        return query(
                pathOf(ListStoredGroups.ACTOR, contact),
                Groups.class,
                replyTo -> new ListStoredGroups(named, includesUnstarted, replyTo),
                timeout);
    }

    @Override
    public CompletionStage<String> clusterName(String contact, Duration timeout) {
        return query(pathOf(GetClusterName.ACTOR, contact), String.class, GetClusterName::new, timeout);
    }

    /** Lists the groups that the node at {@code contact} runs, sorted by name. It may have data of others. */
    public CompletionStage<List<GroupId>> groups(String contact, Duration timeout) {
        return directory(contact, timeout).thenApply(Groups::groups);
    }

    /** Returns the {@linkplain Groups#version() protocol version} of the node at {@code contact}, by a request that every release supports. */
    public CompletionStage<OptionalInt> version(String contact, Duration timeout) {
        Optional<GroupId> afterAll = Optional.of(new GroupId("z".repeat(100)));
        return query(
                        settings.members().groupsPath(parseAddress(contact)),
                        Groups.class,
                        replyTo -> new ListGroups(afterAll, replyTo),
                        timeout)
                .thenApply(Groups::version);
    }

    @Override
    public CompletionStage<Groups> directory(String contact, Duration timeout) {
        return groups(
                settings.members().groupsPath(parseAddress(contact)), Optional.empty(), new ArrayList<>(), timeout);
    }

    private CompletionStage<Groups> groups(
            String directory, Optional<GroupId> after, List<GroupId> collected, Duration timeout) {
        return query(directory, Groups.class, replyTo -> new ListGroups(after, replyTo), timeout)
                .thenCompose(found -> {
                    collected.addAll(found.groups());
                    return found.more()
                            ? groups(directory, Optional.of(collected.getLast()), collected, timeout)
                            : CompletableFuture.completedFuture(new Groups(collected, false, found.version()));
                });
    }

    /**
     * Requests the status of local replicas. A replica that stops loses its requests. Its successor then replies, or the result omits its group.
     *
     * @param running a live view of this node's replicas
     */
    public CompletionStage<NodeReplicas> local(
            Set<GroupId> groups, Map<GroupId, ActorRef<ReplicaInput>> running, Duration timeout) {
        List<GroupId> asked = List.copyOf(groups);
        return StageResults.successful(
                        asked, group -> repeated(timeout, () -> localStatus(running.get(group), timeout)))
                .thenApply(replies -> new NodeReplicas(
                        replies.values().stream().flatMap(Optional::stream).toList(),
                        asked.stream()
                                .filter(group -> !replies.containsKey(group) && running.containsKey(group))
                                .toList()));
    }

    private CompletionStage<Optional<ReplicaStatus>> localStatus(
            @Nullable ActorRef<ReplicaInput> replica, Duration timeout) {
        return replica == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletionStageConverter.of(
                                system,
                                AskPattern.<ReplicaInput, ReplicaStatus>ask(
                                        replica,
                                        reply -> new GetReplicaStatus(reply, false),
                                        timeout,
                                        system.scheduler()))
                        .thenApply(Optional::of);
    }
}
