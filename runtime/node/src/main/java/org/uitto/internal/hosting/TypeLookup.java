package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.Deadline;
import org.uitto.internal.admin.TypePlaces;
import org.uitto.internal.census.NodeCensus;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/** Asks the nodes which entity types are in shared logs, and why new ones are not yet. It answers the same for this node. Thread-safe. */
public final class TypeLookup {
    /** Most requests to an ordinary group are answered earlier, and so cause no lookup. */
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final NodeEnvironment environment;
    private final AdminClient admin;
    private final Aliases aliases;
    private final Function<GroupId, Collection<String>> contacts;
    private final Map<GroupId, String> waitingHere = new ConcurrentSkipListMap<>();
    private final Set<GroupId> logsWithData = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<GroupId>> groupsByNode = new ConcurrentHashMap<>();
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile Map<GroupId, String> waitingElsewhere = Map.of();

    TypeLookup(
            NodeEnvironment environment,
            AdminClient admin,
            Aliases aliases,
            Function<GroupId, Collection<String>> contacts) {
        this.environment = environment;
        this.admin = admin;
        this.aliases = aliases;
        this.contacts = contacts;
        aliases.subscribe((part, _) -> waitingHere.remove(part));
    }

    /** Returns the behavior of the actor {@link TypePlaces#ACTOR}. */
    Behavior<TypePlaces.Get> behavior() {
        return Behaviors.receiveMessage(request -> {
            request.replyTo().tell(new TypePlaces(aliases.all(), waitingHere()));
            return Behaviors.same();
        });
    }

    /** Records why a type of this node is not added to its log yet; empty if it no longer waits. */
    public void setWaiting(GroupId type, Optional<String> reason) {
        reason.ifPresentOrElse(text -> waitingHere.put(type, text), () -> waitingHere.remove(type));
    }

    /** Returns why each new type of this node is not added to its log yet. */
    public SortedMap<GroupId, String> waitingHere() {
        return new TreeMap<>(waitingHere);
    }

    /** Returns why a type is not added to its log yet, according to this node or the last {@link #refresh}. */
    Optional<String> whyWaiting(GroupId type) {
        return Optional.ofNullable(waitingHere.getOrDefault(type, waitingElsewhere.get(type)));
    }

    /** Returns that no node has a type, if all of them have reported that in the last {@link #refresh}. */
    public Optional<String> whyUnknown(String group) {
        GroupId type = new GroupId(group);
        List<String> asked = List.copyOf(contacts.apply(type));
        boolean isUnknown = mayBePart(type)
                && whyWaiting(type).isEmpty()
                && aliases.logOf(type).isEmpty()
                && asked.stream().map(groupsByNode::get).allMatch(groups -> groups != null && !groups.contains(type));
        return isUnknown
                ? Optional.of("No node has initialized the entity type "
                        + type.value().substring(SliceOwners.firstGroupOf("").length())
                        + ". Check its name, and call ClusterSharding.init for it on the nodes " + asked
                        + ". \"uitto status\" lists their types")
                : Optional.empty();
    }

    /** Starts to ask the nodes about a group that does not reply, unless a request was sent recently. */
    void refresh(GroupId group) {
        if (mayBePart(group) && isRefreshing.compareAndSet(false, true)) {
            StageResults.successful(contacts.apply(group), this::reasonsAt).thenAccept(replies -> {
                waitingElsewhere = waitingIn(replies.values());
                after(INTERVAL, () -> isRefreshing.set(false));
            });
        }
    }

    /** A node that is starting is asked only if it runs a log. */
    private CompletionStage<TypePlaces> reasonsAt(String contact) {
        return admin.directory(contact, INTERVAL)
                .thenCompose(node -> (node.version().orElse(NodeCensus.NO_VERSION) != NodeCensus.NO_VERSION
                                        || node.groups().stream().anyMatch(PlacementCensus::isLog)
                                ? ask(contact, INTERVAL)
                                : completedFuture(TypePlaces.NONE))
                        .thenApply(places -> {
                            groupsByNode.put(contact, Set.copyOf(node.groups()));
                            return places;
                        }))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        groupsByNode.remove(contact);
                    }
                });
    }

    /** Returns why new types wait on the nodes at these addresses. */
    public CompletionStage<SortedMap<GroupId, String>> waitingAt(Collection<String> nodes, Duration timeout) {
        return StageResults.successful(nodes, contact -> ask(contact, timeout))
                .thenApply(replies -> waitingIn(replies.values()));
    }

    private SortedMap<GroupId, String> waitingIn(Collection<TypePlaces> replies) {
        TreeMap<GroupId, String> waiting = new TreeMap<>();
        replies.forEach(reply -> reply.waiting().forEach(waiting::putIfAbsent));
        waiting.keySet().removeIf(type -> aliases.logOf(type).isPresent());
        return waiting;
    }

    /** Asks the node at {@code contact}, unless it is starting, and adds its parts to the aliases. */
    public CompletionStage<TypePlaces> placesAt(String contact, Duration timeout) {
        return admin.version(contact, timeout)
                .thenCompose(version -> version.orElse(NodeCensus.NO_VERSION) == NodeCensus.NO_VERSION
                        ? completedFuture(TypePlaces.NONE)
                        : ask(contact, timeout));
    }

    private CompletionStage<TypePlaces> ask(String contact, Duration timeout) {
        return admin.query(admin.pathOf(TypePlaces.ACTOR, contact), TypePlaces.class, TypePlaces.Get::new, timeout)
                .thenApply(places -> {
                    places.logs().forEach(aliases::add);
                    return places;
                });
    }

    /** Lists the logs of a node, except those that wait for their bootstrap, as a new one does throughout a rolling update. */
    public CompletionStage<List<GroupId>> bootstrappedLogsAt(String contact, Duration timeout) {
        Deadline deadline = Deadline.in(environment.system(), timeout);
        return admin.groups(contact, timeout)
                .thenCompose(groups -> StageResults.all(groups.stream()
                        .filter(PlacementCensus::isLog)
                        .map(log -> mayHaveData(log, contact, deadline)
                                .thenApply(may -> may ? List.of(log) : List.<GroupId>of()))
                        .toList()))
                .thenApply(logs -> logs.stream().flatMap(List::stream).toList());
    }

    /** Asks until the replica has read its journal. */
    private CompletionStage<Boolean> mayHaveData(GroupId log, String contact, Deadline deadline) {
        if (logsWithData.contains(log) || deadline.isExpired()) {
            return completedFuture(true);
        }
        return admin.status(log, contact, false, INTERVAL)
                .handle((status, _) -> Optional.ofNullable(status)
                        .map(ReplicaStatus::group)
                        .filter(group -> group.role() != GroupStatus.Role.RECOVERING))
                .thenCompose(found -> {
                    if (found.isEmpty()) {
                        CompletableFuture<Boolean> delay = new CompletableFuture<>();
                        after(FIRST_DELAY, () -> delay.complete(true));
                        return delay.thenCompose(_ -> mayHaveData(log, contact, deadline));
                    } else if (found.get().log().last().index() > 0) {
                        logsWithData.add(log);
                        return completedFuture(true);
                    }
                    return completedFuture(found.get().role() != GroupStatus.Role.NEWCOMER);
                });
    }

    static boolean mayBePart(GroupId group) {
        return group.value().startsWith(SliceOwners.firstGroupOf(""));
    }

    /**
     * Runs an operation on the Raft group that has the data of {@code name}: its log, or else itself. No node answers an
     * operation on a part, so it is started at once, and again for the log if the name turns out to be a part.
     */
    public <T> CompletionStage<T> onGroupOf(GroupId name, Function<GroupId, CompletionStage<T>> operation) {
        GroupId known = aliases.resolve(name);
        CompletionStage<T> direct = operation.apply(known);
        if (!mayBePart(known)) {
            return direct;
        }
        CompletableFuture<GroupId> log = new CompletableFuture<>();
        Cancellable first = after(FIRST_DELAY, () -> search(name, log));
        direct.whenComplete((_, _) -> {
            first.cancel();
            log.complete(aliases.resolve(name));
        });
        return log.thenCompose(group -> group.equals(name) ? direct : operation.apply(group));
    }

    private void search(GroupId name, CompletableFuture<GroupId> log) {
        aliases.logOf(name).ifPresent(log::complete);
        if (!log.isDone()) {
            for (String contact : contacts.apply(name)) {
                placesAt(contact, INTERVAL).thenRun(() -> aliases.logOf(name).ifPresent(log::complete));
            }
            after(INTERVAL, () -> search(name, log));
        }
    }

    private Cancellable after(Duration delay, Runnable task) {
        return environment
                .system()
                .scheduler()
                .scheduleOnce(delay, task, environment.system().executionContext());
    }
}
