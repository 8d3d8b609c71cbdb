package org.uitto.values;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.log.NodeId;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.values.Program.Request;

/**
 * Runs generated state and event classes on three nodes. Every reply must be what the same handlers compute without any
 * serialization from the acknowledged commands, also after a snapshot, a change of leader and a restart. Only a class that cannot
 * be read back may be refused.
 */
final class GeneratedClassesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int CASES = 57;
    private static final int NODES = 3;
    private static final int READ = -1;

    private final List<Integer> ports =
            Stream.generate(LoopbackCluster::nextFreePort).limit(NODES).toList();
    private final List<ActorSystem<Void>> nodes = new ArrayList<>();
    private final List<URLClassLoader> loaders = new ArrayList<>();
    private final Map<GeneratedCase, List<Integer>> acknowledged = new HashMap<>();
    private List<GeneratedCase> cases = List.of();
    private int refusedCount;

    @TempDir
    Path folder;

    @Test
    @Tag("thorough")
    void repliesAreTheSameAfterASnapshotAChangeOfLeaderAndARestartOrTheCommandIsRefused() throws Exception {
        run(1);
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(longs = {2, 3, 4, 5, 6})
    void holdsForFurtherSeeds(long seed) throws Exception {
        run(seed);
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.forEach(ActorSystem::terminate);
        nodes.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
        nodes.clear();
        for (URLClassLoader loader : loaders) {
            loader.close();
        }
        loaders.clear();
    }

    private void run(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        cases = IntStream.range(0, CASES)
                .mapToObj(index -> GeneratedCase.generate(index, random))
                .toList();
        compile();
        startNodes();

        IntStream.range(0, 8).forEach(this::sendToAll);
        cases.forEach(this::takeSnapshots);
        sendToAll(8);
        cases.forEach(this::changeLeader);
        sendToAll(READ);
        sendToAll(9);
        stopNodes();
        startNodes();
        sendToAll(READ);
        IntStream.range(10, GeneratedCase.NUMBERS).forEach(this::sendToAll);

        assertTrue(refusedCount > 0, "Seed " + seed + " generates no class that is refused");
    }

    private void compile() throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", folder.toString(), "-cp", System.getProperty("java.class.path")));
        for (GeneratedCase each : cases) {
            arguments.add(Files.writeString(folder.resolve(each.name() + ".java"), each.source())
                    .toString());
        }
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int exitCode =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertEquals(0, exitCode, () -> messages.toString(StandardCharsets.UTF_8));
    }

    /** Each start of a node has a class loader of its own, so that enum constants have other hash codes, as in another JVM. */
    private void startNodes() throws Exception {
        for (int index = 0; index < NODES; index++) {
            URLClassLoader loader = new URLClassLoader(
                    new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
            loaders.add(loader);
            var config =
                    ConfigFactory.parseString(settings(index, loader)).withFallback(ConfigFactory.defaultReference());
            nodes.add(ActorSystem.create(
                    Behaviors.empty(),
                    "generated",
                    BootstrapSetup.create(Optional.of(loader), Optional.of(config), Optional.empty())));
        }
        for (int index = 0; index < NODES; index++) {
            ClassLoader loader = loaders.get(index);
            for (GeneratedCase each : cases) {
                if (each.isEntity()) {
                    ClusterSharding.get(nodes.get(index)).init(Entity.of(keyOf(each), _ -> program(each, loader)));
                } else {
                    Raft.get(nodes.get(index)).start(ReplicatedActor.of(each.name(), () -> program(each, loader)));
                }
            }
        }
    }

    private String settings(int index, ClassLoader loader) throws ClassNotFoundException {
        StringBuilder text = new StringBuilder("""
                uitto { node = n%1$d, journal.directory = "%2$s/journal%1$d", snapshot-store.directory = "%2$s/snapshots%1$d" }
                uitto.raft.election-timeout { min = 2s, max = 3s }
                uitto.proxy.give-up-after = 80s
                uitto.kryo.registrations."%4$s" = 4999
                pekko { loglevel = ERROR, actor.provider = remote, remote.warn-about-direct-use = off }
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %3$d }
                """.formatted(index, folder, ports.get(index), Request.class.getName()));
        for (int member = 0; member < NODES; member++) {
            text.append("uitto.members.n%d = \"%s\"\n".formatted(member, contact(member)));
        }
        int id = 5000;
        for (GeneratedCase each : cases) {
            for (Class<?> nested : loader.loadClass("generated." + each.name()).getDeclaredClasses()) {
                if (!Program.class.isAssignableFrom(nested)) {
                    text.append("uitto.kryo.registrations.\"%s\" = %d\n".formatted(nested.getName(), id++));
                }
            }
        }
        return text.toString();
    }

    private static Program<?, ?> program(GeneratedCase generated, ClassLoader loader) {
        try {
            Class<?> type = loader.loadClass("generated." + generated.name());
            return (Program<?, ?>)
                    type.getMethod("program").invoke(type.getConstructor().newInstance());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private void sendToAll(int number) {
        ActorSystem<Void> node = nodes.get(Math.floorMod(number, NODES));
        List<CompletableFuture<String>> replies = cases.stream()
                .map(each -> ask(node, each, number)
                        .exceptionally(failure -> "failed: " + failure)
                        .toCompletableFuture())
                .toList();
        for (int index = 0; index < CASES; index++) {
            GeneratedCase each = cases.get(index);
            String reply = replies.get(index).join();
            List<Integer> numbers = acknowledged.computeIfAbsent(each, _ -> new ArrayList<>());
            if (each.mayBeRefused() && number >= each.firstItem() && reply.contains("read back")) {
                refusedCount++;
                continue;
            } else if (number != READ) {
                numbers.add(number);
            }
            assertEquals(
                    program(each, loaders.getFirst()).expectedAfter(numbers),
                    reply,
                    () -> "Number " + number + " of " + each);
        }
    }

    private static CompletionStage<String> ask(ActorSystem<Void> node, GeneratedCase target, int number) {
        return target.isEntity()
                ? ClusterSharding.get(node)
                        .entityRefFor(keyOf(target), "one")
                        .ask(replyTo -> new Request(number, replyTo), TIMEOUT)
                : AskPattern.ask(
                        Raft.get(node).ref(Request.class, target.name()),
                        replyTo -> new Request(number, replyTo),
                        TIMEOUT,
                        node.scheduler());
    }

    private void takeSnapshots(GeneratedCase target) {
        for (int node = 0; node < NODES; node++) {
            SnapshotOutcome outcome = operations()
                    .takeSnapshot(groupOf(target), contact(node), TIMEOUT)
                    .toCompletableFuture()
                    .join();
            assertEquals(Optional.empty(), outcome.trouble(), target::toString);
        }
    }

    private void changeLeader(GeneratedCase target) {
        waitAtMost(TIMEOUT)
                .alias("the leader changes")
                .until(() -> leaderOf(target).isPresent());
        Optional<NodeId> before = leaderOf(target);
        waitAtMost(TIMEOUT).alias("the leader changes").until(() -> {
            var outcome = operations()
                    .transferLeadership(groupOf(target), Optional.empty(), TIMEOUT)
                    .toCompletableFuture()
                    .join();
            return outcome.leader().isPresent() && !outcome.leader().equals(before);
        });
    }

    private Optional<NodeId> leaderOf(GeneratedCase target) {
        return operations()
                .status(groupOf(target), contact(0), TIMEOUT)
                .toCompletableFuture()
                .join()
                .group()
                .leader();
    }

    private Operations operations() {
        return Raft.get(nodes.getFirst()).operations();
    }

    private String contact(int node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private static EntityTypeKey<Request> keyOf(GeneratedCase generated) {
        return EntityTypeKey.create(Request.class, generated.name());
    }

    private static String groupOf(GeneratedCase generated) {
        return generated.isEntity() ? keyOf(generated).group() : generated.name();
    }
}
