package org.uitto.entity.internal.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingMessageExtractor;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.TransactionScope;
import org.uitto.replicated.internal.protocol.ProxyInput.LocalToken;
import org.uitto.replicated.internal.proxy.CommandRouter;
import org.uitto.text.internal.Durations;

/**
 * Routes requests from this system to the groups of an entity type. It reads the layout from the first group on first
 * use, and again when a group refuses a request because of a split. Thread-safe.
 */
public final class EntityTypeRouter {
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

    /** The delay before a query or a refused request is retried. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** The interval at which a layout with splits is checked, because a restore can undo them without any refusal. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /** Buffers the commands of this system until a condition holds. */
    public interface Gate {
        ActorRef<Object> ref();

        /** Starts to check the condition, unless it holds or is being checked. */
        void check();
    }

    private final EntityNode node;
    private final EntityTypeKey<?> key;
    private final Function<Object, @Nullable String> routingIds;
    private final LayoutReader reader;
    private final CommandRouter router;

    /** The first query while it is in progress; null before it, and after it has failed. */
    private @Nullable CompletableFuture<GroupLayout> firstQuery;

    private volatile @Nullable GroupLayout layout;

    /** The {@link LocalToken#directCount} of each group before a count that has succeeded. */
    private volatile List<Long> coveredDirectCounts = List.of();

    private volatile @Nullable Gate gate;
    private volatile boolean hasNinthVersion;
    private boolean isChecking;
    private CompletableFuture<GroupLayout> endOfCopy = completedFuture(GroupLayout.of(0));
    private @Nullable ActorRef<Object> extractingHost;

    /**
     * Creates the router; the layout is queried on first use.
     *
     * @param routingIds returns the entity whose group must get a command; null if its sender chooses the group
     * @throws org.uitto.InvalidSettings if neither members nor contact points are configured
     */
    public EntityTypeRouter(EntityNode node, EntityTypeKey<?> key, Function<Object, @Nullable String> routingIds) {
        this.routingIds = routingIds;
        this.node = node;
        this.key = key;
        this.reader = new LayoutReader(node, key);
        TransactionScope outer = TransactionScope.OUTSIDE.enter(); // A procedure may be the first to use the type.
        try {
            node.ref(key.group());
        } finally {
            outer.enter();
        }
        this.router = new CommandRouter(node.system(), key.group(), node::nanoTime, this::startQuery, this::refresh);
    }

    public EntityNode node() {
        return node;
    }

    public LayoutReader reader() {
        return reader;
    }

    /** Returns whether all groups are known to have protocol version 9. */
    public boolean hasNinthVersion() {
        return hasNinthVersion;
    }

    public void onNinthVersion() {
        hasNinthVersion = true;
    }

    /** Returns a reference that accepts commands for all entities of the type. */
    public <Command> ActorRef<EntityCommand<Command>> host() {
        Gate first = gate;
        return (first == null ? router.ref() : first.ref()).narrow();
    }

    /** Creates a gate from the destination of its commands, unless there is one. */
    public synchronized void useGate(Function<ActorRef<Object>, Gate> factory) {
        if (gate == null) {
            gate = factory.apply(router.ref());
        }
    }

    public Optional<Gate> gate() {
        return Optional.ofNullable(gate);
    }

    /** Returns a reference that accepts the messages of an extractor. As in Pekko, that of the first call stays in use. */
    public synchronized <E> ActorRef<E> host(ShardingMessageExtractor<E, ?> extractor) {
        if (extractingHost == null) {
            extractingHost = CommandRouter.functionRef(
                    node.system(),
                    "uitto-extractor-" + key.group(),
                    new ExtractingRouter<>(node.system(), extractor, host().unsafeUpcast()));
        }
        return extractingHost.narrow();
    }

    /** Starts the query. Its result goes to the router. */
    private void startQuery() {
        var _ = layout();
    }

    /** Returns the latest known layout, without a query; null if there is none yet. */
    public @Nullable GroupLayout knownLayout() {
        return layout;
    }

    /** Returns the latest known layout. */
    public synchronized CompletableFuture<GroupLayout> layout() {
        CompletableFuture<GroupLayout> query = firstQuery;
        if (layout != null) {
            return completedFuture(layout);
        } else if (query == null) {
            CompletableFuture<GroupLayout> started = new CompletableFuture<>();
            query = started;
            firstQuery = started;
            reader.readOrSet().whenComplete((read, failure) -> {
                if (failure == null) {
                    started.complete(open(read));
                } else {
                    failed(started, failure);
                }
            });
        }
        return query;
    }

    private synchronized GroupLayout open(GroupLayout first) {
        node.learnParts(key, first);
        layout = first; // First, because a token must cover every group that a command has gone to.
        router.open(proxies(first), this::sliceOf);
        adopt(first);
        return first;
    }

    private void adopt(GroupLayout next) {
        GroupLayout previous = Objects.requireNonNull(layout);
        previous.undoneIn(next)
                .forEach(split -> CommandRouter.onUndone(node.ref(GroupLayout.nameOf(key, split.number()))));
        node.learnParts(key, next);
        layout = next;
        router.reroute(proxies(next));
        next.pending()
                .filter(split -> split.isEffective() && next.ownerNumberBound() > previous.ownerNumberBound())
                .ifPresent(this::connect);
        if (!next.splits().isEmpty() && !isChecking) {
            isChecking = true;
            node.schedule(Duration.ZERO, this::followFirstGroup);
            node.schedule(CHECK_INTERVAL, this::check);
        }
    }

    /** Makes the first group's proxy follow a history. Until then, a check may get the layout of another cluster's type of this name. */
    private void followFirstGroup() {
        refresh().whenComplete((_, failure) -> {
            if (failure != null) {
                node.schedule(CHECK_INTERVAL, this::followFirstGroup);
            }
        });
    }

    /** Makes the new group's proxy find the leader and open its session while the parent's proxy drains, which shortens the pause. */
    private void connect(Split split) {
        var _ = node.<Integer>ask(
                GroupLayout.nameOf(key, split.number()),
                replyTo -> new SplitCommand.CountSlices<>(split.endSlice(), replyTo),
                CHECK_INTERVAL);
    }

    /** Returns the proxy for each slice. */
    private List<ActorRef<Object>> proxies(GroupLayout of) {
        List<ActorRef<Object>> bySlice = new ArrayList<>(EntityTypeKey.SLICES);
        of.ranges()
                .forEach(range -> bySlice.addAll(Collections.nCopies(
                        range.endSlice() - range.firstSlice(), node.directRef(range.groupOf(key)))));
        return bySlice;
    }

    /** Uses a committed layout if it is later than the known one. Ignored until the first query has succeeded. */
    public synchronized void offer(GroupLayout committed) {
        GroupLayout known = layout;
        if (known != null && committed.initialGroups() == known.initialGroups() && committed.isAfter(known)) {
            adopt(committed);
        }
    }

    /** Returns the current layout, as confirmed by the leader of the first group. */
    public CompletionStage<GroupLayout> refresh() {
        return layout().thenCompose(before -> reader.read(
                        Consistency.linearizable(), !before.splits().isEmpty())
                .thenApply(confirmed -> onConfirmed(before, confirmed)));
    }

    /** Like {@link #refresh}, but with a timeout and with failures like those of {@link #ask}. */
    public CompletionStage<GroupLayout> confirm(Duration timeout) {
        Request<GroupLayout> request = new Request<>(timeout, (confirmed, _) -> completedFuture(confirmed));
        request.attemptWith(refresh());
        return request.result;
    }

    /** Completes with the first layout in which no move is copying. All requests that wait share one poll. */
    private synchronized CompletionStage<GroupLayout> endOfCopy() {
        if (endOfCopy.isDone()) {
            endOfCopy = new CompletableFuture<>();
            pollCopy(endOfCopy);
        }
        return endOfCopy;
    }

    private void pollCopy(CompletableFuture<GroupLayout> end) {
        node.schedule(
                RETRY_DELAY,
                () -> refresh().whenComplete((current, failure) -> {
                    if (failure == null
                            && current.pending().filter(Split::isCopying).isEmpty()) {
                        end.complete(current);
                    } else {
                        pollCopy(end);
                    }
                }));
    }

    /** A confirmed layout can be earlier than one that was known before the query only after a restore. */
    private synchronized GroupLayout onConfirmed(GroupLayout before, GroupLayout confirmed) {
        if (before.equals(layout) && !confirmed.equals(before) && confirmed.initialGroups() > 0) {
            adopt(confirmed);
        } else {
            offer(confirmed);
        }
        return layout().join();
    }

    /** Returns the layout after asking the nearest replica for news, which needs no leader. */
    public CompletionStage<GroupLayout> refreshLocally() {
        return layout().thenCompose(before -> reader.read(
                        Consistency.local(), !before.splits().isEmpty())
                .thenCompose(read -> {
                    offer(read);
                    return read.equals(before) || read.isAfter(before) ? layout() : refresh();
                }));
    }

    private void check() {
        refreshLocally().whenComplete((_, _) -> node.schedule(CHECK_INTERVAL, this::check));
    }

    private void failed(CompletableFuture<GroupLayout> query, Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        ReplicationException reason = cause instanceof ReplicationException known
                ? known
                : new ReplicationException.NotLeader(
                        "Cannot determine the number of groups of entity type " + key.name() + ": " + cause);
        synchronized (this) {
            firstQuery = null; // First, so that new callers start a new query.
        }
        query.completeExceptionally(reason);
        if (node.isRefusedEverywhere()) {
            router.failAll(reason);
        } else if (router.fail(reason)) {
            node.schedule(RETRY_DELAY, this::startQuery);
        }
    }

    /** Returns whether a request was refused because of a split. */
    public static boolean isMoved(Throwable failure) {
        return StageFailures.causeOf(failure) instanceof ReplicationException.SlicesMoved;
    }

    /** Returns the slice of the entity that a command is for; -1 if it is for a whole group, or an erasure, whose sender must know the owner. */
    private int sliceOf(Object command) {
        String id = routingIds.apply(command);
        return id != null ? key.sliceOf(id) : -1;
    }

    /** Runs a read-only command on a replica of the entity's group. */
    public <T> CompletionStage<T> read(
            String entityId,
            Consistency consistency,
            Function<ActorRef<T>, EntityCommand<?>> command,
            Duration timeout) {
        return ask(timeout, (known, remaining) -> {
            int owner = known.ownerOf(key.sliceOf(entityId));
            return node.read(
                    GroupLayout.nameOf(key, owner), consistencyIn(known, owner, consistency), command, remaining);
        });
    }

    /** Returns the level of a read in one group. */
    public static Consistency consistencyIn(GroupLayout known, int owner, Consistency level) {
        if (!(level instanceof Consistency.After after)) {
            return level;
        }
        ReadToken token = after.token();
        int covered = 1 + token.others().size();
        if (covered > known.ownerNumberBound()) {
            // The token's writer knew of a later split. If it has moved this entity, the read is refused and retried.
            return Consistency.linearizable();
        }
        // A group that the writer did not know of has inherited all its writes.
        return Consistency.after(
                owner >= covered && covered >= known.initialGroups() ? new ReadToken(0) : token.of(owner));
    }

    /**
     * Returns a token with an index for each group number. A reply that has bypassed its proxy may be from any group, also from one that a
     * split has created since. A count then makes each proxy learn the index of its leader.
     */
    public CompletionStage<ReadToken> token(Duration timeout) {
        List<Long> covered = coveredDirectCounts;
        return ask(
                timeout,
                (known, remaining) -> localTokens(known, remaining)
                        .thenCompose(tokens -> {
                            List<Long> counts =
                                    tokens.stream().map(LocalToken::directCount).toList();
                            if (counts.equals(covered) || counts.stream().allMatch(count -> count == 0)) {
                                return completedFuture(tokens);
                            }
                            return count(remaining).thenCompose(_ -> {
                                coveredDirectCounts = counts;
                                return layout().thenCompose(latest -> localTokens(latest, remaining));
                            });
                        })
                        .thenApply(tokens -> ReadToken.ofAll(
                                tokens.stream().map(LocalToken::token).toList())));
    }

    private CompletionStage<List<LocalToken>> localTokens(GroupLayout known, Duration timeout) {
        List<Integer> owners = known.everOwned(0, EntityTypeKey.SLICES - 1);
        return StageResults.all(IntStream.range(0, known.ownerNumberBound())
                .mapToObj(number -> owners.contains(number)
                        ? node.token(GroupLayout.nameOf(key, number), timeout)
                        : completedFuture(new LocalToken(new ReadToken(0), 0)))
                .toList());
    }

    /** Counts the entities in all groups. */
    public CompletionStage<Integer> count(Duration timeout) {
        return ask(
                timeout,
                (known, remaining) -> StageResults.all(known.ranges().stream()
                                .map(range -> count(range, remaining))
                                .toList())
                        .thenApply(counts -> counts.stream().reduce(0, Math::addExact)));
    }

    /** Counts the entities in the slices of one group. */
    public CompletionStage<Integer> count(SliceRange range, Duration timeout) {
        return node.query(
                range.groupOf(key),
                Consistency.linearizable(),
                replyTo -> range.isInitial()
                        ? new EntityCommand.Count<>(replyTo)
                        : new SplitCommand.CountSlices<>(range.endSlice(), replyTo),
                timeout);
    }

    /**
     * Runs a request once the layout is known, and again if it is refused because of a split. It must have had no effect then.
     *
     * @param request receives the layout and the remaining time
     * @return fails with the unwrapped cause, like an ask
     */
    public <T> CompletionStage<T> ask(Duration timeout, BiFunction<GroupLayout, Duration, CompletionStage<T>> request) {
        TransactionScope.requireNoProcedure("the entity type", key.name());
        Request<T> running = new Request<>(timeout, request);
        GroupLayout known = layout;
        if (known != null) {
            running.attempt(known);
        } else {
            // A query that started before this request is retried once.
            boolean isShared = hasFirstQuery();
            running.attemptWith(isShared ? layout().exceptionallyCompose(_ -> layout()) : layout());
        }
        return running.result;
    }

    /** Like {@link #ask}, for the group that has all entities. As long as that is the first one, this needs no layout. */
    public <T> CompletionStage<T> askOnlyGroup(
            Duration timeout, BiFunction<String, Duration, CompletionStage<T>> request) {
        TransactionScope.requireNoProcedure("the entity type", key.name());
        long startNanos = node.nanoTime();
        GroupLayout known = layout;
        return request.apply(GroupLayout.nameOf(key, known == null ? 0 : known.ownerOf(0)), timeout)
                .exceptionallyCompose(failure -> isMoved(failure)
                        ? ask(
                                timeout.minusNanos(node.nanoTime() - startNanos),
                                (current, remaining) ->
                                        request.apply(GroupLayout.nameOf(key, current.ownerOf(0)), remaining))
                        : CompletableFuture.failedFuture(StageFailures.causeOf(failure)));
    }

    private synchronized boolean hasFirstQuery() {
        return firstQuery != null;
    }

    private final class Request<T> {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final long startNanos = node.nanoTime();
        private volatile boolean isPaused;
        private final Duration timeout;
        private final BiFunction<GroupLayout, Duration, CompletionStage<T>> request;

        Request(Duration timeout, BiFunction<GroupLayout, Duration, CompletionStage<T>> request) {
            this.timeout = timeout;
            this.request = request;
        }

        private Duration remaining() {
            Duration remaining = timeout.minusNanos(node.nanoTime() - startNanos);
            return remaining.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : remaining;
        }

        void attemptWith(CompletionStage<GroupLayout> query) {
            CompletableFuture<GroupLayout> inTime = query.toCompletableFuture().copy();
            node.schedule(remaining(), () -> {
                if (!inTime.isDone()) {
                    inTime.completeExceptionally(timedOut());
                }
            });
            var _ = inTime.whenComplete((known, failure) -> {
                if (failure == null) {
                    attempt(known);
                } else {
                    result.completeExceptionally(StageFailures.causeOf(failure));
                }
            });
        }

        private Exception timedOut() {
            return isPaused
                    ? new ReplicationException.NotLeader("The request had no effect, because entity type " + key.name()
                            + " is being moved, which was not complete after " + Durations.format(timeout))
                    : new TimeoutException("Timed out after " + Durations.format(timeout)
                            + " while determining the number of groups of entity type " + key.name()
                            + node.whyUnknown(key).map(reason -> ". " + reason).orElse(""));
        }

        void attempt(GroupLayout known) {
            var _ = completedFuture(known)
                    .thenCompose(used -> request.apply(used, remaining()))
                    .whenComplete((reply, failure) -> {
                        if (failure == null) {
                            result.complete(reply);
                        } else if (isMoved(failure)) {
                            attemptWith(afterCopy().thenApply(next -> requireOther(known, next, failure)));
                        } else {
                            result.completeExceptionally(StageFailures.causeOf(failure));
                        }
                    });
        }

        /** Returns the current layout, once no move is copying the entities. */
        private CompletionStage<GroupLayout> afterCopy() {
            return refresh().thenCompose(current -> {
                isPaused = current.pending().filter(Split::isCopying).isPresent();
                return isPaused ? endOfCopy() : completedFuture(current);
            });
        }

        /** The layout records a split before its cut, so a refusal with the current layout is final. */
        private GroupLayout requireOther(GroupLayout used, GroupLayout current, Throwable refusal) {
            if (current.equals(used)) {
                throw new CompletionException(StageFailures.causeOf(refusal));
            }
            return current;
        }
    }
}
