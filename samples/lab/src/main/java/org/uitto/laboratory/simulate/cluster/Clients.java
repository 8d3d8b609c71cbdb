package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.uitto.entity.internal.layout.Split;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.World;

/**
 * Decides when requests are sent, and by which process. In the first phase, all nodes send bursts, mostly when an operation or a stage of a split
 * starts. In the second, a few long-running clients outlive the operator's actions.
 */
public final class Clients {
    /** Bounds the cost of an operation during which a fault lasts long. */
    private static final int BURSTS_PER_OPERATION = 10;

    private static final int MAX_LONG_RUNNING = 4;

    private final EntityCluster cluster;
    private final World world;
    private final SeededRandom random;
    private final List<NodeId> senders;
    private final List<NodeId> longRunning = new ArrayList<>();
    private final long maxPauseMillis;
    private boolean isIdle;

    Clients(EntityCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("clients");
        this.senders = Stream.concat(
                        cluster.nodes().stream(),
                        cluster.setup().clients().stream().limit(2))
                .toList();
        // Long pauses let the groups become quiescent.
        this.maxPauseMillis = random.chance(0.5) ? random.between(500, 2_000) : random.between(5_000, 40_000);
        cluster.invariants().onStage(stage -> burstSoon(stage == Stage.CUTTING ? 8 : stage == Stage.MOVED ? 3 : 1));
    }

    /** Makes the clients send nothing, or resume. */
    public void setIdle(boolean idle) {
        isIdle = idle;
    }

    public boolean isIdle() {
        return isIdle;
    }

    /** Returns the senders of the first phase. The last is rarely used, so that its layout is often several splits old. */
    public List<NodeId> senders() {
        return senders;
    }

    /** Returns a machine that sends requests. The same few recur, so that their order matters. */
    NodeId anySender() {
        if (!longRunning.isEmpty()) {
            return Draws.any(random, longRunning);
        }
        int last = senders.size() - 1;
        return random.chance(0.04)
                ? senders.get(last)
                : Draws.any(random, senders.subList(random.chance(0.6) ? last - 2 : 0, last));
    }

    /** Runs {@code action} in a step of the process on {@code machine}, unless that is down. */
    public void on(NodeId machine, Consumer<EntityProcess> action) {
        cluster.entitiesOn(machine).ifPresent(sender -> sender.process().execute(() -> action.accept(sender)));
    }

    /** Sends bursts at once, and during the next seconds. */
    void accompanyOperation() {
        burstSoon(2);
        for (int i = 0; i < BURSTS_PER_OPERATION; i++) {
            world.after(Duration.ofMillis(random.between(1, random.chance(0.7) ? 2_000 : 10_000)), this::burst);
        }
    }

    public void burstSoon(int count) {
        for (int i = 0; i < count; i++) {
            long maxDelayMicros = Draws.any(random, List.of(1_500, 4_000, 30_000, 500_000));
            world.after(TimeUnit.MICROSECONDS.toNanos(random.between(0, maxDelayMicros)), this::burst);
        }
    }

    private void burst() {
        burst(anySender(), random.chance(0.7) ? movingEntity() : anyEntity());
    }

    /** Sends a few requests from one machine, without waiting for replies in between. */
    private void burst(NodeId machine, String favorite) {
        on(machine, sender -> {
            for (long left = random.between(1, 5); left > 0 && !isIdle; left--) {
                cluster.workload().send(sender, random.chance(0.8) ? favorite : anyEntity());
            }
        });
    }

    public String anyEntity() {
        return Draws.any(random, cluster.workload().entityIds());
    }

    /** Returns the first entity that the latest split moves, or any if there is none. */
    private String movingEntity() {
        List<Split> splits = cluster.invariants().layout().splits();
        return cluster.workload().entityIds().stream()
                .filter(id -> !splits.isEmpty()
                        && cluster.key().sliceOf(id) >= splits.getLast().firstSlice()
                        && cluster.key().sliceOf(id) < splits.getLast().endSlice())
                .findFirst()
                .orElseGet(this::anyEntity);
    }

    /** Starts a long-running client that knows all machines, in place of a random one if there are enough. */
    void addClient() {
        if (longRunning.size() == MAX_LONG_RUNNING) {
            cluster.kill(longRunning.remove(random.below(MAX_LONG_RUNNING)));
        }
        NodeId client = cluster.startClient(cluster.nodes()).process().id();
        longRunning.add(client);
        keepSending(client, random.chance(0.7) ? cluster.workload().entityIds().getFirst() : anyEntity());
    }

    private void keepSending(NodeId client, String entityId) {
        if (longRunning.contains(client)) {
            burst(client, entityId);
            world.after(Duration.ofMillis(random.between(1, maxPauseMillis)), () -> keepSending(client, entityId));
        }
    }

    /** Checks that the current history serves a new client through {@code contacts}. */
    public void checkService(List<NodeId> contacts) {
        EntityProcess client = cluster.startClient(contacts);
        cluster.workload().checkService(client);
        cluster.kill(client.process().id());
    }

    /** Checks that the current history serves the proxies of a member. */
    void checkProxies(NodeId member) {
        world.runFor(Duration.ZERO); // Completes the start of its process.
        cluster.workload().checkService(cluster.entitiesOn(member).orElseThrow());
    }
}
