package org.uitto.entity.internal.routing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.internal.types.HostedType;
import org.uitto.internal.types.SharedLogSearch;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.protocol.ProxyInput.GetLocalToken;
import org.uitto.replicated.internal.protocol.ProxyInput.LocalToken;

/** The access of entity types to the replicated actors of one node or client.  Thread-safe. */
public final class EntityNode {
    private final ActorSystem<?> system;
    private final Supplier<Raft> raft;

    public EntityNode(ActorSystem<?> system) {
        this(system, () -> Raft.get(system));
    }

    public EntityNode(Raft raft) {
        this(raft.environment().system(), () -> raft);
    }

    private EntityNode(ActorSystem<?> system, Supplier<Raft> raft) {
        this.raft = raft;
        this.system = system;
    }

    public ActorSystem<?> system() {
        return system;
    }

    /** Returns the id of this node, which must host replicas. */
    public String name() {
        return raft.get().node().map(Object::toString).orElseThrow();
    }

    public Operations operations() {
        return raft.get().operations();
    }

    /** Returns that no node has initialized a type, if a request for it has been waiting and has found that. */
    public Optional<String> whyUnknown(EntityTypeKey<?> key) {
        return operations().types().whyUnknown(key.group());
    }

    public long nanoTime() {
        return raft.get().environment().nanoTime();
    }

    public void schedule(Duration delay, Runnable task) {
        system.scheduler().scheduleOnce(delay, task, system.executionContext());
    }

    /** Returns the proxy of a group. */
    public ActorRef<Object> ref(String group) {
        return raft.get().ref(Object.class, group);
    }

    public <T> CompletionStage<T> ask(String group, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.<Object, T>ask(ref(group), command::apply, timeout, system.scheduler()));
    }

    /** Completes on the thread that delivers the reply. */
    public <T> CompletionStage<T> read(
            String group, Consistency consistency, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.direct(
                raft.get().<EntityCommand<?>, T>read(group, consistency, command, timeout));
    }

    /** Sends a read to a shared log itself, and not to one of its parts. */
    public <T> CompletionStage<T> readLog(
            String log, Consistency consistency, Function<ActorRef<T>, Object> request, Duration timeout) {
        return CompletionStageConverter.direct(raft.get().<Object, T>read(log, consistency, request, timeout));
    }

    /** Like {@link #read}, but completes on the callback dispatcher. */
    public <T> CompletionStage<T> query(
            String group, Consistency consistency, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.of(system, read(group, consistency, command, timeout));
    }

    CompletionStage<LocalToken> token(String group, Duration timeout) {
        return CompletionStageConverter.of(
                system,
                AskPattern.<Object, LocalToken>ask(ref(group), GetLocalToken::new, timeout, system.scheduler()));
    }

    /** Returns whether this is a client whose contact points all belong to another cluster. */
    boolean isRefusedEverywhere() {
        return raft.get().proxies().isRefusedEverywhere();
    }

    public EventPageSource eventPages(String group) {
        return raft.get().eventPages(group);
    }

    /** Like {@link #ref}, but faster for a part of a shared log. A sender's commands stay in order only within one of the two. */
    public ActorRef<Object> directRef(String group) {
        return raft.get().proxies().direct(group);
    }

    /** Returns the group of the shared log that has {@code group} as a part. It is known once that part has replied to this process. */
    public Optional<String> logOf(String group) {
        return raft.get().proxies().aliases().logOf(group);
    }

    /** Asks the nodes for the groups of their shared logs. */
    public CompletionStage<List<String>> sharedLogs(Duration timeout) {
        return searchLogs(timeout, logs -> !logs.isEmpty());
    }

    /** Like {@link #sharedLogs}, but waits for all nodes unless one reports {@code wanted}. */
    public CompletionStage<List<String>> sharedLogsWith(String wanted, Duration timeout) {
        return searchLogs(timeout, logs -> logs.contains(wanted));
    }

    /** Like {@link #sharedLogs}, but leaves out those that wait for their bootstrap, unless all do. */
    public CompletionStage<List<String>> bootstrappedLogs(Duration timeout) {
        return SharedLogSearch.run(
                        operations().contacts(),
                        contact -> operations().types().bootstrappedLogsAt(contact, timeout),
                        logs -> !logs.isEmpty(),
                        this::schedule)
                .thenCompose(logs -> logs.isEmpty() ? sharedLogs(timeout) : CompletableFuture.completedFuture(logs));
    }

    private CompletionStage<List<String>> searchLogs(Duration timeout, Predicate<Set<String>> isSufficient) {
        return SharedLogSearch.run(
                operations().contacts(),
                contact -> operations().groups(contact, timeout),
                isSufficient,
                this::schedule);
    }

    /** Returns the Raft group that is known to have the data of {@code group}: its shared log, or else itself. */
    public final String raftGroupOf(String group) {
        return logOf(group).orElse(group);
    }

    /** Notes which groups of a type its moves have placed in shared logs. */
    public final void learnParts(EntityTypeKey<?> key, GroupLayout layout) {
        for (Split split : layout.splits()) {
            split.log()
                    .filter(_ -> split.isEffective())
                    .ifPresent(log -> raft.get().proxies().aliases().add(GroupLayout.nameOf(key, split.number()), log));
        }
    }

    /** Makes a shared log add a part that its leader runs, and returns whether it has the part. */
    public CompletionStage<Boolean> addPart(String log, String part) {
        return raft.get().placement().addPart(log, part);
    }

    /** See {@code TypePlacement.hostPart}. */
    public void hostPart(HostedType part, boolean isWanted) {
        raft.get().placement().hostPart(part, isWanted);
    }

    /** Runs an entity type on this node. */
    public void host(HostedType type) {
        raft.get().placement().host(type);
    }

    public void start(ReplicatedActor<?> actor) {
        raft.get().start(actor);
    }

    /** Spawns an actor that other processes can reach. */
    public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return raft.get().environment().spawn(behavior, name, Props.empty());
    }

    /** See {@code Remoting.export}. */
    public <T> ActorRef<T> export(ActorRef<T> actor) {
        return raft.get().environment().export(actor);
    }

    /** Leaves a group out of this node's status, readiness and metrics until {@code isInUse} completes. */
    public void hideUntil(String group, CompletionStage<?> isInUse) {
        raft.get().operations().hideUntil(group, isInUse);
    }

    public void stop(String group) {
        raft.get().stop(group);
    }

    /** Opens the stored layout of a type, passes it to {@code onRead} if there is one, and returns the means to store later ones. */
    public Consumer<GroupLayout> layoutStore(EntityTypeKey<?> key, Consumer<GroupLayout> onRead) {
        var store = raft.get()
                .environment()
                .spawn(
                        GroupCountStore.props(GroupCountStore.persistenceId(key, name()), onRead),
                        "uitto-groups-of-" + key.group());
        return Adapter.<GroupLayout>toTyped(store)::tell;
    }

    public SplitChecks checks() {
        return raft.get().operations().splitChecks();
    }
}
