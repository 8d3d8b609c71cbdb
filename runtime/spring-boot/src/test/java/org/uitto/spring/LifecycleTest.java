package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.io.DefaultResourceLoader;
import org.uitto.InvalidSettings;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.backup.BackupStatus;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.spring.CounterApplication.Add;
import org.uitto.spring.CounterApplication.Counter;

@Tag("thorough")
class LifecycleTest {
    @TempDir
    private Path folder = Path.of("");

    /** An application without a web server, whose entities use another bean. */
    @ImportAutoConfiguration({UittoAutoConfiguration.class, ProblemResponses.class})
    static class Worker {
        final CompletableFuture<Boolean> wasNodeStoppedFirst = new CompletableFuture<>();
        final CompletableFuture<ActorSystem<?>> system = new CompletableFuture<>();

        @Bean
        DisposableBean database() {
            return () -> wasNodeStoppedFirst.complete(
                    system.isDone() && system.join().whenTerminated().isCompleted());
        }

        @Bean
        Entity<Add, ?> counters(DisposableBean database) {
            return CounterApplication.counters();
        }

        @Bean
        ReplicatedActor<Add> total() {
            return ReplicatedActor.of("total", Counter::new);
        }
    }

    /** Starts a {@link Worker} that lacks the optional libraries. */
    private ConfigurableApplicationContext startWorker(String... arguments) {
        return new SpringApplicationBuilder(Worker.class)
                .resourceLoader(new DefaultResourceLoader(
                        new FilteredClassLoader("io.micrometer", "io.opentelemetry", "org.springframework.http")))
                .web(WebApplicationType.NONE)
                .properties(
                        "uitto.data-directory=" + folder,
                        "uitto.proxy.give-up-after=60s",
                        "spring.main.lazy-initialization=true")
                .run(arguments);
    }

    private ConfigurableApplicationContext startOnlyNode() throws IOException {
        return startWorker("--pekko.remote.artery.canonical.port=" + PortAllocator.next());
    }

    @Test
    void aRequestInProgressIsCompletedBeforeTheNodeStops() throws Exception {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        CounterApplication.class, TemporaryNodeSettings.class)
                .run("--server.port=0", "--uitto.proxy.give-up-after=60s");
        CounterApplication application = context.getBean(CounterApplication.class);
        ActorSystem<?> system = context.getBean(ActorSystem.class);
        FutureTask<String> response = new FutureTask<>(() -> CounterApplication.request(context, "POST", "/slow"));
        new Thread(response).start();
        application.slowRequestStarted.get();

        Thread closing = new Thread(context::close);
        closing.start();
        await().during(Duration.ofMillis(500)).until(() -> closing.isAlive() && !response.isDone());
        application.slowRequestReleased.complete(true);
        closing.join();

        assertEquals("200 1", response.get());
        assertTrue(system.whenTerminated().isCompleted());
        assertFalse(Files.exists(Path.of(system.settings().config().getString("uitto.data-directory"))));
    }

    @Test
    void hostsAllBeansAndStopsBeforeTheBeansThatTheyUse() throws Exception {
        Worker worker;
        try (ConfigurableApplicationContext context = startOnlyNode()) {
            worker = context.getBean(Worker.class);
            worker.system.complete(context.getBean(ActorSystem.class));

            await().untilAsserted(() -> assertEquals(
                    "[shared-main, total]", context.getBean(Raft.class).groups().toString()));
            assertEquals(
                    List.of(),
                    Stream.of("uittoMetrics", "uittoTracing", ProblemResponses.class.getName())
                            .filter(context::containsBean)
                            .toList());
        }

        assertTrue(worker.wasNodeStoppedFirst.get());
    }

    @Test
    void aNodeWithoutAQuorumIsLiveButNotReady() throws IOException {
        String members = "a=127.0.0.1:" + PortAllocator.next() + ",b=127.0.0.1:" + PortAllocator.next();
        try (ConfigurableApplicationContext context = startWorker("--uitto.node=a", "--uitto.members=" + members)) {
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);

            assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
            assertEquals(LivenessState.CORRECT, availability.getLivenessState());
        }
    }

    @Test
    void aClientHostsNothingAndIsReady() throws IOException {
        try (ConfigurableApplicationContext context =
                startWorker("--uitto.contact-points=127.0.0.1:" + PortAllocator.next())) {
            assertEquals(List.of(), context.getBean(Raft.class).groups());
            assertEquals(
                    ReadinessState.ACCEPTING_TRAFFIC,
                    context.getBean(ApplicationAvailability.class).getReadinessState());
        }
    }

    @Test
    void theApplicationStopsWithItsActorSystem() throws IOException {
        ConfigurableApplicationContext context = startOnlyNode();
        ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);

        context.getBean(ActorSystem.class).terminate();

        await().until(() -> !context.isActive());
        assertEquals(LivenessState.BROKEN, availability.getLivenessState());
        assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
    }

    private static int add(ConfigurableApplicationContext context, int amount) {
        return context.getBean(ClusterSharding.class)
                .entityRefFor(CounterApplication.KEY, "a")
                .<Integer>askWithStatus(replyTo -> new Add(amount, replyTo), CounterApplication.TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aNewNodeIsRestoredFromContinuousBackups() throws IOException {
        String port = "--pekko.remote.artery.canonical.port=" + PortAllocator.next();
        Path backups = folder.resolve("backups");
        String lost = "--uitto.data-directory=" + folder.resolve("lost");
        try (var context =
                startWorker(port, lost, "--uitto.backup.location=" + backups, "--uitto.backup.interval=PT1S")) {
            add(context, 2);
            Instant written = Instant.now();
            var operations = context.getBean(Raft.class).operations();
            await().until(() -> operations
                    .backups()
                    .status(CounterApplication.TIMEOUT)
                    .toCompletableFuture()
                    .join()
                    .flatMap(BackupStatus::lastPoint)
                    .filter(written::isBefore)
                    .isPresent());
        }

        String fresh = "--uitto.data-directory=" + folder.resolve("fresh");
        try (var context = startWorker(port, fresh, "--uitto.backup.restore-from=" + backups)) {
            assertEquals(5, add(context, 3));
        }
    }

    /** A process whose node shuts down without being asked to. */
    static final class FailingNode {
        private FailingNode() {}

        public static void main(String[] arguments) {
            ActorSystem<?> system = new SpringApplicationBuilder(Worker.class, TemporaryNodeSettings.class)
                    .web(WebApplicationType.NONE)
                    .run()
                    .getBean(ActorSystem.class);
            CoordinatedShutdown.get(system).run(CoordinatedShutdown.unknownReason());
        }
    }

    @Test
    void theProcessOfAFailedNodeReportsAFailure() throws Exception {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FailingNode.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertEquals(1, process.waitFor());
            assertTrue(Files.readString(log).contains("so the application stops"), Files.readString(log));
        } finally {
            process.destroyForcibly();
        }
    }

    static class OwnSystem {
        @Bean
        @Lazy
        ActorSystem<Void> ownSystem() {
            throw new AssertionError("Nothing uses it");
        }
    }

    @Test
    void aSecondActorSystemIsRefused() {
        SpringApplicationBuilder application = new SpringApplicationBuilder(
                        Worker.class, OwnSystem.class, TemporaryNodeSettings.class)
                .web(WebApplicationType.NONE);

        Exception failure =
                assertThrows(Exception.class, () -> application.run().close());

        String cause = NestedExceptionUtils.getMostSpecificCause(failure).toString();
        assertTrue(cause.contains("ownSystem") && cause.contains("systemActorOf"), cause);
    }

    @Test
    void aRefusedStartReleasesThePort() throws IOException {
        String port = "--pekko.remote.artery.canonical.port=" + PortAllocator.next();

        Exception failure = assertThrows(Exception.class, () -> startWorker(port, "--uitto.raft.dispatcher=none"));

        assertEquals(
                InvalidSettings.class,
                NestedExceptionUtils.getMostSpecificCause(failure).getClass());
        startWorker(port).close();
    }
}
