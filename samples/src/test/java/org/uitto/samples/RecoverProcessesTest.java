package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.faults.InducedFaults;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.samples.kv.KeyedStore;
import org.uitto.tools.commandline.ActorSystems;

/** Two of three processes are destroyed under load, while the third lags behind. */
@Tag("thorough")
@Timeout(600)
@Tag("acceptance")
class RecoverProcessesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern WRITTEN = Pattern.compile("written at (\\S+Z)");

    /** When a write was sent, and when it was acknowledged. */
    private record Acknowledged(Instant sent, Instant answered) {}

    private static <R> R ask(ActorSystem<?> client, Function<ActorRef<R>, KeyedStore.Command> command) {
        return AskPattern.<KeyedStore.Command, R>ask(
                        Raft.get(client).ref(KeyedStore.Command.class, KeyedStore.NAME),
                        command::apply,
                        TIMEOUT,
                        client.scheduler())
                .toCompletableFuture()
                .join();
    }

    private static CommandRun run(LocalCluster cluster, String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--config";
        all[arguments.length + 1] = cluster.clientConfig().toString();
        return CommandRun.of(all);
    }

    @Test
    void losesExactlyTheWritesThatThePreviewReports() throws Exception {
        Map<String, Acknowledged> acknowledged = new ConcurrentHashMap<>();
        try (LocalCluster cluster =
                LocalCluster.create(SampleActor.KV, new LocalCluster.Options(InducedFaults.SETTINGS, List.of()))) {
            cluster.startAll();
            ActorSystem<Void> client =
                    ActorSystems.startClient(ConfigFactory.parseString("uitto.proxy.give-up-after = 5 s")
                            .withFallback(ActorSystems.load(cluster.clientConfig())));
            waitAtMost(TIMEOUT)
                    .timeoutMessage(cluster::lastOutput)
                    .until(() -> run(cluster, "status").exitCode() == 0);
            waitAtMost(TIMEOUT)
                    .timeoutMessage(cluster::lastOutput)
                    .until(() -> run(cluster, "transfer", "kv", "b").exitCode() == 0);
            AtomicInteger next = new AtomicInteger();
            AtomicBoolean isLost = new AtomicBoolean();
            Runnable writing = () -> write(client, next, acknowledged, isLost);
            List<Thread> writers = List.of(new Thread(writing), new Thread(writing));
            writers.forEach(Thread::start);
            waitAtMost(TIMEOUT).timeoutMessage(cluster::lastOutput).until(() -> acknowledged.size() > 200);
            // Cut off, not paused: a paused node would find all messages in its socket buffers and miss nothing.
            List.of("b", "c").forEach(node -> cluster.sendLine(node, InducedFaults.cut(cluster.contact("a"))));
            waitAtMost(TIMEOUT).timeoutMessage(cluster::lastOutput).until(() -> lagOf("a", client, cluster) > 200);
            int before = acknowledged.size();
            waitAtMost(TIMEOUT).timeoutMessage(cluster::lastOutput).until(() -> acknowledged.size() > before + 200);
            isLost.set(true);
            cluster.kill("b");
            cluster.kill("c");
            for (String lost : List.of("b", "c")) { // Replaces the nodes with empty ones, as an orchestrator does.
                Files.move(cluster.dataOf(lost), cluster.dataOf("lost-" + lost));
                cluster.start(lost);
            }
            for (Thread writer : writers) {
                writer.join(TIMEOUT.toMillis());
            }

            List<CommandRun> previews = new ArrayList<>();
            waitAtMost(TIMEOUT)
                    .timeoutMessage(cluster::lastOutput)
                    .until( // The survivor may be slow to reply at first.
                            () -> {
                                previews.add(run(cluster, "recover", "kv", "--lost", "b,c"));
                                return previews.getLast().exitCode() == 0;
                            });
            CommandRun preview = previews.getLast();
            Instant last = WRITTEN.matcher(
                            preview.out()) // The preview has a time for the committed entries and one for the rest of
                    // the log.
                    .results()
                    .map(found -> Instant.parse(found.group(1)))
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() -> new AssertionError(preview.out() + preview.err()));
            CommandRun recovery = run(cluster, "recover", "kv", "--lost", "b,c", "--yes");
            assertEquals(0, recovery.exitCode(), recovery.out() + recovery.err());

            ActorSystems.stop(client);
            ActorSystem<Void> reader = LongTimeoutClient.of(cluster);
            Map<String, Acknowledged> missing = new TreeMap<>(acknowledged);
            String after = "";
            for (boolean more = true; more; ) {
                String from = after;
                KeyedStore.Keys keys = ask(reader, replyTo -> new KeyedStore.ListKeys(from, replyTo));
                for (String key : keys.keys()) {
                    Acknowledged write = missing.remove(key);
                    assertTrue(
                            write == null || !write.sent().isAfter(last),
                            () -> key + " survived, but the preview reported it as lost: " + write);
                    after = key;
                }
                more = keys.more();
            }
            assertFalse(missing.isEmpty(), "the others had acknowledged more");
            missing.forEach((key, write) -> assertFalse(
                    write.answered().isBefore(last),
                    () -> key + " is lost, but the preview reported it as kept: " + write + ", " + last));
            System.out.println("Of " + acknowledged.size() + " acknowledged writes " + missing.size()
                    + " are lost, as the preview reported.");
            ActorSystems.stop(reader);
        }
    }

    /** Returns how many entries applied by b are missing on {@code node}, or 0 if either does not reply. */
    private static long lagOf(String node, ActorSystem<?> client, LocalCluster cluster) {
        Function<String, ReplicaStatus> statusOf = asked -> Raft.get(client)
                .operations()
                .status(KeyedStore.NAME, cluster.contact(asked), Duration.ofSeconds(10))
                .toCompletableFuture()
                .join();
        try {
            long appliedIndex = statusOf.apply("b").appliedIndex();
            return appliedIndex - statusOf.apply(node).group().log().last().index();
        } catch (CompletionException _) {
            return 0;
        }
    }

    /** Writes keys sequentially until the cluster is lost. Earlier failures, such as leader changes, are ignored. */
    private static void write(
            ActorSystem<?> client, AtomicInteger next, Map<String, Acknowledged> acknowledged, AtomicBoolean isLost) {
        for (boolean isRunning = true; isRunning; ) {
            String key = "k%06d".formatted(next.incrementAndGet());
            Instant sent = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            try {
                RecoverProcessesTest.<KeyedStore.Changed>ask(
                        client, replyTo -> new KeyedStore.Put(key, "value", replyTo));
                acknowledged.put(key, new Acknowledged(sent, Instant.now()));
            } catch (RuntimeException _) {
                isRunning = !isLost.get();
            }
        }
    }
}
