package org.uitto.tools.node;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;

/**
 * Three nodes and a client in this process, with temporary data. One JVM thereby profiles the code of a leader, a
 * follower and a client.
 */
final class TrainingCluster implements AutoCloseable {
    private static final List<SampleActor> ACTORS =
            List.of(SampleActor.LEDGER, SampleActor.COUNTER, SampleActor.LEAVES);

    /** Long timeouts, because training may run at the lowest priority. Frequent snapshots keep the logs small. */
    private static final String SETTINGS = """
            uitto.raft.election-timeout { min = 2 s, max = 4 s }
            uitto.snapshot { after-log-bytes = 8 MiB, retained-log-bytes = 2 MiB }
            """;

    private static final String CLIENT_SETTINGS = "uitto.proxy.give-up-after = 2 minutes";
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(3);
    private static final int ENTITY_COUNT = 5000;

    /** Single commands, small batches and large batches take different branches. */
    private static final List<Phase> PHASES = List.of(new Phase(1, 150), new Phase(16, 800), new Phase(256, 12_000));

    private record Phase(int inFlight, long commandCount) {}

    /** Provides the configuration files and the temporary directory. Its node processes are never started. */
    private final LocalCluster files =
            LocalCluster.create(ACTORS, new LocalCluster.Options(LocalCluster.SHARED_LOG + SETTINGS, List.of()));

    private final List<ActorSystem<?>> systems = new ArrayList<>();

    /** Completes exceptionally when a node cannot start or a command fails. */
    private final CompletableFuture<Done> failure = new CompletableFuture<>();

    /** Starts the nodes, runs the workload {@code rounds} times, and returns the number of commands. */
    long run(int rounds) throws InterruptedException, ExecutionException {
        for (String node : files.nodes()) {
            systems.add(ActorSystems.start(
                    ActorSystems.load(files.configOf(node)), NodeGuardian.create(ACTORS, failure, _ -> {})));
        }
        ActorSystem<Void> client = ActorSystems.startClient(
                ConfigFactory.parseString(CLIENT_SETTINGS).withFallback(ActorSystems.load(files.clientConfig())));
        systems.add(0, client);
        ActorRef<AppendLog.Command> ledger = Raft.get(client).ref(AppendLog.Command.class, AppendLog.NAME);
        ActorRef<Counter.Command> counter = Raft.get(client).ref(Counter.Command.class, Counter.NAME);
        byte[] payload = new byte[100];
        long sent = 0;
        for (int round = 0; round < rounds; round++) {
            sent += send(client, () -> append(client, ledger, payload));
            sent += send(client, () -> addOrGet(client, counter));
            sent += send(client, () -> writeToEntity(client, payload));
        }
        return sent;
    }

    private static CompletionStage<AppendLog.Total> append(
            ActorSystem<?> client, ActorRef<AppendLog.Command> ledger, byte[] payload) {
        return CompletionStageConverter.direct(AskPattern.ask(
                ledger, replyTo -> new AppendLog.Append(payload, replyTo), REPLY_TIMEOUT, client.scheduler()));
    }

    private static CompletionStage<Counter.Value> addOrGet(ActorSystem<?> client, ActorRef<Counter.Command> counter) {
        boolean isWrite = ThreadLocalRandom.current().nextBoolean();
        return CompletionStageConverter.direct(AskPattern.ask(
                counter,
                replyTo -> isWrite ? new Counter.Add(1, replyTo) : new Counter.Get(replyTo),
                REPLY_TIMEOUT,
                client.scheduler()));
    }

    private static CompletionStage<Long> writeToEntity(ActorSystem<?> client, byte[] payload) {
        return CompletionStageConverter.direct(ClusterSharding.get(client)
                .entityRefFor(
                        TextEntity.KEY, "entity-" + ThreadLocalRandom.current().nextInt(ENTITY_COUNT))
                .ask(replyTo -> new TextEntity.Write(payload, replyTo), REPLY_TIMEOUT));
    }

    /** Sends {@code request} in each phase, and returns the number of commands. */
    private <Reply> long send(ActorSystem<?> client, Supplier<CompletionStage<Reply>> request)
            throws InterruptedException, ExecutionException {
        for (Phase phase : PHASES) {
            ClosedLoopLoadGenerator<Object, Reply> load =
                    new ClosedLoopLoadGenerator<>(client, request, new FailureListener<>());
            load.start(phase.inFlight(), phase.commandCount());
            try {
                CompletableFuture.anyOf(failure, load.drained()).get();
            } finally {
                var _ = load.stop();
            }
        }
        return PHASES.stream().mapToLong(Phase::commandCount).sum();
    }

    @Override
    public void close() {
        systems.forEach(ActorSystems::stop);
        files.close();
    }

    private final class FailureListener<Reply> implements ClosedLoopLoadGenerator.Listener<Reply> {
        @Override
        public void onReply(long sentNanos, Reply reply) {
            // Only failures matter.
        }

        @Override
        public void onFailure(long sentNanos, Throwable cause) {
            failure.completeExceptionally(cause);
        }
    }
}
