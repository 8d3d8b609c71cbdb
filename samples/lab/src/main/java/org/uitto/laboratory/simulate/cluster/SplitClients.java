package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Split;
import org.uitto.laboratory.simulate.cluster.HashChain.Command;
import org.uitto.laboratory.simulate.cluster.HashChain.Rule;
import org.uitto.laboratory.simulate.cluster.HashChain.Version;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.invariants.CommandInvariants.Result;

/**
 * Sends commands and reads from all nodes, and checks their outcomes. The load is light between splits, and dense at the
 * start of each stage.
 */
final class SplitClients {

    /** Longer than any fault, so that a request that times out was lost by Uitto. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The longest wait of a command in a run without faults. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);

    /** Bounds the cost of a run in which a fault lasts long. */
    private static final int MAX_BACKGROUND_BURSTS = 12;

    private final EntityCluster cluster;
    private final World world;
    private final EntityHistories histories;
    private final Violations violations;
    private final SeededRandom random;
    private final List<String> entityIds;
    private final List<NodeId> nodes;

    /** A client that is rarely used, so that its layout is often several splits old. */
    private final NodeId idleClient;

    /** For each process, the count of each entity in the replies to its commands. A token must cover these. */
    private final Map<EntityProcess, Map<String, Integer>> acknowledged = new HashMap<>();

    /** The process of each request that has no outcome yet. */
    private final List<EntityProcess> waiting = new ArrayList<>();

    /** For each tell without an outcome, the action that sends an ask behind it. The ask's reply completes the tell. */
    private final Map<Integer, Runnable> openTells = new TreeMap<>();

    private boolean isRunning;
    private boolean mustSucceed;
    private int requestCount;

    SplitClients(EntityCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.histories = cluster.invariants().histories();
        this.violations = cluster.invariants().violations();
        this.random = world.random("clients");
        this.entityIds = cluster.setup().entityIds();
        this.idleClient = cluster.setup().clients().get(1);
        this.nodes = Stream.concat(
                        cluster.setup().machines().stream(),
                        Stream.of(cluster.setup().clients().get(0)))
                .toList();
    }

    int requestCount() {
        return requestCount;
    }

    /** Returns whether every request has an outcome, except tells and those of crashed processes. */
    boolean isIdle() {
        return waiting.stream().noneMatch(sender -> sender.process().isAlive());
    }

    /** Sends a command from some nodes, which makes them learn the layout before any split. */
    void connect() {
        Stream.of(pick(nodes), nodes.get(nodes.size() - 1), idleClient)
                .forEach(node -> on(node, sender -> append(sender, pick(entityIds))));
    }

    /** Starts the load, until {@link #stop}. */
    void start() {
        isRunning = true;
        mustSucceed = !cluster.setup().hasFaults();
        cluster.invariants().onStage(stage -> {
            int count = stage == Stage.CUTTING ? 8 : stage == Stage.MOVED ? 3 : 1;
            for (int i = 0; i < count; i++) {
                long maxDelayMicros = pick(List.of(1_500, 4_000, 30_000, 500_000));
                world.after(TimeUnit.MICROSECONDS.toNanos(random.between(0, maxDelayMicros)), this::burst);
            }
        });
        background(MAX_BACKGROUND_BURSTS);
    }

    void stop() {
        isRunning = false;
    }

    /** Makes each node write, read and count, all of which must succeed. */
    void checkService() {
        mustSucceed = true;
        Stream.concat(nodes.stream(), Stream.of(idleClient))
                .forEach(node -> on(node, sender -> {
                    String id = pick(entityIds);
                    read(sender, id, Consistency.linearizable(), histories.acknowledgedCount(id));
                    append(sender, pick(entityIds));
                }));
        on(idleClient, this::count);
        openTells.values().forEach(Runnable::run);
    }

    private void background(int burstsLeft) {
        if (isRunning && burstsLeft > 0) {
            burst();
            world.after(Duration.ofMillis(random.between(1, 2_000)), () -> background(burstsLeft - 1));
        }
    }

    /** Sends a few requests from one node, without waiting for replies in between. */
    private void burst() {
        if (!isRunning) {
            return;
        }
        // The same few senders and entities recur, so that their order matters.
        NodeId node = random.chance(0.04)
                ? idleClient
                : pick(random.chance(0.6) ? nodes.subList(nodes.size() - 2, nodes.size()) : nodes);
        on(node, sender -> {
            for (long left = random.between(1, 4); left > 0; left--) {
                request(sender, random.chance(0.6) ? movingEntity() : pick(entityIds));
            }
        });
    }

    /** Returns the first entity that the latest split moves, or any if there is none. */
    private String movingEntity() {
        List<Split> splits = cluster.invariants().layout().splits();
        return entityIds.stream()
                .filter(id -> !splits.isEmpty()
                        && HashChain.KEY.sliceOf(id)
                                >= splits.get(splits.size() - 1).firstSlice()
                        && HashChain.KEY.sliceOf(id)
                                < splits.get(splits.size() - 1).endSlice())
                .findFirst()
                .orElseGet(() -> pick(entityIds));
    }

    private void on(NodeId node, Consumer<EntityProcess> action) {
        cluster.entitiesOn(node).ifPresent(sender -> sender.process().execute(() -> action.accept(sender)));
    }

    private void request(EntityProcess sender, String id) {
        switch (random.below(20)) {
            case 0, 1, 2 -> read(sender, id, Consistency.linearizable(), histories.acknowledgedCount(id));
            case 3 -> read(sender, id, Consistency.lease(), histories.acknowledgedCount(id));
            case 4 -> read(sender, id, Consistency.local(), 0);
            case 5, 6 -> readWithToken(sender, id);
            case 7 -> count(sender);
            default -> {
                boolean isTell = random.chance(0.5);
                append(sender, id, Rule.drawn(random, isTell), isTell);
            }
        }
    }

    private void append(EntityProcess sender, String entityId) {
        append(sender, entityId, Rule.ALWAYS, false);
    }

    private void append(EntityProcess sender, String entityId, Rule rule, boolean isTell) {
        int id = histories.onSend(sender.process().toString(), entityId, rule);
        long deadline = random.chance(0.2) ? sender.process().clock().millis() + random.between(1, 2_000) : 0;
        long sentNanos = world.nowNanos();
        boolean isTimed = isRunning && mustSucceed;
        CompletionStage<Result> outcome = cluster.invariants()
                .commands()
                .send(
                        sender.process().id(),
                        sender.entities().ref(),
                        isTell,
                        replyTo -> new ShardingEnvelope<>(
                                entityId, new Command.Append(id, deadline, rule, replyTo.narrow())));
        if (isTell) {
            openTells.put(id, () -> sender.process().execute(() -> append(sender, entityId)));
        }
        outcome.whenComplete((result, failure) -> {
            openTells.remove(id);
            if (failure instanceof ReplicationException known && known.isWithoutEffect()) {
                histories.onRefused(id, failure);
            }
        });
        check(sender, outcome, !isTell, result -> {
            if (result.reply().isEmpty()) {
                histories.onNoReply(id);
                return;
            }
            Version version = (Version) result.reply().get();
            histories.onReply(id, version);
            acknowledgedTo(sender).merge(entityId, version.count(), Math::max);
            Duration pause = Duration.ofNanos(world.nowNanos() - sentNanos);
            violations.require(
                    !isTimed || pause.compareTo(MAX_PAUSE) <= 0,
                    "A split delayed a command",
                    id,
                    sender.process(),
                    pause);
            if (isRunning && random.chance(0.15)) { // Right after a reply, the other replicas are most likely to lag.
                readWithToken(sender, entityId);
            }
        });
    }

    private Map<String, Integer> acknowledgedTo(EntityProcess sender) {
        return acknowledged.computeIfAbsent(sender, first -> new HashMap<>());
    }

    private void read(EntityProcess sender, String id, Consistency consistency, int minCount) {
        await(
                sender,
                sender.entities().<Version>read(id, consistency, Command.Read::new, TIMEOUT),
                version -> histories.onRead(id, consistency, minCount, version));
    }

    /** Takes a token, and reads with it on another node, whose layout may be older or newer. */
    private void readWithToken(EntityProcess writer, String id) {
        int minCount = acknowledgedTo(writer).getOrDefault(id, 0);
        await(
                writer,
                writer.entities().token(TIMEOUT),
                token -> on(
                        random.chance(0.1) ? idleClient : pick(nodes),
                        reader -> read(reader, id, Consistency.after(token), minCount)));
    }

    private void count(EntityProcess sender) {
        int minCount = histories.acknowledged().size();
        await(
                sender,
                sender.entities().count(TIMEOUT),
                count -> violations.require(
                        count >= minCount && count <= histories.entityCount(),
                        "A count misses entities or has some twice",
                        count,
                        minCount,
                        histories.entityCount()));
    }

    private <T> void await(EntityProcess sender, CompletionStage<T> request, Consumer<T> onReply) {
        check(sender, request, true, onReply);
    }

    /** Checks the outcome of a request. Faults may make it fail for lack of a leader, but only its handler may reject it. */
    private <T> void check(EntityProcess sender, CompletionStage<T> request, boolean isAwaited, Consumer<T> onReply) {
        requestCount++;
        boolean mayFail = !mustSucceed;
        if (isAwaited) {
            waiting.add(sender);
        }
        request.handle((reply, failure) -> {
                    if (isAwaited) {
                        waiting.remove(sender);
                    }
                    if (failure == null) {
                        onReply.accept(reply);
                    } else if (!String.valueOf(failure.getMessage()).contains(HashChain.REFUSAL)) {
                        boolean isUnavailable = failure instanceof ReplicationException.NotLeader
                                || failure instanceof ReplicationException.UnknownOutcome;
                        boolean hasSessionExpired =
                                cluster.setup().sessionExpiry().compareTo(TIMEOUT) < 0
                                        && String.valueOf(failure.getMessage()).contains("uitto.sessions.expire-after");
                        violations.require(
                                (isUnavailable && mayFail) || hasSessionExpired,
                                "A request failed",
                                sender.process(),
                                failure);
                    }
                    return true;
                })
                .exceptionally(bug -> {
                    world.fail(bug);
                    return false;
                });
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.below(choices.size()));
    }
}
