package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.metrics.UittoMetrics;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SentMessage;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;
import org.uitto.tracing.UittoTracing;

/** The parts of durable messages that a simulation lacks: references, traces, metrics, streams and other serializers. */
@Tag("thorough")
@Timeout(180)
class MessagesOnNodesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Appends each note to its state, which Kryo does not serialize, and passes it on. */
    private static final class Forwarder extends ReplicatedBehavior<Peer.Command, String, String> {
        private final RecipientRef<Peer.Command> next;

        Forwarder(RecipientRef<Peer.Command> next) {
            this.next = next;
        }

        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Peer.Command, String, String> commandHandler() {
            return (_, command) -> command instanceof Peer.Control query
                    ? Effect().none().thenReply(query.replyTo(), String::length)
                    : Effect().persist(((Peer.Note) command).text()).thenSend(next, command);
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return String::concat;
        }
    }

    @TempDir
    private static Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(
            Peer.REGISTRATIONS.withFallback(
                    ConfigFactory.parseString("uitto { messages.max-attempts = 1, metrics.interval = 100 ms }\n"
                            + "uitto.log.snapshot-store = uitto.snapshot-store\nuitto.snapshot-store.directory = "
                            + ConfigUtil.quoteString(
                                    folder.resolve(UUID.randomUUID().toString()).toString()))),
            "a");
    private final ActorSystem<Void> system = cluster.startNode(
            "a",
            "pekko.actor.default-dispatcher { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 4 }");
    private final Raft raft = Raft.get(system);
    private final ClusterSharding sharding = ClusterSharding.get(system);
    private final EntityRef<Peer.Command> entity = sharding.entityRefFor(Peer.keyOf("A"), "x");
    private final ReplicatedActor<Peer.Command> second = ReplicatedActor.of("second", () -> new Forwarder(entity));

    @BeforeEach
    void start() {
        sharding.init(Entity.of(Peer.keyOf("A"), context -> new Peer("A/" + context.getEntityId(), _ -> false)));
        ActorRef<Peer.Command> next = raft.start(second);
        raft.start(ReplicatedActor.of("first", () -> new Forwarder(next)));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private void send(String text) {
        join(entity.<Integer>ask(replyTo -> new Peer.Emit(List.of("first"), List.of(text), replyTo), TIMEOUT));
    }

    @Test
    void aTraceFollowsAMessageAndMetricsCountIt() {
        InMemorySpanExporter exporter = InMemorySpanExporter.create();
        OpenTelemetry telemetry = OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                        .build())
                .build();
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        UittoTracing.bind(system, telemetry);
        UittoMetrics.bind(system, registry);
        join(entity.ask(Peer.Get::new, TIMEOUT));
        Span caller = telemetry.getTracer("test").spanBuilder("caller").startSpan();

        Context.current().with(caller).wrap(() -> send("unhandled")).run();

        waitAtMost(TIMEOUT).untilAsserted(() -> {
            assertEquals(
                    4,
                    exporter.getFinishedSpanItems().stream()
                            .filter(span -> span.getTraceId()
                                            .equals(caller.getSpanContext().getTraceId())
                                    && span.getName().equals("uitto.handle"))
                            .count());
            assertEquals(1, registry.get("uitto.messages.parked").gauge().value());
        });
    }

    /** The first message to a group waits for a timer. */
    @Test
    void aBlockedDefaultDispatcherDoesNotStopMessages() {
        join(entity.ask(Peer.Get::new, TIMEOUT));
        int threadCount = system.settings()
                .config()
                .getInt("pekko.actor.default-dispatcher.thread-pool-executor.fixed-pool-size");
        Semaphore done = new Semaphore(0);
        try {
            for (int i = 0; i < threadCount; i++) {
                system.executionContext().execute(done::acquireUninterruptibly);
            }
            waitAtMost(TIMEOUT).until(() -> done.getQueueLength() == threadCount);

            send("abc");

            waitAtMost(TIMEOUT)
                    .untilAsserted(() -> assertEquals(
                            List.of("abc"),
                            join(entity.ask(Peer.Get::new, TIMEOUT)).texts("received", "A/x")));
        } finally {
            done.release(threadCount);
        }
    }

    @Test
    void streamsAndSnapshotsOfASingleActorHaveItsOwnValues() {
        send("abc");
        waitAtMost(TIMEOUT)
                .until(() -> !join(entity.ask(Peer.Get::new, TIMEOUT))
                        .texts("received", "A/x")
                        .isEmpty());

        assertEquals(
                List.of("abc"),
                join(Events.of(system)
                        .currentEvents(String.class, "second", EventOffset.NONE)
                        .map(EventEnvelope::event)
                        .runWith(Sink.seq(), system)));
        assertEquals(
                Optional.empty(),
                join(raft.operations()
                                .takeSnapshot(
                                        "second", raft.operations().contacts().getFirst(), TIMEOUT))
                        .trouble());
        join(raft.stop("second"));
        ActorRef<Peer.Command> restarted = raft.start(second);
        assertEquals(
                3,
                join(AskPattern.<Peer.Command, Integer>ask(
                        restarted, replyTo -> new Peer.Control("", replyTo), TIMEOUT, system.scheduler())));
    }

    @Test
    void theTestKitReportsMessagesAndRefusesOrdinaryActors() {
        Peer.Note note = new Peer.Note("solo", List.of(), "abc");
        var kit = EventSourcedBehaviorTestKit.<Peer.Command, Peer.Line, Peer.Lines>create(
                system, new Peer("solo", _ -> false).ported());
        assertEquals(
                List.of(SentMessage.to("next", note)),
                kit.runCommand(new Peer.Note("", List.of("next"), "abc")).sent());
        assertThrows(
                IllegalArgumentException.class,
                () -> ReplicatedBehaviorTestKit.of(new Forwarder(system.ignoreRef()))
                        .handle("", note));
    }
}
