package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.transactions.Transactions;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.Waiting;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.log.NodeId;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;

/** Updates a cluster of the last release that has no shared log, and moves its types into one, under load and through a kill. */
@Tag("long")
@Timeout(900)
class MoveAfterUpgradeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int COUNT = 3_000;
    private static final String TYPE = TextEntity.KEY.name();

    private static CommandRun run(LocalCluster cluster, String command) {
        return CommandRun.of(Stream.concat(
                        Stream.of(command.split(" ")),
                        Stream.of("--config", cluster.clientConfig().toString()))
                .toArray(String[]::new));
    }

    private static void awaitSuccess(LocalCluster cluster, String command) {
        Waiting.waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            CommandRun run = run(cluster, command);
            assertEquals(0, run.exitCode(), run + cluster.lastOutput());
        });
    }

    private static CompletableFuture<Long> write(ActorSystem<?> client, String id) {
        return ClusterSharding.get(client)
                .entityRefFor(TextEntity.KEY, id)
                .<Long>ask(replyTo -> new TextEntity.Write(new byte[100], replyTo), TIMEOUT)
                .toCompletableFuture();
    }

    private static long deposit(ActorSystem<?> client) {
        return ClusterSharding.get(client)
                .entityRefFor(Account.KEY, "anna")
                .<Long>askWithStatus(replyTo -> new Account.Deposit(5, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private static List<Long> writeAll(ActorSystem<?> client) {
        return IntStream.range(0, COUNT).mapToObj(id -> write(client, "n" + id)).toList().stream()
                .map(CompletableFuture::join)
                .distinct()
                .toList();
    }

    /** Restarts the nodes one by one with this release, while {@code load} runs. */
    private static void restartEach(LocalCluster cluster, Runnable load) {
        for (String node : cluster.nodes()) {
            load.run();
            cluster.stopAndWait(node);
            cluster.runFrom(node, LocalCluster.OWN_CLASS_PATH);
            cluster.start(node);
            load.run();
            awaitSuccess(cluster, "status");
        }
    }

    /** The default of 0.8 is a group for each type. */
    @Test
    void aTypeStaysInItsGroupWhileTheDefaultChanges() throws IOException {
        String released = ReleasedJar.path(8);
        LocalCluster.Options options =
                new LocalCluster.Options("uitto.proxy.give-up-after = 120 s", LocalCluster.Options.QUICK_START);
        try (LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS, options)) {
            for (String node : cluster.nodes()) {
                Path file = cluster.configOf(node);
                Files.writeString(file, Files.readString(file).replaceAll("(?m)^uitto.entities.shared-log.*", ""));
                cluster.runFrom(node, released);
            }
            cluster.startAll();
            ActorSystem<Void> client =
                    ActorSystems.startClient(ConfigFactory.parseString("uitto.proxy.give-up-after = 120 s")
                            .withFallback(ActorSystems.load(cluster.clientConfig())));
            try {
                restartEach(cluster, () -> deposit(client));

                assertEquals(35, deposit(client));
                String groups = run(cluster, "groups").out();
                assertTrue(groups.contains("entities-Account") && !groups.contains("shared-main"), groups);
            } finally {
                ActorSystems.stop(client);
            }
        }
    }

    @Test
    void theTypesOfTheLastReleaseMoveInAndOut() throws IOException {
        String released = ReleasedJar.path(ReleasedJar.LAST);
        LocalCluster.Options options = new LocalCluster.Options(
                "uitto { entities.shared-log = none, events.keep = all, proxy.give-up-after = 120 s }",
                LocalCluster.Options.QUICK_START);
        try (LocalCluster cluster = LocalCluster.create(List.of(SampleActor.LEAVES, SampleActor.ACCOUNTS), options)) {
            cluster.nodes().forEach(node -> cluster.runFrom(node, released));
            cluster.startAll();
            ActorSystem<Void> client =
                    ActorSystems.startClient(ConfigFactory.parseString("uitto.proxy.give-up-after = 120 s")
                            .withFallback(ActorSystems.load(cluster.clientConfig())));
            try {
                assertEquals(List.of(1L), writeAll(client));
                assertEquals(5, deposit(client));
                EventOffset offset = Events.of(client)
                        .currentEventsBySlices(TextEntity.KEY, 0, 1023, EventOffset.NONE)
                        .runWith(Sink.last(), client)
                        .toCompletableFuture()
                        .join()
                        .offset();
                List<CompletableFuture<Long>> writes = new ArrayList<>();
                restartEach(cluster, () -> writes.add(write(client, "busy")));
                awaitSuccess(cluster, "upgrade --yes");

                CompletableFuture<CommandRun> move = CompletableFuture.supplyAsync(
                        () -> run(cluster, "move " + TYPE + " --to main --yes"), task -> new Thread(task).start());
                Waiting.waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
                    writes.add(write(client, "busy"));
                    return move.isDone()
                            || EntitySplitting.of(client)
                                            .confirmedLayout(TextEntity.KEY, TIMEOUT)
                                            .toCompletableFuture()
                                            .join()
                                            .everOwned(0, 0)
                                            .size()
                                    > 1;
                });
                String leader = Raft.get(client)
                        .operations()
                        .status(TextEntity.KEY.group(), cluster.contact("a"), TIMEOUT)
                        .toCompletableFuture()
                        .join()
                        .group()
                        .leader()
                        .map(NodeId::value)
                        .orElse("a");
                cluster.kill(leader);
                cluster.start(leader);
                Waiting.waitAtMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(100))
                        .until(() -> writes.add(write(client, "busy")) && move.isDone());
                assertEquals(0, move.join().exitCode(), move.join() + cluster.lastOutput());
                assertEquals(
                        LongStream.rangeClosed(1, writes.size()).boxed().toList(),
                        writes.stream().map(CompletableFuture::join).toList());
                awaitSuccess(cluster, "move Account --to main --yes");
                for (String node : cluster.nodes()) {
                    Files.writeString(cluster.configOf(node), LocalCluster.SHARED_LOG, StandardOpenOption.APPEND);
                }
                restartEach(cluster, () -> writes.add(write(client, "busy")));
                assertEquals(List.of(2L), writeAll(client));
                Transactions.of(client)
                        .withTimeout(TIMEOUT)
                        .submit(tx -> {
                            tx.<Account.Command, StatusReply<Long>>write(
                                    ClusterSharding.get(client).entityRefFor(Account.KEY, "anna"),
                                    replyTo -> new Account.Deposit(5, replyTo));
                            return tx.<TextEntity.Write, Long>write(
                                    ClusterSharding.get(client).entityRefFor(TextEntity.KEY, "paid"),
                                    replyTo -> new TextEntity.Write(new byte[1], replyTo));
                        })
                        .toCompletableFuture()
                        .join();

                awaitSuccess(cluster, "move " + TYPE + " --to own --yes");
                awaitSuccess(cluster, "split " + TYPE + " --into 2 --yes");
                assertEquals(List.of(3L), writeAll(client));
                assertEquals(2, write(client, "paid").join());
                assertEquals(15, deposit(client));
                assertEquals(
                        2 * COUNT + writes.size() + 2,
                        Events.of(client)
                                .currentEventsBySlices(TextEntity.KEY, 0, 1023, offset)
                                .runWith(Sink.seq(), client)
                                .toCompletableFuture()
                                .join()
                                .size());
                awaitSuccess(cluster, "status");
            } finally {
                ActorSystems.stop(client);
            }
        }
    }
}
