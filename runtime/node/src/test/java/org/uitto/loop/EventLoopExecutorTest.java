package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the executor settings of {@code config/cluster.conf} in an actor system, with real sockets. */
@Timeout(120)
class EventLoopExecutorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final Config PROFILE = ConfigFactory.parseString(
                    "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }")
            .withFallback(
                    ConfigFactory.parseFile(Path.of("../../config/cluster.conf").toFile()));

    @ParameterizedTest
    @ValueSource(strings = {"remote", "local"})
    void oneThreadRunsTheActorsAndWaitsForTheSockets(String provider) throws Exception {
        String name = "one-loop-" + provider;
        ActorSystem<Void> system = start(
                name,
                ConfigFactory.parseString("pekko.actor.provider = " + provider).withFallback(PROFILE));
        echo(system);
        TestProbe.create(system) // The auxiliary thread exits once the loop has taken over.
                .awaitAssert(TIMEOUT, () -> {
                    assertEquals(Set.of(loopOf(name)), namesOfThreadsThatWaitForSockets(name));
                    return null;
                });
        echo(system);
        assertTrue(loopOf(name).endsWith(EventLoop.THREAD_SUFFIX));
        List<Thread> loops = threads(name)
                .filter(thread -> thread.getName().endsWith(EventLoop.THREAD_SUFFIX))
                .toList();
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
        for (Thread loop : loops) {
            loop.join(TIMEOUT.toMillis());
            assertFalse(loop.isAlive());
        }
    }

    @Test
    void usesAuxiliaryThreadsWithMoreThanOneSelector() throws Exception {
        ActorSystem<Void> system = start(
                "two-selectors",
                ConfigFactory.parseString("pekko.io.tcp.nr-of-selectors = 2").withFallback(PROFILE));
        echo(system);
        assertEquals(
                0,
                namesOfThreadsThatWaitForSockets("two-selectors").stream()
                        .filter(name -> name.endsWith(EventLoop.THREAD_SUFFIX))
                        .count());
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static ActorSystem<Void> start(String name, Config config) {
        return ActorSystem.create(
                Behaviors.empty(),
                name,
                config.withFallback(ConfigFactory.load()).resolve());
    }

    private static void echo(ActorSystem<?> system) throws Exception {
        Tcp tcp = Tcp.get(Adapter.toClassic(system));
        Tcp.ServerBinding binding = tcp.bind("127.0.0.1", 0)
                .to(Sink.foreach(connection -> connection.handleWith(Flow.of(ByteString.class), system)))
                .run(system)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        CompletionStage<ByteString> answer = Source.repeat(ByteString.fromString("0123456789"))
                .take(10_000)
                .via(tcp.outgoingConnection("127.0.0.1", binding.localAddress().getPort()))
                .toMat(Sink.fold(ByteString.emptyByteString(), ByteString::concat), Keep.right())
                .run(system);
        assertEquals(
                100_000, answer.toCompletableFuture().get(60, TimeUnit.SECONDS).size());
        binding.unbind().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static String loopOf(String system) {
        return threads(system)
                .map(Thread::getName)
                .filter(name -> name.endsWith(EventLoop.THREAD_SUFFIX))
                .collect(Collectors.joining(" and "));
    }

    private static Set<String> namesOfThreadsThatWaitForSockets(String system) {
        return threads(system)
                .filter(thread -> Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals("sun.nio.ch.SelectorImpl")))
                .map(Thread::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<Thread> threads(String system) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(system + "-"));
    }
}
