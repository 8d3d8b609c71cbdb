package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.laboratory.internal.run.Latencies;

/** Runs an application as a process of a {@link ServiceCluster}, which sends it one request in each input line. */
final class ServiceProcess {
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Replies with the bytes that the process has allocated on its heap so far. */
    static final String ALLOCATED = "allocated";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final String SHARED_LOG = "uitto.entities.shared-log";

    /** The entity types of a benchmark, and its loads. */
    interface Application {
        /** Returns a request for each type. The node has started when all of them have succeeded. */
        List<Supplier<CompletionStage<?>>> firstRequests();

        /** Returns the reply to the words of an input line. */
        String handle(String[] request) throws Exception;
    }

    private ServiceProcess() {}

    /** Replies once the node has started, and then to each line. Halts the process at the end of the input, or after a failure. */
    static void serve(String settings, Function<ActorSystem<Void>, Application> factory) {
        try {
            ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto", load(settings));
            Application application = factory.apply(system);
            application.firstRequests().stream()
                    .map(request ->
                            untilDone(system, request, System.nanoTime()).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
            System.out.println(PerformanceProcess.REPLY);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(PerformanceProcess.REPLY
                        + (line.equals(ALLOCATED)
                                ? ManagementFactory.getPlatformMXBean(ThreadMXBean.class)
                                        .getTotalThreadAllocatedBytes()
                                : application.handle(line.split(" ", -1))));
            }
        } catch (Exception e) {
            System.err.println("A node of the benchmark failed: " + e);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    /** Adds a shared log, unless the jar is of a Uitto version without that setting. A system property overrides it. */
    private static Config load(String settings) {
        Config own = ConfigFactory.parseString(settings);
        return ConfigFactory.load(
                ConfigFactory.defaultReference().hasPath(SHARED_LOG)
                        ? own.withValue(SHARED_LOG, ConfigValueFactory.fromAnyRef("main"))
                        : own);
    }

    /** Retries, because the other nodes may not have started yet. */
    private static CompletionStage<Boolean> untilDone(
            ActorSystem<?> system, Supplier<CompletionStage<?>> request, long startNanos) {
        return request.get()
                .thenApply(_ -> true)
                .exceptionallyComposeAsync(
                        failure -> System.nanoTime() - startNanos < START_TIMEOUT.toNanos()
                                ? untilDone(system, request, startNanos)
                                : CompletableFuture.failedFuture(failure),
                        system.executionContext());
    }

    /** Runs a load whose request ends with the calls in flight and the seconds, and returns the reply to it. */
    static <Reply> String measure(ActorSystem<?> system, String[] request, Supplier<CompletionStage<Reply>> call)
            throws Exception {
        Latencies<Reply> replies = new Latencies<>();
        Latencies.Phase phase = replies.measure(
                system,
                call,
                Integer.parseInt(request[request.length - 2]),
                Latencies.lasting(Duration.ofSeconds(Integer.parseInt(request[request.length - 1]))));
        try {
            replies.requireNoFailure();
        } catch (IllegalStateException failures) {
            System.err.println(String.join(" ", request) + ": " + failures.getMessage());
        }
        return describe(phase, replies.failed());
    }

    /** Returns the reply to a load, as {@link ServiceCluster#run} reads it. */
    static String describe(Latencies.Phase phase, long failedCount) {
        Histogram nanos = phase.latencyNanos();
        ByteBuffer bytes = ByteBuffer.allocate(nanos.getNeededByteBufferCapacity());
        int length = nanos.encodeIntoByteBuffer(bytes);
        return phase.perSecond() + " " + failedCount + " "
                + Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
    }
}
