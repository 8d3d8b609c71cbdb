package org.uitto.samples.peers;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.role.GroupStatus;
import org.uitto.tools.commandline.ActorSystems;

/** A client of a benchmarked cluster, with its own actor system. Each command is one ordinary ask. Thread-safe. */
public final class PeerClient implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

    private final PeerCluster cluster;
    private final ActorSystem<Void> system;
    private final ActorRef<AppendLog.Command> ledger;

    /** Starts a client of {@code cluster}. */
    public PeerClient(PeerCluster cluster) {
        this.cluster = cluster;
        this.system = ActorSystems.startClient(cluster.clientSettings());
        this.ledger = Raft.get(system).ref(AppendLog.Command.class, AppendLog.NAME);
    }

    /** Replicates {@code bytes}. Completes with the number of commands so far, including this one. */
    public CompletableFuture<Long> submit(byte[] bytes) {
        return ask(replyTo -> new AppendLog.Append(bytes, replyTo));
    }

    /** Reads the number of commands, linearizably. */
    public CompletableFuture<Long> read() {
        return ask(AppendLog.Count::new);
    }

    private CompletableFuture<Long> ask(Function<ActorRef<AppendLog.Total>, AppendLog.Command> command) {
        CompletableFuture<Long> reply = new CompletableFuture<>();
        AskPattern.ask(ledger, command, REPLY_TIMEOUT, system.scheduler())
                .whenCompleteAsync(
                        (total, failure) -> {
                            if (failure == null) {
                                reply.complete(total.appends());
                            } else {
                                reply.completeExceptionally(failure);
                            }
                        },
                        system.executionContext());
        return reply;
    }

    /**
     * Returns the number of the leader.
     *
     * @throws IllegalStateException if no node reports that it is the leader
     */
    public int leader() throws InterruptedException {
        for (int node = 0; node < cluster.contacts().size(); node++) {
            if (isLeader(cluster.contacts().get(node))) {
                return node;
            }
        }
        throw new IllegalStateException("no leader among " + cluster.contacts());
    }

    private boolean isLeader(String address) throws InterruptedException {
        try {
            return Raft.get(system)
                            .operations()
                            .status(SampleActor.LEDGER.id(), address, STATUS_TIMEOUT)
                            .toCompletableFuture()
                            .get(STATUS_TIMEOUT.toMillis() * 2, TimeUnit.MILLISECONDS)
                            .group()
                            .role()
                    == GroupStatus.Role.LEADER;
        } catch (ExecutionException | TimeoutException _) {
            return false; // The node is down or still starting.
        }
    }

    @Override
    public void close() {
        ActorSystems.stop(system);
    }
}
