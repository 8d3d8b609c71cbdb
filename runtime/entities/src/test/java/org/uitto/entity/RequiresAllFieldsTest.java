package org.uitto.entity;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.replicated.AskableRef;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException.Rejected;
import org.uitto.replicated.RequiresAllFields;

/** Sends commands that carry a whole state to an entity and to a single actor. */
@Tag("thorough")
class RequiresAllFieldsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Account");
    private static final String SINGLE = "single";
    private static final List<String> RECEIVERS = List.of("anna", SINGLE);

    /** Its classes are releases of one class, and share an id. */
    interface Account extends KryoSerializable {}

    record Plain(int level) implements Account {}

    record Credit(int level, long credit) implements Account {}

    @Removed("credit")
    record Announced(int level, long credit) implements Account {}

    @Removed("credit")
    record Dropped(int level) implements Account {}

    interface Command {
        ActorRef<String> replyTo();
    }

    record Put(Account account, ActorRef<String> replyTo) implements Command, RequiresAllFields, KryoSerializable {}

    record JsonPut(int level, ActorRef<String> replyTo) implements Command, RequiresAllFields {}

    record JsonPutWithId(int level, ActorRef<String> replyTo) implements Command, RequiresAllFields {}

    record Get(ActorRef<String> replyTo) implements Command, KryoSerializable {}

    record Unstash(ActorRef<String> replyTo) implements Command, KryoSerializable {}

    record Send(Account account, ActorRef<String> replyTo) implements Command, KryoSerializable {}

    record SendJson(ActorRef<String> replyTo) implements Command, KryoSerializable {}

    private final class Behavior extends ReplicatedBehavior<Command, Account, Account> {
        private final Account empty;

        Behavior(Account empty) {
            this.empty = empty;
        }

        @Override
        protected Account emptyState() {
            return empty;
        }

        @Override
        protected CommandHandler<Command, Account, Account> commandHandler() {
            return (_, command) -> {
                var effect = Effect().none();
                if (command instanceof Put put) {
                    if (stashes) {
                        return Effect().stash();
                    }
                    effect = Effect().persist(put.account());
                } else if (command instanceof RequiresAllFields) {
                    effect = Effect().persist(new Plain(1));
                } else if (command instanceof Send send) {
                    effect = effect.thenSend(Command.class, SINGLE, new Put(send.account(), node().ignoreRef()));
                } else if (command instanceof SendJson) {
                    effect = effect.thenSend(Command.class, SINGLE, new JsonPut(1, node().ignoreRef()));
                } else if (command instanceof Unstash) {
                    effect = effect.thenUnstashAll();
                }
                return effect.thenReply(command.replyTo(), Account::toString);
            };
        }

        @Override
        protected EventHandler<Account, Account> eventHandler() {
            return (_, event) -> event;
        }
    }

    private final LoopbackCluster cluster = new LoopbackCluster(
                    ConfigFactory.parseString("""
            uitto.proxy.give-up-after = 60 s
            pekko.actor.serialization-bindings { "%1$s" = jackson-json, "%2$s" = jackson-json }
            uitto.kryo.registrations."%2$s" = 3001
            """.formatted(JsonPut.class.getName(), JsonPutWithId.class.getName())),
                    "a",
                    "caller")
            .withJoining("caller");
    private volatile boolean stashes;
    private boolean hasSingleActor = true;

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aCallerRemovesAFieldOnlyIfTheLeaderDeclaresThat() {
        deploy(new Credit(0, 0));
        ActorSystem<Void> caller = cluster.startNode("caller", registrationOf(new Dropped(0)));
        for (String id : RECEIVERS) {
            put(node(), id, new Credit(1, 500));
            assertRejected("has removed credit", () -> put(caller, id, new Dropped(2)));
            assertState(id, new Credit(1, 500));
        }

        deploy(new Announced(0, 0));
        RECEIVERS.forEach(id -> assertEquals(new Announced(2, 0).toString(), put(caller, id, new Dropped(2))));
    }

    @Test
    void anotherSerializerIsRejectedOnEveryPath() {
        deploy(new Plain(0));

        for (var caller : List.of(node(), cluster.startClient("client"))) {
            RECEIVERS.forEach(id ->
                    assertRejected("Let Kryo serialize it", () -> ask(caller, id, replyTo -> new JsonPut(1, replyTo))));
            ActorRef<Command> withoutKey = Raft.get(caller).ref(Command.class, SINGLE);
            withoutKey.tell(new JsonPut(1, caller.ignoreRef()));
            withoutKey.tell(new JsonPutWithId(1, caller.ignoreRef()));
            assertEquals(new Plain(0).toString(), ask(caller, SINGLE, Get::new));
        }
        assertRejected("Let Kryo serialize it", () -> ask(node(), "anna", SendJson::new));
    }

    @Test
    void aRollbackOverwritesNoSkippedValue() {
        deploy(new Credit(0, 0));
        RECEIVERS.forEach(id -> put(node(), id, new Credit(1, 500)));

        deploy(new Plain(0));
        RECEIVERS.forEach(id -> assertRejected("could lose values", () -> put(node(), id, new Plain(2))));
    }

    @Test
    void storedCommandsWaitForAReleaseWithTheirFields() {
        stashes = true;
        hasSingleActor = false;
        deploy(new Credit(0, 0));
        ClusterSharding.get(node()).entityRefFor(KEY, "anna").tell(new Put(new Credit(1, 500), node().ignoreRef()));
        ask(node(), "anna", replyTo -> new Send(new Credit(1, 500), replyTo));

        cluster.stop("a");
        stashes = false;
        hasSingleActor = true;
        deploy(new Plain(0));
        ClusterSharding.get(node()).entityRefFor(KEY, "anna").tell(new Unstash(node().ignoreRef()));
        waitAtMost(TIMEOUT)
                .untilAsserted(() -> assertRejected("would lose its value", () -> put(node(), "anna", new Plain(2))));
        waitAtMost(TIMEOUT)
                .until(
                        () -> Raft.get(node())
                                .operations()
                                .messages()
                                .list(SINGLE, 1, TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .toString(),
                        status -> status.contains("would lose its value"));

        deploy(new Credit(0, 0));
        ask(node(), "anna", Unstash::new);
        RECEIVERS.forEach(id -> waitAtMost(TIMEOUT).untilAsserted(() -> assertState(id, new Credit(1, 500))));
    }

    private void deploy(Account empty) {
        cluster.stop("a");
        cluster.startNode(
                "a", registrationOf(empty) + """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve("journal"), folder.resolve("snapshots")));
        ClusterSharding.get(node()).init(Entity.of(KEY, _ -> new Behavior(empty)));
        if (hasSingleActor) {
            Raft.get(node()).start(ReplicatedActor.of(SINGLE, () -> new Behavior(empty)));
        }
    }

    private static String registrationOf(Account account) {
        return "uitto.kryo.registrations.\"" + account.getClass().getName() + "\" = 3000\n";
    }

    private ActorSystem<Void> node() {
        return cluster.system("a");
    }

    private void assertState(String id, Account expected) {
        assertEquals(expected.toString(), ask(node(), id, Get::new));
    }

    private static void assertRejected(String text, Runnable command) {
        Throwable failure = assertThrows(CompletionException.class, command::run);
        assertInstanceOf(Rejected.class, failure.getCause());
        assertTrue(failure.toString().contains(text), failure::toString);
    }

    private static String put(ActorSystem<?> caller, String id, Account account) {
        return ask(caller, id, replyTo -> new Put(account, replyTo));
    }

    private static String ask(ActorSystem<?> caller, String id, Function<ActorRef<String>, Command> command) {
        AskableRef<Command> receiver = id.equals(SINGLE)
                ? Raft.get(caller)
                        .withIdempotencyKey(
                                Command.class, SINGLE, UUID.randomUUID().toString())
                : ClusterSharding.get(caller).entityRefFor(KEY, id);
        return receiver.ask(command, TIMEOUT).toCompletableFuture().join();
    }
}
