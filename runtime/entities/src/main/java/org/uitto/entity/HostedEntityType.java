package org.uitto.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.ReplicatedActor;
import org.uitto.entity.internal.host.EntityEnvelopes;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.rebuild.EntityHistory;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.GroupCountStore;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.entity.internal.schedule.LogScheduler;
import org.uitto.entity.internal.schedule.ScheduledCall;
import org.uitto.entity.internal.split.AutoSplitter;
import org.uitto.entity.internal.split.GroupUsage;
import org.uitto.entity.internal.split.Handovers;
import org.uitto.entity.internal.split.MoveAdmission;
import org.uitto.entity.internal.split.SplitCoordinator;
import org.uitto.entity.internal.split.SplitHandler;
import org.uitto.entity.internal.transaction.KeyBehavior;
import org.uitto.failure.internal.Backoff;
import org.uitto.internal.admin.SplitChecks.Participation;
import org.uitto.internal.types.HostedType;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.release.ReleaseId;

/**
 * Runs this node's replicas of the groups of an entity type: the first immediately, the others once the layout names
 * them. Different settings therefore cannot make nodes host different groups. Members of the first group read the
 * layout from its log, and other nodes poll them. Each node also stores it on its own disk. Thread-safe.
 */
final class HostedEntityType<Command> {
    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofSeconds(5), 6);

    /** Bounds how long a split waits for a member that is not in the first group. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** A member of the first group polls only to notice its removal, so the types of a node take turns at this interval. */
    private static final Duration MEMBER_POLL_SPACING = Duration.ofMillis(250);

    /** Well below the time for which a split waits for the members of its new group. */
    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(10);

    /** The longest expected delay between a cut in the layout and in this node's replica of the parent. */
    private static final Duration HANDOVER_DELAY = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final EntityNode node;
    final Entity<Command, ?> entity;
    private final EntityTypeKey<Command> key;
    private final EntityTypeRouter router;
    private final int configuredCount;
    private final Optional<String> configuredLog;
    private final IntSupplier typeCount;
    private final Handovers handovers = new Handovers();
    private final SplitCoordinator coordinator;
    private final AutoSplitter autoSplitter;
    private final MoveAdmission admission;

    // The fields below are guarded by this object's lock.
    private final Set<Integer> running = new HashSet<>();

    /** The groups that wait for their slices, by number. They do not count for the health of this node yet. */
    private final Map<Integer, CompletableFuture<Boolean>> planned = new HashMap<>();

    private boolean followsLayout;
    private GroupLayout layout = GroupLayout.of(0);

    private long pollCount;
    private Consumer<GroupLayout> store = _ -> {};

    /** Backs off while the type is unused, because each query wakes its quiescent first group. */
    private volatile Duration backoff = BACKOFF.first();

    /**
     * Creates an instance without starting any replica.
     *
     * @param typeCount the number of types that this node hosts
     */
    HostedEntityType(Entity<Command, ?> entity, EntityTypeRouter router, IntSupplier typeCount) {
        this.typeCount = typeCount;
        this.node = router.node();
        this.system = node.system();
        this.entity = entity;
        this.key = entity.typeKey();
        this.router = router;
        this.configuredCount = entity.groups(system.settings().config());
        this.configuredLog = SharedLogSettings.logOf(system.settings().config(), key.name(), configuredCount);
        this.coordinator = new SplitCoordinator(node, key);
        this.autoSplitter = new AutoSplitter(router, key);
        this.admission = new MoveAdmission(node, key, this::startOthers);
        if (entity.hasConstraints()) {
            var _ = ReleaseId.of(system); // The first call reads the class path, which must not block a replica.
        }
    }

    /** Runs the type where it lives, and starts its replicas that are not running. */
    void start() {
        node.host(new HostedType() {
            @Override
            public String group() {
                return key.group();
            }

            @Override
            public Optional<String> configuredLog() {
                return configuredLog;
            }

            @Override
            public void startOwnGroups() {
                HostedEntityType.this.startOwnGroups();
            }

            @Override
            public void onShared() {
                followLayout(() -> {});
            }

            @Override
            public ReplicatedBehavior<?, ?, ?> part() {
                return entity.host(system, parametersOfFirst(1, null));
            }

            @Override
            public ReplicatedBehavior<?, ?, ?> transactionKeys() {
                return KeyBehavior.entity().host(system, EntityHostParameters.singleGroup());
            }

            @Override
            public ReplicatedBehavior<?, ?, ?> scheduledCalls() {
                return ScheduledCall.entity().host(system, EntityHostParameters.singleGroup());
            }

            @Override
            public CallScheduler scheduler(CallScheduler.Log log) {
                return new LogScheduler(log);
            }

            @Override
            public EntityAddressing addressingOf(String part) {
                return EntityEnvelopes.ofPart(part);
            }
        });
    }

    private synchronized EntityHostParameters parametersOfFirst(int groupCount, @Nullable GroupUsage usage) {
        Consumer<Boolean> onLeadership = isLeader -> autoSplitter.onLeadership(0, isLeader);
        return new EntityHostParameters(
                null,
                groupCount,
                this::onCommitted,
                onLeadership.andThen(coordinator::onLeadership),
                handovers,
                splitStateOf(0),
                usage,
                new EntityHistory(router, key, layout, 0),
                false);
    }

    private void startOwnGroups() {
        followLayout(() -> {
            start(SliceRange.of(0, configuredCount), parametersOfFirst(configuredCount, usageOf(0)));
            running.clear();
            startOthers();
        });
    }

    /** A type with constraints is never split. */
    private @Nullable GroupUsage usageOf(int number) {
        return entity.hasConstraints() ? null : autoSplitter.usageOf(number);
    }

    /** Runs {@code startGroups}, and from the first call on stores and polls the layout. */
    private synchronized void followLayout(Runnable startGroups) {
        boolean isFirst = !followsLayout;
        followsLayout = true;
        if (isFirst) {
            store = node.layoutStore(key, this::onLayout);
            if (layout.initialGroups() > 0) {
                store.accept(layout); // A part may have reported it already.
            }
        }
        startGroups.run();
        if (isFirst) {
            awaitFirstLayout();
        }
    }

    private void onCommitted(GroupLayout committed) {
        onLayout(committed);
        router.offer(committed);
        coordinator.onLayout(committed);
    }

    private synchronized GroupLayout layout() {
        return layout;
    }

    /** Retries until the number of groups is known, from a member, this node's log or its stored layout. */
    private void awaitFirstLayout() {
        if (layout().initialGroups() > 0) {
            node.schedule(POLL_INTERVAL, this::poll);
            return;
        }
        router.reader().readConfirmed().whenComplete((read, failure) -> {
            if (failure == null && read.initialGroups() > 0) {
                onLayout(read);
                awaitFirstLayout();
            } else {
                node.schedule(backoff, this::awaitFirstLayout);
                backoff = BACKOFF.next(backoff);
            }
        });
    }

    private void poll() {

        CompletableFuture<Participation> participation =
                node.checks().participation(node.raftGroupOf(key.group())).toCompletableFuture();
        var _ = participation.thenCompose(this::readIfNeeded).whenComplete((read, failure) -> {
            if (failure == null) {
                onLayout(read);
                router.offer(read);
            }
            boolean isFollowing = failure == null && participation.join() == Participation.FOLLOWING;
            node.schedule(isFollowing ? memberPollInterval() : POLL_INTERVAL, this::poll);
        });
    }

    private Duration memberPollInterval() {
        long millis = MEMBER_POLL_SPACING.toMillis() * typeCount.getAsInt();
        return Duration.ofMillis(Math.max(POLL_INTERVAL.toMillis(), Math.min(millis, MAX_POLL_INTERVAL.toMillis())));
    }

    /** A node that was removed while it was down still counts itself a member, so without a leader it trusts no local read. */
    private CompletionStage<GroupLayout> readIfNeeded(Participation participation) {
        GroupLayout known = layout();
        return participation == Participation.FOLLOWING || skipsRead()
                ? completedFuture(known)
                : router.reader()
                        .read(
                                participation == Participation.NONE ? Consistency.local() : Consistency.lease(),
                                !known.splits().isEmpty());
    }

    /** No split waits for a node that is in no group of the type, so such types take turns, and cost no more than one. */
    private synchronized boolean skipsRead() {
        return ++pollCount % Math.max(1, typeCount.getAsInt()) != 0
                && IntStream.range(0, layout.nextNumber())
                        .noneMatch(
                                number -> node.checks().mayBeMember(node.raftGroupOf(GroupLayout.nameOf(key, number))));
    }

    private synchronized void onLayout(GroupLayout next) {
        int initialGroups = layout.initialGroups();
        int count = next.initialGroups();
        if (count > 0 && initialGroups > 0 && count != initialGroups) {
            system.log()
                    .error(
                            "Entity type {} has {}, but this node runs {}, the number that it stored in its journal earlier. If you recreated the type, also delete {} from the journal, and restart this node.",
                            entity.typeKey().name(),
                            formatCount(count),
                            formatCount(initialGroups),
                            GroupCountStore.persistenceId(key, node.name()));
        } else if (count > 0 && (initialGroups == 0 || next.isAfter(layout))) {
            if (initialGroups == 0 && count != configuredCount) {
                logMismatch(count);
            }
            layout = next;
            store.accept(next);
            node.learnParts(key, next);
            // A restored log has splits with the addresses of another cluster. A backup never ends before a cut.
            if (next.pending().filter(Split::isBeforeCut).isPresent()) {
                router.reader()
                        .read(Consistency.linearizable(), true)
                        .thenAccept(current ->
                                current.pending().filter(Split::isBeforeCut).ifPresent(this::learnAddresses));
            }
            startOthers();
        }
    }

    /** Both groups of a split are on its members, which this node's settings need not list. */
    private void learnAddresses(Split split) {
        for (int number : List.of(split.parent(), split.number())) {
            node.checks().learn(GroupLayout.nameOf(key, number), split.members().values());
        }
    }

    private SplitHandler.NodeState splitStateOf(int number) {
        return new SplitHandler.NodeState(node.checks().fenceOf(GroupLayout.nameOf(key, number)), coordinator::problem);
    }

    private void logMismatch(int count) {
        system.log()
                .error(
                        "{}: entity type {} cannot be changed to {}. It has {}, which was fixed when it was created and"
                                + " changes only by \"uitto split\". Nothing has changed, and the entities remain available. Use"
                                + " Entity.withGroups({}), or the same value in the setting, on this node.",
                        entity.groupCountOrigin(system.settings().config()),
                        key.name(),
                        formatCount(configuredCount),
                        formatCount(count),
                        count);
    }

    private synchronized void startOthers() {
        for (int number = 1; number < layout.nextNumber(); number++) {
            boolean isCancelled =
                    number >= layout.initialGroups() && splitOf(number).phase() == Split.Phase.CANCELLED;
            Optional<Split> move = Optional.of(number)
                    .filter(own -> own >= layout.initialGroups())
                    .map(this::splitOf)
                    .filter(Split::isMove);
            if (move.filter(split -> !admission.admits(split)).isPresent()) {
                continue;
            }
            if (move.flatMap(Split::log).isPresent()) {
                hostPart(move.get(), !isCancelled);
            } else if (isCancelled && running.remove(number)) {
                node.stop(GroupLayout.nameOf(key, number));
            } else if (!isCancelled && running.add(number)) {
                startOther(layout.originalRangeOf(number));
            }
        }
        planned.entrySet().removeIf(group -> revealIfDue(splitOf(group.getKey()), group.getValue()));
        layout.splits().stream().filter(split -> !split.isPending()).forEach(split -> handovers.forget(split.number()));
    }

    private void startOther(SliceRange range) {
        int number = range.number();
        if (number >= layout.initialGroups() && splitOf(number).isBeforeCut()) {
            CompletableFuture<Boolean> isInUse = planned.computeIfAbsent(number, _ -> new CompletableFuture<>());
            handovers.initialStateOf(number).thenRun(() -> isInUse.complete(true));
            node.hideUntil(range.groupOf(key), isInUse);
        }
        start(range, parametersOfOther(range, usageOf(number)));
    }

    private void hostPart(Split move, boolean isWanted) {
        SliceRange range = layout.originalRangeOf(move.number());
        node.hostPart(
                new MovedPart(range.groupOf(key), move.log(), entity, system, parametersOfOther(range, null)),
                isWanted);
    }

    private EntityHostParameters parametersOfOther(SliceRange range, @Nullable GroupUsage usage) {
        int number = range.number();
        return new EntityHostParameters(
                range,
                range.groups(),
                _ -> {},
                isLeader -> autoSplitter.onLeadership(number, isLeader),
                handovers,
                splitStateOf(number),
                usage,
                new EntityHistory(router, key, layout, number),
                number >= layout.initialGroups() && splitOf(number).isMove());
    }

    /** Stops hiding a new group that has not got its entities on this node. Returns whether that is due. */
    private boolean revealIfDue(Split split, CompletableFuture<Boolean> isInUse) {
        if (split.isBeforeCut()) {
            return false;
        } else if (split.phase() == Split.Phase.CANCELLED) {
            return true; // Its name is never used again.
        }
        boolean expectsHandover = split.members().containsKey(node.name());
        node.schedule(expectsHandover ? HANDOVER_DELAY : Duration.ZERO, () -> isInUse.complete(true));
        return true;
    }

    private Split splitOf(int number) {
        return layout.splits().get(number - layout.initialGroups());
    }

    private void start(SliceRange range, EntityHostParameters setup) {
        ReplicatedActor<EntityCommand<Command>> actor =
                ReplicatedActor.of(range.groupOf(key), () -> entity.host(system, setup));
        boolean isSplitOff = range.number() >= range.groups();
        if (isSplitOff) {
            actor = actor.withInitialAddresses(splitOf(range.number()).members());
        }
        boolean isRoundRobin = (range.groups() > 1 || isSplitOff)
                && !system.settings().config().getBoolean("uitto.leaders.spread");
        int leaderIndex = key.name().hashCode() + range.number(); // Different types start at different nodes.
        node.start(isRoundRobin ? actor.withLeaderInTurn(leaderIndex) : actor);
    }

    private static String formatCount(int count) {
        return count == 1 ? "1 group" : count + " groups";
    }
}
