package org.uitto.laboratory.simulate.chain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.laboratory.simulate.chain.HashChain.Command;
import org.uitto.laboratory.simulate.chain.HashChain.Rule;
import org.uitto.laboratory.simulate.chain.HashChain.Version;
import org.uitto.laboratory.simulate.cluster.Clients;
import org.uitto.laboratory.simulate.cluster.Draws;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.invariants.CommandInvariants;
import org.uitto.testkit.internal.invariants.CommandInvariants.Result;
import org.uitto.testkit.internal.world.World;

/** Sends the commands and reads of the first phase, and checks their outcomes against the committed logs. */
final class ChainRequests {

    /** Longer than any fault, so that a request that times out was lost by Uitto. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The longest wait of a command in a run without faults. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);

    private final EntityCluster cluster;
    private final World world;
    private final EntityHistories histories;
    private final CommandInvariants commands;
    private final SeededRandom random;
    private final Clients clients;

    /** For each process, the count of each entity in the replies to its commands. A token must cover these. */
    private final Map<EntityProcess, Map<String, Integer>> acknowledged = new HashMap<>();

    /** The process of each request that has no outcome yet. */
    private final List<EntityProcess> waiting = new ArrayList<>();

    /** For each tell without an outcome, the action that sends an ask behind it. The ask's reply completes the tell. */
    private final Map<Integer, Runnable> openTells = new TreeMap<>();

    private boolean mustSucceed;
    private int requestCount;

    ChainRequests(EntityCluster cluster, EntityHistories histories, CommandInvariants commands) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.histories = histories;
        this.commands = commands;
        this.clients = cluster.clients();
        this.random = world.random("requests");
        this.mustSucceed = cluster.isFailureFree();
    }

    int requestCount() {
        return requestCount;
    }

    /** Waits until every request has an outcome, except tells and those of crashed processes. */
    private void awaitOutcomes() {
        world.runFor(Duration.ZERO); // Sends the requests that are due.
        cluster.await(
                "Requests have no outcome without faults",
                () -> waiting.stream().noneMatch(sender -> sender.process().isAlive()),
                () -> waiting);
    }

    /** Sends a command from some nodes, which makes them learn the layout before any split. */
    void connect() {
        clients.senders().stream()
                .skip(cluster.nodes().size() - 1L)
                .forEach(node -> clients.on(node, sender -> append(sender, clients.anyEntity())));
        awaitOutcomes();
    }

    /** Makes each node write, read and count, all of which must succeed. */
    void checkService() {
        awaitOutcomes();
        mustSucceed = true;
        clients.senders()
                .forEach(node -> clients.on(node, sender -> {
                    String id = clients.anyEntity();
                    read(sender, id, Consistency.linearizable(), histories.acknowledgedCount(id));
                    append(sender, clients.anyEntity());
                }));
        clients.on(cluster.setup().clients().get(1), this::count);
        openTells.values().forEach(Runnable::run);
        awaitOutcomes();
    }

    void request(EntityProcess sender, String id) {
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
        boolean isTimed = !clients.isIdle() && mustSucceed;
        CompletionStage<Result> outcome = commands.send(
                sender.process().id(),
                sender.entities(HashChain.KEY).ref(),
                isTell,
                replyTo -> new ShardingEnvelope<>(entityId, new Command.Append(id, deadline, rule, replyTo.narrow())));
        if (isTell) {
            openTells.put(id, () -> sender.process().execute(() -> append(sender, entityId)));
        }
        outcome.whenComplete((_, failure) -> {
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
            cluster.require(
                    !isTimed || pause.compareTo(MAX_PAUSE) <= 0,
                    "A split delayed a command",
                    id,
                    sender.process(),
                    pause);
            if (!clients.isIdle()
                    && random.chance(0.15)) { // Right after a reply, the other replicas are most likely to lag.
                readWithToken(sender, entityId);
            }
        });
    }

    private Map<String, Integer> acknowledgedTo(EntityProcess sender) {
        return acknowledged.computeIfAbsent(sender, _ -> new HashMap<>());
    }

    private void read(EntityProcess sender, String id, Consistency consistency, int minCount) {
        await(
                sender,
                sender.entities(HashChain.KEY).<Version>read(id, consistency, Command.Read::new, TIMEOUT),
                version -> histories.onRead(id, consistency, minCount, version));
    }

    /** Takes a token, and reads with it on another node, whose layout may be older or newer. */
    private void readWithToken(EntityProcess writer, String id) {
        int minCount = acknowledgedTo(writer).getOrDefault(id, 0);
        await(
                writer,
                writer.entities().token(TIMEOUT),
                token -> clients.on(
                        Draws.any(random, clients.senders()),
                        reader -> read(reader, id, Consistency.after(token), minCount)));
    }

    private void count(EntityProcess sender) {
        int minCount = histories.acknowledged().size();
        await(
                sender,
                sender.entities().count(TIMEOUT),
                count -> cluster.require(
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
                                        && ErrorCode.of(failure) == ErrorCode.SESSION_EXPIRED;
                        cluster.require(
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
}
