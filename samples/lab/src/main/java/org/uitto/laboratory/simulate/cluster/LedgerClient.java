package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.simulate.cluster.HashChain.Receipt;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;

/** A client of a {@link HashChain} with a real proxy. It sends one command at a time, and checks every outcome. */
final class LedgerClient {
    private final World world;
    private final EntityCluster cluster;
    private final OperatorInvariants invariants;
    private final EntityProcess process;
    private final NodeId name;
    private final String entityId;
    private final SeededRandom random;
    private final long maxPauseMillis;
    private boolean isIdle;
    private Optional<Receipt> latest = Optional.empty();

    /** Starts a client. */
    LedgerClient(EntityCluster cluster, List<NodeId> contacts, String entityId, long maxPauseMillis) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.invariants = cluster.histories();
        this.process = cluster.startClient(contacts);
        this.name = process.process().id();
        this.entityId = entityId;
        this.random = world.random("client " + name);
        this.maxPauseMillis = maxPauseMillis;
        sendAfter(0);
    }

    /** Makes the client send nothing, or resume. */
    void setIdle(boolean idle) {
        isIdle = idle;
    }

    /** Kills the client's process. */
    void stop() {
        world.node(name).kill();
    }

    private void sendAfter(long millis) {
        world.after(Duration.ofMillis(millis), () -> world.node(name).execute(this::send));
    }

    private void send() {
        if (isIdle) {
            sendAfter(1_000);
            return;
        }
        int id = cluster.nextId();
        process.<Receipt>ask(entityId, replyTo -> new HashChain.Command.Note(id, "", replyTo))
                .whenComplete((receipt, failure) -> {
                    check(id, receipt, failure);
                    sendAfter(random.between(1, maxPauseMillis));
                });
    }

    private void check(int id, @Nullable Receipt receipt, @Nullable Throwable failure) {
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
        invariants.replied(name, entityId, id, receipt);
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
