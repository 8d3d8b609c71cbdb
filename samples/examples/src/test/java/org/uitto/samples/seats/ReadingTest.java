package org.uitto.samples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.uitto.internal.testing.Waiting.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.Readiness;
import org.uitto.ReplicatedActor;
import org.uitto.health.Live;
import org.uitto.internal.testing.OneNode;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.counter.Counter;
import org.uitto.samples.counter.Counter.Value;
import org.uitto.samples.seats.Seats.Buy;
import org.uitto.samples.seats.Seats.Command;
import org.uitto.samples.seats.Seats.Hold;
import org.uitto.samples.seats.Seats.Ticket;
import org.uitto.tools.clusterpage.ClusterPage;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;

/** The asks and reads that the documentation shows, on a real node. */
@Timeout(120)
@Tag("thorough")
class ReadingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder = Path.of("");

    private ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "none");

    @BeforeEach
    void start() throws IOException {
        system.terminate();
        system = ActorSystem.create(Behaviors.empty(), "page", OneNode.settings(folder, LoopbackPorts.one()));
    }

    @AfterEach
    void stop() throws Exception {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void readsAtEachLevel() {
        ActorRef<Counter.Command> counter = Raft.get(system).start(ReplicatedActor.of("counter", Counter::new));
        get(AskPattern.<Counter.Command, Value>ask(
                counter, replyTo -> new Counter.Add(5, replyTo), TIMEOUT, system.scheduler()));

        Raft raft = Raft.get(system);
        CompletionStage<Value> fresh =
                raft.read("counter", Consistency.linearizable(), Counter.Get::new, Duration.ofSeconds(10));
        CompletionStage<Value> secondsOld = raft.read(
                "counter", Consistency.boundedStale(Duration.ofSeconds(5)), Counter.Get::new, Duration.ofSeconds(10));
        CompletionStage<Value> whateverIsHere =
                raft.read("counter", Consistency.local(), Counter.Get::new, Duration.ofSeconds(10));

        assertEquals(5, get(fresh).value());
        assertEquals(5, get(secondsOld).value());
        assertEquals(5, get(whateverIsHere).value());

        CompletionStage<ReadToken> mine = raft.token("counter", Duration.ofSeconds(10));
        CompletionStage<Value> withMine = mine.thenCompose(
                token -> raft.read("counter", Consistency.after(token), Counter.Get::new, Duration.ofSeconds(10)));
        assertEquals(5, get(withMine).value());

        CompletionStage<Value> changes = raft.read(
                "counter",
                Consistency.local(),
                (ActorRef<Value> replyTo) -> new Counter.Add(1, replyTo),
                Duration.ofSeconds(10));
        CompletionException refused = assertThrows(CompletionException.class, () -> get(changes));
        assertInstanceOf(ReplicationException.Rejected.class, refused.getCause());
    }

    @Test
    void servesReadinessAndLiveness() throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

        HttpServer server = HttpServer.create(address, 0);
        server.createContext("/ready", exchange -> {
            Readiness readiness = Raft.get(system)
                    .operations()
                    .readiness(Duration.ofSeconds(1))
                    .toCompletableFuture()
                    .join();
            exchange.sendResponseHeaders(readiness.isReady() ? 200 : 503, 0);
            exchange.getResponseBody()
                    .write(String.join("\n", readiness.reasons()).getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.createContext("/live", exchange -> {
            boolean isLive = new Live(Adapter.toClassic(system))
                    .get()
                    .toCompletableFuture()
                    .join();
            exchange.sendResponseHeaders(isLive ? 200 : 503, -1);
            exchange.close();
        });
        server.start();
        try {
            URI ready = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/ready");
            HttpResponse<String> unready = HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.ofString());
            assertEquals(503, unready.statusCode());
            assertFalse(unready.body().isBlank());
            assertEquals(200, statusOf(ready.resolve("/live")));

            Raft.get(system).start(ReplicatedActor.of("counter", Counter::new));
            await().until(() -> statusOf(ready) == 200);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void servesTheClusterPage() throws Exception {
        WebAddress own = new WebAddress("127.0.0.1", LoopbackPorts.one());
        Map<String, WebAddress> nodes = Map.of("a", own);

        ClusterPage page = ClusterPage.start(system, nodes, Optional.empty());
        SameOriginFilter guard = new SameOriginFilter(own, List.copyOf(nodes.values()));
        CompletionStage<ServerBinding> served = Http.get(system)
                .newServerAt("127.0.0.1", own.port())
                .bind(guard.around(Directives.pathPrefix("cluster", page::route)));

        get(served);
        assertEquals(200, statusOf(URI.create("http://127.0.0.1:" + own.port() + "/cluster/")));
    }

    private static int statusOf(URI page) throws Exception {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void anErrorReplyFailsTheAsk() throws Exception {
        BlockingQueue<Ticket> printed = new LinkedBlockingQueue<>();
        ActorRef<TicketDesk.Print> printer = system.systemActorOf(
                Behaviors.<TicketDesk.Print>receiveMessage(print -> {
                    printed.add(print.ticket());
                    print.replyTo().tell(new TicketDesk.Done(print.ticket().seat()));
                    return Behaviors.same();
                }),
                "printer",
                Props.empty());
        system.systemActorOf(TicketDesk.create(printer), "desk", Props.empty());
        ActorRef<Command> seats = Raft.get(system).ref(Command.class, "seats");

        CompletionStage<String> held = AskPattern.askWithStatus(
                seats, replyTo -> new Hold("12a", "Ann", replyTo), TIMEOUT, system.scheduler());
        assertEquals("Yours until", get(held).substring(0, 11));
        CompletionStage<String> taken = AskPattern.askWithStatus(
                seats, replyTo -> new Hold("12a", "Bob", replyTo), TIMEOUT, system.scheduler());
        CompletionException no = assertThrows(CompletionException.class, () -> get(taken));
        assertInstanceOf(StatusReply.ErrorMessage.class, no.getCause());

        CompletionStage<String> sold =
                AskPattern.askWithStatus(seats, replyTo -> new Buy("12a", "Ann", replyTo), TIMEOUT, system.scheduler());
        assertEquals("Sold", get(sold));
        assertEquals(new Ticket("12a", "Ann"), printed.poll(60, TimeUnit.SECONDS));
    }
}
