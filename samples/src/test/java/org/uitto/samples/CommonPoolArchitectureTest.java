package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.journal.JournalWatch;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.role.GroupStatus;
import org.uitto.samples.counter.Counter;
import org.uitto.samples.etcd.EmbeddedEtcd;
import org.uitto.samples.redis.EmbeddedRedis;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.server.ServingNode;

/** No module uses the JVM's common pool, which the application may block. The laboratory runs in its own processes and is exempt, apart from the simulation, whose seeds must run the same each time. */
@Tag("thorough")
class CommonPoolArchitectureTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                JournalWatch.class,
                GroupStatus.class,
                ReplicatedBehavior.class,
                Raft.class,
                ClusterSharding.class,
                ReplicatedTestKit.class,
                Main.class,
                ServingNode.class,
                OperatorCommand.class,
                EmbeddedRedis.class,
                EmbeddedEtcd.class,
                Counter.class,
                ClusterPreset.class
            })
    void moduleNamesAnExecutorEverywhere(Class<?> ofModule) throws Exception {
        Path module = Path.of(
                ofModule.getProtectionDomain().getCodeSource().getLocation().toURI());

        Set<String> uses;
        if (Files.isDirectory(module)) {
            uses = usesBelow(module);
        } else {
            try (FileSystem jar = FileSystems.newFileSystem(module)) {
                uses = usesBelow(jar.getPath("/"));
            }
        }

        assertTrue(
                uses.isEmpty(),
                () ->
                        "Pass an executor, or wrap the stage with CompletionStageConverter.of(system, stage). See docs/internals/mechanisms/nodes.md#threads.\n"
                                + String.join("\n", uses));
    }

    @Test
    void findsEachKindOfUse() throws Exception {
        try (InputStream in = getClass().getResourceAsStream("CommonPoolArchitectureTest$Examples.class")) {
            List<String> problems = CommonPoolUses.in(Objects.requireNonNull(in).readAllBytes()).stream()
                    .map(use -> use.substring(use.indexOf(": ") + 2))
                    .sorted()
                    .toList();

            assertEquals(
                    List.of(
                            "a stage from Pekko leaves the method",
                            "delayedExecutor uses the common pool",
                            "parallelStream uses the common pool",
                            "runAsync uses the common pool",
                            "thenApply is called with a stage from Pekko",
                            "thenRun is called with a stage from Pekko"),
                    problems);
        }
    }

    private static Set<String> usesBelow(Path root) throws Exception {
        List<Path> classes;
        try (Stream<Path> files = Files.walk(root.resolve("org/uitto"))) {
            classes = files.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> !file.startsWith(root.resolve("org/uitto/laboratory"))
                            || file.startsWith(root.resolve("org/uitto/laboratory/simulate")))
                    .toList();
        }
        assertTrue(classes.size() > 10, "too few classes in " + root);
        Set<String> uses = new TreeSet<>();
        for (Path file : classes) {
            uses.addAll(CommonPoolUses.in(Files.readAllBytes(file)));
        }
        return uses;
    }

    /** Input for the analysis. Never run. */
    @SuppressWarnings({"unused", "FutureReturnValueIgnored"})
    private static final class Examples {
        CompletionStage<Done> wrong(ActorSystem system, ActorRef actor, List<String> names) {
            CompletableFuture.runAsync(() -> {});
            CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
            names.parallelStream().forEach(system.log()::info);
            CompletionStage<Object> reply = Patterns.ask(actor, "", Duration.ZERO);
            reply.toCompletableFuture().thenApply(String::valueOf);
            Source.from(names).runWith(Sink.ignore(), system).thenRun(() -> {});
            return Source.from(names).run(system);
        }

        CompletionStage<String> right(ActorSystem system, ActorRef actor) {
            Patterns.ask(actor, "", Duration.ZERO).toCompletableFuture().join();
            return Patterns.ask(actor, "", Duration.ZERO)
                    .thenApplyAsync(String::valueOf, system.dispatcher())
                    .thenApply(String::trim);
        }
    }
}
