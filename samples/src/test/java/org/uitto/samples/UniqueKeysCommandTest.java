package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.ErasurePageTest.assertRuns;
import static org.uitto.samples.ErasurePageTest.move;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.internal.testing.FileSearch;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.Waiting;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.ErasurePageTest.Address;
import org.uitto.samples.ErasurePageTest.Customer;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the commands of docs/guide/unique-keys.md on a node with RocksDB. */
@Tag("thorough")
@Tag("acceptance")
class UniqueKeysCommandTest {
    private static final Unique<Address> STREET = Unique.of(
            Customer.KEY,
            "street",
            1,
            address -> Optional.of(Key.of(address.street().toUpperCase(Locale.ROOT))));

    private final int port = LoopbackPorts.one();

    @TempDir
    private Path folder = Path.of("");

    private NodeInThisProcess start(Unique<?>... constraints) throws IOException {
        Config settings = ConfigFactory.parseString(ErasurePageTest.REGISTRATIONS
                        + "\nuitto { entities.store = disk, store.min-free-space = 64 MiB, erasure.delay = 10 ms }")
                .withFallback(OneNode.patientSettings(folder, port));
        NodeInThisProcess node = NodeInThisProcess.start(folder, settings);
        ClusterSharding.get(node.system())
                .init(Entity.of(Customer.KEY, _ -> new Customer()).withUnique(constraints));
        return node;
    }

    private boolean isStored(String suffix, String text) {
        return FileSearch.filesWith(folder, text).stream()
                .anyMatch(file -> file.toString().endsWith(suffix));
    }

    @Test
    void anOperatorFindsTheOwnerOfAKeyOfAnyKind() throws IOException {
        Unique<Address> house = Unique.of(
                Customer.KEY,
                "house",
                1,
                address -> Optional.of(Key.of("house", address.street().length())));
        try (NodeInThisProcess node = start(STREET, house)) {
            move(node, "anna", "High Street");
            move(node, "bert", "42");
            move(node, "cleo", "@@1");

            String[] literal = {"unique", "Customer", "street", "@@1", "--timeout=60", "--config=" + node.client()};
            assertEquals(0, new OperatorCommand().parser("unique").execute(literal), "It names no file of arguments");
            assertRuns(node, 0, "anna", "unique", "Customer", "street", "HIGH STREET");
            assertRuns(node, 0, "bert", "unique", "Customer", "street", "42");
            assertRuns(node, 0, "\"id\":\"anna\"", "unique", "Customer", "house", "house", "11", "--json");
            assertRuns(node, 1, "No Customer has the house", "unique", "Customer", "house", "house", "\"11\"");
            assertRuns(node, 1, "as the application computes it", "unique", "Customer", "street", "High Street");
            assertRuns(node, 2, "The constraints are [", "unique", "Customer", "road", "42");
            assertRuns(node, 2, "with the parts of a key", "unique", "Customer", "street");
        }
    }

    @Test
    void anOperatorFindsDuplicatesErasesAKeyAndRemovesTheConstraint() throws IOException {
        try (NodeInThisProcess node = start()) {
            move(node, "anna", "High Street");
            move(node, "bert", "high street");
        }
        try (NodeInThisProcess node = start(STREET)) {
            assertInstanceOf(
                    ReplicationException.DuplicateKey.class,
                    assertThrows(CompletionException.class, () -> move(node, "cleo", "High street"))
                            .getCause());
            String listing = """
                    street (version 1): ready, entities to correct: 2
                    street (version 1): Customer "anna": duplicate key ["HIGH STREET"]
                    street (version 1): Customer "bert": duplicate key ["HIGH STREET"]
                    """;
            assertTrue(Files.readString(Path.of("../docs/guide/unique-keys.md")).contains(listing));
            assertRuns(node, 1, listing, "unique", "Customer");
            assertRuns(node, 1, "2 entities had this key", "unique", "Customer", "street", "HIGH STREET");
            assertRuns(node, 1, "duplicate key (2)", "status");
            assertRuns(node, 1, "cannot be split", "split", Customer.KEY.group(), "--yes");
            for (String street : List.of("qwxzvk", "Low Street")) {
                move(node, "bert", street);
                assertRuns(node, 0, "", "snapshot", Customer.KEY.group());
                Waiting.await().ignoreExceptions().until(() -> isStored(".sst", "QWXZVK"));
            }
            assertRuns(node, 0, "\"conflicts\":0", "unique", "Customer", "--json");
            assertRuns(node, 0, "", "erase", "Customer", "bert", "--yes");
            Waiting.await().ignoreExceptions().untilAsserted(() -> assertFalse(isStored("", "QWXZVK")));
            assertRuns(node, 1, "The constraints are [street]", "unique", "Customer", "--allow-removal", "road");
            assertRuns(node, 0, "Until ", "unique", "Customer", "--allow-removal", "street");
        }
        try (NodeInThisProcess node = start()) {
            move(node, "cleo", "High Street");
            assertRuns(node, 0, "has no unique constraints", "unique", "Customer");
        }
    }
}
