package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity watches actors in a second actor system, without Pekko Cluster. */
@Tag("thorough")
class RemoteWatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration ACCEPTED_PAUSE = Duration.ofSeconds(4);
    private static final EntityTypeKey<Request> KEY = EntityTypeKey.create(Request.class, "Room");

    /** @param action "watch", "unwatch", or "ended" from the entity itself */
    record Request(String action, String path, ActorRef<String> replyTo) implements KryoSerializable {}

    private final class Room extends ReplicatedBehavior<Request, Integer, Integer> {
        private final ActorContext<Request> context;

        Room(ActorContext<Request> context) {
            this.context = context;
        }

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<Request, Integer, Integer> commandHandler() {
            return (_, request) -> {
                ActorRef<Object> actor = ActorRefResolver.get(node).resolveActorRef(request.path());
                if (request.action().equals("watch")) {
                    context.watchWith(actor, new Request("ended", request.path(), ended.ref()));
                } else if (request.action().equals("unwatch")) {
                    context.unwatch(actor);
                }
                return Effect().reply(request.replyTo(), actor.path().name());
            };
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    private ActorSystem<Void> node;
    private ActorSystem<Void> other;
    private TestProbe<String> ended;

    @BeforeEach
    void start(@TempDir Path folder) {
        var settings = ConfigFactory.parseString("""
            uitto.kryo.registrations."org.uitto.entity.RemoteWatchTest$Request" = 1300
            pekko.remote.watch-failure-detector { heartbeat-interval = 200 ms, acceptable-heartbeat-pause = %d s }
            """.formatted(ACCEPTED_PAUSE.toSeconds()));
        node = ActorSystem.create(
                Behaviors.empty(),
                "node",
                settings.withFallback(OneNode.patientSettings(folder, LoopbackCluster.nextFreePort())));
        other = ActorSystem.create(
                Behaviors.empty(), "other", OneNode.patientSettings(folder, LoopbackCluster.nextFreePort()));
        ended = TestProbe.create(node);
        ClusterSharding.get(node).init(Entity.of(KEY, _ -> Behaviors.<Request>setup(Room::new)));
    }

    @AfterEach
    void stop() {
        ActorTestKit.shutdown(other, TIMEOUT);
        ActorTestKit.shutdown(node, TIMEOUT);
    }

    private void request(String action, ActorRef<?> actor) {
        String path = ActorRefResolver.get(other).toSerializationFormat(actor);
        ClusterSharding.get(node)
                .entityRefFor(KEY, "lobby")
                .<String>ask(replyTo -> new Request(action, path, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    /** Watches a new actor, which runs its first message and then stops. */
    private ActorRef<Runnable> watched(String name) {
        ActorRef<Runnable> actor = other.systemActorOf(
                Behaviors.<Runnable>receiveMessage(task -> {
                    task.run();
                    return Behaviors.stopped();
                }),
                name,
                Props.empty());
        request("watch", actor);
        return actor;
    }

    @Test
    void noticesAnActorThatStopsOrWhoseSystemStopsButNotABusyOne() {
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        watched("idle");
        watched("busy").tell(finish::join);
        ActorRef<Runnable> unwatched = watched("unwatched");
        request("unwatch", unwatched);
        try {
            unwatched.tell(() -> {});
            watched("stopped").tell(() -> {});

            assertEquals("stopped", ended.receiveMessage(TIMEOUT));
            ended.expectNoMessage(ACCEPTED_PAUSE.plusSeconds(1));
        } finally {
            finish.complete(true);
        }
        assertEquals("busy", ended.receiveMessage(TIMEOUT));
        request("watch", unwatched);
        assertEquals("unwatched", ended.receiveMessage(TIMEOUT));
        other.terminate();
        assertEquals("idle", ended.receiveMessage(TIMEOUT));
    }

    @Test
    void refusesARemoteMessageAdapterWithTheRemedy() {
        CompletableFuture<ActorRef<Integer>> adapter = new CompletableFuture<>();
        other.systemActorOf(
                Behaviors.<String>setup(context -> {
                    adapter.complete(context.messageAdapter(Integer.class, String::valueOf));
                    return Behaviors.ignore();
                }),
                "owner",
                Props.empty());

        String error = assertThrows(CompletionException.class, () -> request("watch", adapter.join()))
                .toString();

        assertTrue(error.contains("use-unsafe-remote-features-outside-cluster = on in both systems"), error);
    }
}
