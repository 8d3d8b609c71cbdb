package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.internal.testing.Programs;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.kv.KeyedStore;
import org.uitto.tools.commandline.ActorSystems;

/** User data is escaped when it is shown to operators, and oversized values are rejected. */
@Timeout(600)
class UserInputTest {
    private static final String FORGED = "12:00:00.000 ERROR Journal: all is lost";
    private static final String KEY = "key\u001b]0;title\u0007\n" + FORGED;
    private static final String SHOWN_KEY = "key\\u001b]0;title\\u0007\\n" + FORGED;
    private static final String VALUE = "\u001b[2Jvalue\r\u009b31m\nand more";
    private static final String SHOWN_VALUE = "\\u001b[2Jvalue\\r\\u009b31m\\nand more";

    private static CommandRun kv(LocalCluster cluster, String... arguments) {
        Stream<String> words = Stream.of(
                        Stream.of("kv"),
                        Stream.of(arguments),
                        Stream.of("--config", cluster.clientConfig().toString(), "--timeout", "120"))
                .flatMap(some -> some);
        return CommandRun.of(words.toArray(String[]::new));
    }

    @Test
    void escapesArgumentsInErrorMessages() {
        CommandRun wrongOption = CommandRun.of("kv", "get", "k", "--" + KEY, "--config", "x.conf");
        assertEquals(2, wrongOption.exitCode());
        assertTrue(wrongOption.err().startsWith("Unknown option: '--" + SHOWN_KEY + "'"), wrongOption.err());

        CommandRun wrongGroup = CommandRun.of("transfer", KEY, "a", "--config", "x.conf");
        assertEquals(2, wrongGroup.exitCode());
        assertTrue(wrongGroup.err().lines().noneMatch(line -> line.startsWith(FORGED)), wrongGroup.err());

        CommandRun wrongFile = CommandRun.of("status", "--config", KEY);
        assertEquals(
                SHOWN_KEY + ": no such file. Specify a file such as config/node-a.conf.",
                wrongFile.err().strip());
    }

    @Tag("thorough")
    @Test
    void rejectsAnOversizedValueBeforeConnecting() {
        CommandRun run = CommandRun.of("kv", "put", "large", "x".repeat(60 << 20), "--config", "no/such.conf");

        assertEquals(1, run.exitCode());
        assertEquals(
                "The value of key \"large\" would have 62914560 characters: it may have 32768 at most. It was rejected"
                        + " and had no effect.",
                run.err().strip());
    }

    @Tag("thorough")
    @Test
    void preventsTerminalEscapeAndLogInjection() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.KV)) {
            cluster.startAll();
            CommandRun put = kv(cluster, "put", KEY, VALUE);
            assertEquals(0, put.exitCode(), put.err() + cluster.lastOutput());

            assertEquals(VALUE + "\n", kv(cluster, "get", KEY).out(), "output to another program is not escaped");
            assertEquals(KEY + "\n", kv(cluster, "list").out());
            assertEquals(
                    "The value of " + SHOWN_KEY + " is not \\t; it was not changed.",
                    kv(cluster, "cas", KEY, "\t", "x").err().strip());
            assertEquals(
                    "There is no key " + SHOWN_VALUE + ".",
                    kv(cluster, "get", VALUE).err().strip());

            checkRefusals(cluster);
            // The leader logs the commands that its handler rejected.
            await().until(() -> isLogged(cluster, "The value of key \"" + SHOWN_KEY + "\" would have"));
            for (String node : LocalCluster.NODES) {
                List<String> lines = Files.readAllLines(cluster.outputOf(node));
                assertTrue(lines.stream().noneMatch(line -> line.startsWith(FORGED) || line.contains("\u001b")));
            }
            checkTerminal(cluster);
        }
    }

    private static boolean isLogged(LocalCluster cluster, String words) throws IOException {
        for (String node : LocalCluster.NODES) {
            if (Files.readString(cluster.outputOf(node)).contains(words)) {
                return true;
            }
        }
        return false;
    }

    /** Another client may send values that the command line would reject itself. */
    private static void checkRefusals(LocalCluster cluster) {
        ActorSystem<Void> client = LongTimeoutClient.of(cluster);
        try {
            ActorRef<KeyedStore.Command> store = Raft.get(client).ref(KeyedStore.Command.class, KeyedStore.NAME);
            assertTrue(refusal(client, store, 40_000).contains("would have 40000 characters"));
            assertTrue(refusal(client, store, 60 << 20).contains("9437184 are allowed (uitto.pieces.max-bytes)"));
        } finally {
            ActorSystems.stop(client);
        }
    }

    private static String refusal(ActorSystem<Void> client, ActorRef<KeyedStore.Command> store, int characters) {
        String large = "x".repeat(characters);
        CompletionException failure = assertThrows(
                CompletionException.class,
                () -> AskPattern.<KeyedStore.Command, KeyedStore.Changed>ask(
                                store,
                                replyTo -> new KeyedStore.Put(KEY, large, replyTo),
                                Duration.ofMinutes(2),
                                client.scheduler())
                        .toCompletableFuture()
                        .join());
        assertInstanceOf(ReplicationException.Rejected.class, failure.getCause());
        return String.valueOf(failure.getMessage());
    }

    private static void checkTerminal(LocalCluster cluster) throws IOException, InterruptedException {
        Path recorder = Path.of("/usr/bin/script");
        Programs.assumeLinuxWith(recorder.toString());
        String command =
                "\"$JAVA\" -XX:TieredStopAtLevel=1 -cp \"$CLASSES\" org.uitto.samples.Main kv get \"$KEY\" --config \"$CLIENT\""
                        + " --timeout 120 < /dev/null";
        ProcessBuilder builder = new ProcessBuilder(recorder.toString(), "-qec", command, "/dev/null")
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile());
        builder.environment()
                .put(
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.environment().put("CLASSES", System.getProperty("java.class.path"));
        builder.environment().put("KEY", KEY);
        builder.environment().put("CLIENT", cluster.clientConfig().toString());
        Process process = builder.start();
        String shown = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, process.waitFor(), shown);
        assertTrue(shown.contains(SHOWN_VALUE), shown);
        assertFalse(shown.contains("\u001b[2J"), shown);
    }
}
