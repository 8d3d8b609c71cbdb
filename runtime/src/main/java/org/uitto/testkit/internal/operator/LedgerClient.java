package org.uitto.testkit.internal.operator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.operator.Ledger.Receipt;

/** A client of the {@link Ledger} with a real proxy. It sends one command at a time, and checks every outcome. */
final class LedgerClient {
    /** Much longer than the proxy's own timeout, so that only a command without any outcome reaches it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final World world;
    private final ActorSystem<?> system;
    private final OperatorInvariants invariants;
    private final NodeId name;
    private final SeededRandom random;
    private final long maxPauseMillis;
    private long lastId;
    private boolean isIdle;
    private Optional<Receipt> latest = Optional.empty();

    /**
     * Starts a client.
     *
     * @param number unique in the run, from 1
     */
    LedgerClient(
            SimulatedCluster cluster,
            OperatorInvariants invariants,
            int number,
            List<NodeId> contacts,
            long maxPauseMillis) {
        this.world = cluster.world();
        this.system = cluster.system().system();
        this.invariants = invariants;
        this.name = new NodeId("c" + number);
        this.random = world.random("client " + name);
        this.maxPauseMillis = maxPauseMillis;
        this.lastId = number * 1_000_000L;
        cluster.startClient(name, contacts, this::send);
    }

    /** Returns the last reply. */
    Optional<Receipt> latest() {
        return latest;
    }

    /** Makes the client send nothing, or resume. */
    void setIdle(boolean idle) {
        isIdle = idle;
    }

    /** Kills the client's process. */
    void stop() {
        world.node(name).kill();
    }

    private void send(ActorRef<Object> proxy) {
        if (!world.node(name).isUp()) {
            return;
        } else if (isIdle) {
            world.after(Duration.ofSeconds(1), () -> send(proxy));
            return;
        }
        long id = ++lastId;
        AskPattern.<Object, Receipt>ask(
                        proxy,
                        replyTo -> new ShardingEnvelope<>(Ledger.ID, new Ledger.Command.Append(id, replyTo)),
                        TIMEOUT,
                        system.scheduler())
                .whenCompleteAsync(
                        (receipt, failure) -> {
                            if (world.node(name).isUp()) {
                                check(id, receipt, failure);
                                world.after(Duration.ofMillis(random.between(1, maxPauseMillis)), () -> send(proxy));
                            }
                        },
                        system.executionContext());
    }

    private void check(long id, @Nullable Receipt receipt, @Nullable Throwable failure) {
        if (receipt == null) {
            invariants.require(
                    failure instanceof ReplicationException,
                    "A command failed with an error other than a ReplicationException",
                    () -> name + " got " + failure);
            if (failure instanceof ReplicationException typed && typed.isWithoutEffect()) {
                invariants.refused(id);
            }
            return;
        }
        invariants.replied(name, id, receipt);
        int before = latest.map(Receipt::history).orElse(OperatorInvariants.NONE);
        if (receipt.history() != before) {
            world.trace().add(name + " is served by history", receipt.history());
        }
        invariants.require(
                receipt.history() >= before || receipt.history() == invariants.current(),
                "A client went back to the log history from before a restore or forced recovery",
                () -> name + " went from history " + before + " to " + receipt.history());
        latest = Optional.of(receipt);
    }
}
