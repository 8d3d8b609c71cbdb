package org.uitto.tracing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.tracing.CommandTracer;
import org.uitto.replicated.internal.tracing.CommandTracing;

/** Tests the spans that three nodes and a client report to OpenTelemetry for a command. */
@Timeout(120)
class TracesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final String WRITE = "uitto.write";

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\""),
            NODES.toArray(String[]::new));
    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetry openTelemetry = sampling(Sampler.alwaysOn());

    private ActorSystem<Void> client;

    private OpenTelemetry sampling(Sampler sampler) {
        return OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .setSampler(sampler)
                        .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                        .build())
                .build();
    }

    @BeforeEach
    void start() {
        NODES.forEach(node -> Raft.get(cluster.startNode(node)).start(ReplicatedActor.of("counter", Counter::new)));
        client = cluster.startClient("client");
        assertEquals(1, increment().toCompletableFuture().join());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CompletionStage<Long> ask(Function<ActorRef<Long>, Counter.Command> command) {
        return AskPattern.<Counter.Command, Long>ask(
                Raft.get(client).ref(Counter.Command.class, "counter"), command::apply, TIMEOUT, client.scheduler());
    }

    private CompletionStage<Long> increment() {
        return ask(replyTo -> new Counter.Increment(1, replyTo));
    }

    private void traceAll() {
        NODES.forEach(node -> UittoTracing.bind(cluster.system(node), openTelemetry));
        UittoTracing.bind(client, openTelemetry);
    }

    /** Returns the only span with this name in the trace of {@code root}. */
    private SpanData span(Span root, String name) {
        List<SpanData> named =
                spans(root).stream().filter(span -> span.getName().equals(name)).toList();
        assertEquals(1, named.size(), () -> name + " in " + spans(root));
        return named.getFirst();
    }

    private List<SpanData> spans(Span root) {
        return exporter.getFinishedSpanItems().stream()
                .filter(span -> span.getTraceId().equals(root.getSpanContext().getTraceId()))
                .toList();
    }

    private List<SpanData> writes(Span root) {
        return spans(root).stream().filter(span -> span.getName().equals(WRITE)).toList();
    }

    private Span inSpan(Runnable work) {
        Span caller = openTelemetry.getTracer("test").spanBuilder("caller").startSpan();
        Context.current().with(caller).wrap(work).run();
        caller.end();
        return caller;
    }

    @Test
    void eachStepOfATransactionHasASpan() {
        traceAll();
        CommandTracer.Handling handling = CommandTracing.of(client)
                .tracer()
                .handled(
                        new CommandTracer.CommandLocation(new GroupId("shared-main"), new NodeId("a"), 1, 1, 1),
                        new byte[0]);

        handling.step("entities-Owner", "read", true).run();
        handling.step("entities-Pet", 1, false).run();
        handling.ended("answered");

        List<SpanData> spans = exporter.getFinishedSpanItems();
        assertEquals(
                List.of("uitto.step.read", "uitto.step.write", "uitto.handle"),
                spans.stream().map(SpanData::getName).toList());
        assertEquals(spans.get(2).getSpanId(), spans.get(1).getParentSpanId());
        assertEquals("entities-Pet", spans.get(1).getAttributes().get(SpanAttributes.GROUP));
        assertEquals("java.lang.Integer", spans.get(1).getAttributes().get(SpanAttributes.COMMAND));
    }

    @Test
    void tracesAnAskFromCallerThroughLeaderToReply() {
        traceAll();

        Span caller =
                inSpan(() -> assertEquals(2, increment().toCompletableFuture().join()));

        SpanData ask = span(caller, "uitto.ask");
        SpanData handle = span(caller, "uitto.handle");
        assertEquals(caller.getSpanContext().getSpanId(), ask.getParentSpanId());
        assertEquals(SpanKind.CLIENT, ask.getKind());
        assertEquals(Counter.Increment.class.getName(), ask.getAttributes().get(SpanAttributes.COMMAND));
        assertEquals(ask.getSpanId(), handle.getParentSpanId());
        assertEquals(SpanKind.SERVER, handle.getKind());
        assertEquals("answered", handle.getAttributes().get(SpanAttributes.OUTCOME));
        assertEquals(
                ask.getAttributes().get(SpanAttributes.SESSION),
                handle.getAttributes().get(SpanAttributes.SESSION));
        assertEquals(
                ask.getAttributes().get(SpanAttributes.NUMBER),
                handle.getAttributes().get(SpanAttributes.NUMBER));
        long index = handle.getAttributes().get(SpanAttributes.INDEX);
        List<SpanData> parts = spans(caller).stream()
                .filter(span -> span.getParentSpanId().equals(handle.getSpanId())
                        && !span.getName().equals(WRITE))
                .sorted(Comparator.comparingLong(SpanData::getStartEpochNanos))
                .toList();
        assertEquals(
                List.of("uitto.propose", "uitto.replicate", "uitto.apply"),
                parts.stream().map(SpanData::getName).toList());
        for (SpanData part : parts) {
            assertEquals("counter", part.getAttributes().get(SpanAttributes.GROUP));
            assertEquals(
                    handle.getAttributes().get(SpanAttributes.NODE),
                    part.getAttributes().get(SpanAttributes.NODE));
            assertEquals(index, part.getAttributes().get(SpanAttributes.INDEX));
            assertTrue(part.getEndEpochNanos() >= part.getStartEpochNanos(), part.toString());
        }
    }

    @Tag("thorough")
    @Test
    void eachNodeReportsAWriteSpanLinkedToItsBatch() {
        traceAll();
        waitAtMost(Duration.ofMinutes(1)).alias("the nodes know of each other").until(() -> {
            Span caller = inSpan(() -> increment().toCompletableFuture().join());
            awaitWrite(caller);
            return writes(caller).size() == 3;
        });

        Span caller = inSpan(() -> IntStream.range(0, 50)
                .mapToObj(_ -> increment().toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join));
        waitAtMost(Duration.ofMinutes(1))
                .alias("each node has written each command: " + writes(caller))
                .until(() -> writes(caller).size() == 150);

        Map<String, SpanData> handled = spans(caller).stream()
                .filter(span -> span.getName().equals("uitto.handle"))
                .collect(Collectors.toMap(SpanData::getSpanId, Function.identity()));
        for (SpanData write : writes(caller)) {
            SpanData command = Objects.requireNonNull(handled.get(write.getParentSpanId()));
            assertEquals(
                    command.getAttributes().get(SpanAttributes.INDEX),
                    write.getAttributes().get(SpanAttributes.INDEX));
            assertTrue(write.getEndEpochNanos() >= write.getStartEpochNanos(), write.toString());
            write.getLinks()
                    .forEach(link -> assertTrue(
                            handled.containsKey(link.getSpanContext().getSpanId()), "it is another command"));
        }
        assertTrue(
                writes(caller).stream().anyMatch(write -> !write.getLinks().isEmpty()),
                "some commands were written in one batch");
        for (String node : NODES) {
            assertEquals(
                    50,
                    writes(caller).stream()
                            .filter(write -> node.equals(write.getAttributes().get(SpanAttributes.NODE)))
                            .count());
        }
    }

    @Tag("thorough")
    @Test
    void aTraceHasTheSpansThatThePageShows() throws IOException {
        for (String name : List.of("a", "b", "c", "client")) {
            ActorSystem<Void> system = cluster.system(name);
            UittoTracing.bind(system, openTelemetry);
        }
        String page = Files.readString(Path.of("../../docs/operate/tracing.md"));

        waitAtMost(TIMEOUT).untilAsserted(() -> {
            Span caller = inSpan(() -> increment().toCompletableFuture().join());
            increment().toCompletableFuture().join(); // Gives the slowest node time for its write.
            String tree = treeOf(span(caller, "caller"), spans(caller));
            assertTrue(page.contains("```\n" + tree + "```"), tree);
        });
    }

    /** Lists a span and, indented, its descendants: the writes by node, after the other spans in the order of their start. */
    private static String treeOf(SpanData parent, List<SpanData> all) {
        Function<SpanData, String> writer = span -> span.getName().equals(WRITE)
                ? " on node " + span.getAttributes().get(SpanAttributes.NODE)
                : "";
        return parent.getName() + writer.apply(parent) + "\n"
                + all.stream()
                        .filter(span -> span.getParentSpanId().equals(parent.getSpanId()))
                        .sorted(Comparator.comparing(writer).thenComparingLong(SpanData::getStartEpochNanos))
                        .map(span -> treeOf(span, all).indent(2))
                        .collect(Collectors.joining());
    }

    /** Waits for at least the leader's write span. */
    private void awaitWrite(Span caller) {
        waitAtMost(Duration.ofMinutes(1))
                .alias("the leader has written it")
                .until(() -> !writes(caller).isEmpty());
    }

    @Tag("thorough")
    @Test
    void theNextLeaderContinuesTheTrace() {
        traceAll();
        Span before = inSpan(() -> increment().toCompletableFuture().join());
        SpanData first = span(before, "uitto.handle");
        String leader = first.getAttributes().get(SpanAttributes.NODE);

        CoordinatedShutdown.get(cluster.system(leader)) // Simulates a crash: there is no leadership transfer.
                .run(CoordinatedShutdown.unknownReason(), Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate()))
                .toCompletableFuture()
                .join();
        Span during =
                inSpan(() -> assertEquals(3, increment().toCompletableFuture().join()));

        List<SpanData> handled = spans(during).stream()
                .filter(span -> span.getName().equals("uitto.handle"))
                .filter(span -> !span.getAttributes().get(SpanAttributes.NODE).equals(leader))
                .toList();
        SpanData ask = spans(during).stream()
                .filter(span -> span.getName().equals("uitto.ask"))
                .findFirst()
                .orElseThrow();
        assertEquals(1, handled.size());
        assertEquals(
                List.of(),
                exporter.getFinishedSpanItems().stream()
                        .filter(span -> span.getName().equals("uitto.ask") && !isIncrement(span))
                        .toList(),
                "the proxy's internal messages are not traced");
        assertEquals(ask.getSpanId(), handled.getFirst().getParentSpanId());
        long term = handled.getFirst().getAttributes().get(SpanAttributes.TERM);
        assertNotEquals(first.getAttributes().get(SpanAttributes.TERM), term);
        assertEquals(term, ask.getEvents().getLast().getAttributes().get(SpanAttributes.TERM));
    }

    private static boolean isIncrement(SpanData ask) {
        return Counter.Increment.class.getName().equals(ask.getAttributes().get(SpanAttributes.COMMAND));
    }

    @Tag("thorough")
    @Test
    void tracesFailuresAndReads() {
        traceAll();

        Span caller = inSpan(() -> {
            assertThrows(
                    CompletionException.class,
                    () -> ask(Counter.Fail::new).toCompletableFuture().join());
            assertEquals(
                    1,
                    Raft.get(client)
                            .<Counter.Command, Long>read(
                                    "counter", Consistency.linearizable(), Counter.GetValue::new, TIMEOUT)
                            .toCompletableFuture()
                            .join());
        });

        assertEquals(StatusCode.ERROR, span(caller, "uitto.ask").getStatus().getStatusCode());
        // A rejection is not logged, so the handler runs again if the proxy has repeated the command.
        long sentCount = span(caller, "uitto.ask").getEvents().stream()
                .filter(event -> event.getName().equals("sent"))
                .count();
        List<String> outcomes = spans(caller).stream()
                .filter(span -> span.getName().equals("uitto.handle"))
                .map(span -> span.getAttributes().get(SpanAttributes.OUTCOME))
                .toList();
        assertEquals(List.of("rejected"), outcomes.stream().distinct().toList());
        assertTrue(outcomes.size() <= sentCount, outcomes + " for " + sentCount + " attempts");
        assertEquals(StatusCode.UNSET, span(caller, "uitto.read").getStatus().getStatusCode());
    }

    @Tag("thorough")
    @Test
    void tracesNothingIfUnboundUnsampledOrClosed() {
        inSpan(() -> increment().toCompletableFuture().join());
        assertEquals(1, exporter.getFinishedSpanItems().size(), "only the caller's own");
        OpenTelemetry nothing = sampling(Sampler.alwaysOff());
        UittoTracing tracing = UittoTracing.bind(client, nothing);
        assertThrows(IllegalStateException.class, () -> UittoTracing.bind(client, nothing));
        NODES.forEach(node -> UittoTracing.bind(cluster.system(node), openTelemetry));
        increment().toCompletableFuture().join();
        tracing.close();
        increment().toCompletableFuture().join();
        assertEquals(1, exporter.getFinishedSpanItems().size(), "only the caller's own");
        UittoTracing.bind(client, openTelemetry).close();
    }
}
