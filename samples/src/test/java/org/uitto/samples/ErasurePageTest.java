package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.FileSearch;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the code and the commands of docs/guide/erasure.md, on an entity whose cached reply also holds its data. */
@Tag("thorough")
@Timeout(300)
@Tag("acceptance")
class ErasurePageTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.samples.ErasurePageTest$Move" = 5001
              "org.uitto.samples.ErasurePageTest$Address" = 5002
            }
            """;

    @TempDir
    private Path folder = Path.of("");

    record Move(String street, ActorRef<Address> replyTo) implements KryoSerializable {}

    record Address(String street) implements KryoSerializable {}

    static class Customer extends ReplicatedBehavior<Move, Address, Address> {
        static final EntityTypeKey<Move> KEY = EntityTypeKey.create(Move.class, "Customer");

        @Override
        protected Address emptyState() {
            return new Address("");
        }

        @Override
        protected CommandHandler<Move, Address, Address> commandHandler() {
            return (_, move) -> Effect().persist(new Address(move.street())).thenReply(move.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Address, Address> eventHandler() {
            return (_, moved) -> moved;
        }
    }

    private static CompletionStage<ErasureStatus> eraseAnna(ActorSystem<?> system) {
        EntityErasure erasure = EntityErasure.of(system);
        CompletionStage<ErasureStatus> status = erasure.erase(Customer.KEY, "anna", Duration.ofSeconds(30))
                .thenCompose(_ -> erasure.awaitCompletion(Customer.KEY, "anna", Duration.ofMinutes(5)));
        return status;
    }

    @Test
    void theApiAndTheCommandLeaveNoDataInAnyFile() throws IOException {
        Config settings = ConfigFactory.parseString(REGISTRATIONS + """
                uitto.erasure.delay = 10 ms
                uitto.entities.groups = 2
                uitto.journal { segment-size = 1 MiB, reserve = 1 MiB }
                """)
                .withFallback(OneNode.settings(folder, LoopbackPorts.one()));
        try (NodeInThisProcess node = NodeInThisProcess.start(folder, settings)) {
            ClusterSharding.get(node.system()).init(Entity.of(Customer.KEY, _ -> new Customer()));
            move(node, "anna", "1 Hidden Lane");
            move(node, "ben", "2 Private Road");

            assertRuns(node, 1, "\"not-erased\"", "erase", "Customer", "ben", "--json");
            assertTrue(FileSearch.isInAnyFile(folder, "Private"));

            assertRuns(
                    node,
                    0,
                    "Customer \"ben\" is erased from the disks of all members. Backups may still contain it.",
                    "erase",
                    "Customer",
                    "ben",
                    "--yes");
            assertFalse(FileSearch.isInAnyFile(folder, "Private"));
            assertTrue(FileSearch.isInAnyFile(folder, "Hidden"));

            move(node, "ben", "3 Secret Street");
            assertRuns(node, 0, "does not cover data that was stored under this id after", "erase", "Customer", "ben");
            assertTrue(FileSearch.isInAnyFile(folder, "Secret"));
            assertRuns(node, 0, "is erased from the disks", "erase", "Customer", "ben", "--yes");
            assertFalse(FileSearch.isInAnyFile(folder, "Secret"));

            assertTrue(eraseAnna(node.system()).toCompletableFuture().join().isComplete());
            assertFalse(FileSearch.isInAnyFile(folder, "Hidden"));
            assertRuns(node, 1, "Did you mean", "erase", "Costumer", "ben");
            assertReportsWhatItFinds(node);
        }
    }

    private void assertReportsWhatItFinds(NodeInThisProcess node) {
        move(node, "j\u00f6rg", "4 Low Street");
        assertRuns(
                node,
                2,
                "Argument 3 has a character that this locale",
                "erase",
                "Customer",
                "j\ufffd\ufffdrg",
                "--yes");
        EntityErasure.of(node.system())
                .erase(Customer.KEY, "j\u00f6rg\r", Duration.ofSeconds(30))
                .toCompletableFuture()
                .join();
        for (String id : List.of("j\u00f6rg\r", "\ufeffj\u00f6rg", "j\u00f6rg ", "j\u00f6rg\u00a0\r")) {
            assertRuns(node, 2, "a list with CRLF", "erase", "Customer", id, "--yes");
        }
        assertRuns(
                node,
                1,
                "\"result\":\"not-found\",\"found\":\"nothing\"",
                "erase",
                "Customer",
                "Jorg",
                "--yes",
                "--json");
        assertRuns(
                node,
                0,
                "is complete on all members. If the entity has ever existed",
                "erase",
                "Customer",
                "Jorg",
                "--yes");
        assertRuns(node, 0, "Found the entity's state.", "erase", "Customer", "j\u00f6rg", "--yes");
        assertRuns(
                node,
                0,
                "but an earlier erasure. That may have found nothing",
                "erase",
                "Customer",
                "j\u00f6rg",
                "--yes");

        move(node, " spaced", "5 Old Street");
        ClusterSharding.get(node.system())
                .entityRefFor(Customer.KEY, " spaced")
                .delete(Duration.ofSeconds(30))
                .toCompletableFuture()
                .join();
        assertRuns(node, 0, "but events from before its deletion.", "erase", "Customer", " spaced", "--yes");
    }

    static void move(NodeInThisProcess node, String id, String street) {
        ClusterSharding.get(node.system())
                .entityRefFor(Customer.KEY, id)
                .<Address>ask(replyTo -> new Move(street, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    static void assertRuns(NodeInThisProcess node, int exitCode, String text, String... command) {
        CommandRun run = CommandRun.of(Stream.concat(
                        Stream.of(command),
                        Stream.of("--timeout", "60", "--config", node.client().toString()))
                .toArray(String[]::new));
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue((run.out() + run.err()).contains(text), run::toString);
    }
}
