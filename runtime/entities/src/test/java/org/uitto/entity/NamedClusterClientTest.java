package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException;

/** A client that sets {@code uitto.cluster} uses only that cluster. */
@Tag("thorough")
class NamedClusterClientTest {
    private static final EntityTypeKey<RecordCommand<User>> KEY = RecordBehavior.typeKey("User");
    private static final User ANNA = new User("Anna");

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final int port = PortAllocator.next();

    record User(String name) implements KryoSerializable {}

    private ActorSystem<Void> start(String settings) {
        Config config = ConfigFactory.parseString(
                "include required(classpath(\"uitto.conf\"))\nuitto.proxy.give-up-after = 60 s\n" + settings);
        systems.add(ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(config)));
        return systems.getLast();
    }

    private ActorSystem<Void> client(String name) {
        return start("uitto.contact-points = [\"127.0.0.1:" + port + "\"]\n"
                + (name.isEmpty() ? "" : "uitto.cluster = " + name));
    }

    private static BlockingRecords<User> users(ActorSystem<?> system) {
        return Records.of(system, KEY).blocking().withTimeout(Duration.ofSeconds(30));
    }

    private static void assertRefused(Executable request) {
        String message =
                assertThrows(ReplicationException.Rejected.class, request).toString();
        assertTrue(message.contains("belongs to the cluster \"production\""), message);
    }

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    @Test
    void onlyAClientOfAnotherClusterIsRefused(@TempDir Path folder) {
        ActorSystem<Void> node = start("""
                uitto { cluster = production, node = a, members.a = "127.0.0.1:%d", data-directory = "%s" }
                """.formatted(port, folder));
        ClusterSharding.get(node).init(Entity.of(KEY, context -> new RecordBehavior<User>(context) {}));
        users(node).create("anna", ANNA);

        ActorSystem<Void> staging = client("staging");
        assertRefused(() -> users(staging).delete("anna"));
        assertRefused(() -> users(staging).get("anna"));
        assertRefused(() ->
                Transactions.of(staging).withTimeout(Duration.ofSeconds(30)).run(tx -> tx.delete(KEY, "anna")));
        assertRefused(() -> users(client("uitto")).delete("anna"));

        assertEquals(Optional.of(ANNA), users(client("")).get("anna"));
        assertTrue(users(client("production")).delete("anna"));
    }
}
