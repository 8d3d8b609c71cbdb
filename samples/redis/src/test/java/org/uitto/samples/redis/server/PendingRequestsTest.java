package org.uitto.samples.redis.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.redis.BlockingCalls;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.replica.ReplicatedRedis;
import org.uitto.samples.redis.replica.Request;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.server.ReplicaHaltDetector;
import org.uitto.tools.server.ServiceSettings;
import org.uitto.tools.server.ServingNode;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** Blocked clients when the node loses leadership or the outcome of their request is unknown. */
@Tag("thorough")
@Timeout(120)
@SuppressWarnings("NullAway.Init") // Set before each test.
class PendingRequestsTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private ActorSystem<Void> system;
    private RedisServer server;
    private URI uri;

    /** Starts a server that is not notified of leader changes. */
    @BeforeEach
    void start(@TempDir Path data) {
        Config settings = ConfigFactory.parseString("uitto-redis.cluster = on")
                .withFallback(ServingNode.singleNodeConfig(data, "redis"));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), LoopbackPorts.one());
        uri = URI.create("redis://" + ServiceSettings.contact(address));
        system = ActorSystems.start(settings, Behaviors.empty());
        server = new RedisServer(system, RedisSettings.of(settings), address);
        server.start().join();
        ReplicaHaltDetector.of(
                        system,
                        List.of(ReplicatedRedis.NAME),
                        CompletableFuture.completedFuture(address),
                        server.store()::pingLeaders)
                .ready()
                .join();
        server.execute(server.store()::open);
    }

    @AfterEach
    void stop() {
        server.stop();
        ActorSystems.stop(system);
    }

    /** Returns a client without a real connection. */
    static Client client() {
        return new Client(0, new EmbeddedChannel(), 1024, 0, _ -> {});
    }

    private CompletableFuture<Object> ask(Protocol.Command command, String... arguments) {
        return BlockingCalls.call(() -> {
            try (Jedis client = new Jedis(uri, TIMEOUT_MILLIS)) {
                client.getConnection().setTimeoutInfinite();
                return client.sendCommand(command, arguments);
            }
        });
    }

    @Test
    void aBlockedClientTimesOutEvenWithoutALeader() throws InterruptedException {
        try (Jedis client = new Jedis(uri, TIMEOUT_MILLIS)) {
            CompletableFuture<Object> popping = ask(Protocol.Command.BLPOP, "jobs", "3");
            awaitBlocked(client, 1);
            CompletableFuture<Object> reading = ask(Protocol.Command.XREAD, "BLOCK", "0", "STREAMS", "news", "$");
            awaitBlocked(client, 2);

            server.execute(() -> server.requests().onLeadershipLost(0, Long.MAX_VALUE, List.of(1L, 2L), List.of()));

            CompletionException refused = assertThrows(CompletionException.class, reading::join);
            assertTrue(String.valueOf(refused.getMessage()).contains("UNBLOCKED force unblock"), refused::toString);
            assertNull(popping.join());
        }
    }

    private static void awaitBlocked(Jedis client, int count) {
        await().until(() -> client.info("clients").contains("blocked_clients:" + count));
    }

    @Test
    void aBlockedRequestWithUnknownOutcomeConsumesNoElement() {
        Request request =
                Request.command(1_000_000, false, List.of(Bytes.of("BLPOP"), Bytes.of("jobs"), Bytes.of("0")));
        Raft.get(system)
                .<ReplicatedRedis.Task, ReplicatedRedis.Answers>read(
                        ReplicatedRedis.NAME,
                        Consistency.linearizable(),
                        replyTo -> new ReplicatedRedis.Execute("default", List.of(request), replyTo),
                        Duration.ofMillis(TIMEOUT_MILLIS))
                .toCompletableFuture()
                .join();
        RequestBatcher.Batch batch = new RequestBatcher.Batch(false);
        batch.requests.add(new PendingRequest(client(), request, 0));

        Throwable late = new ReplicationException.UnknownOutcome("It took too long");
        server.execute(() -> server.requests().onBatchOutcome(0, new RequestBatcher.BatchOutcome(batch, null, late)));

        try (Jedis client = new Jedis(uri, TIMEOUT_MILLIS)) {
            client.rpush("jobs", "this");
            assertEquals(List.of("this"), client.lrange("jobs", 0, -1));
        }
    }
}
