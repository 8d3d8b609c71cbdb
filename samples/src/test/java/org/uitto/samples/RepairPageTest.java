package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.ErasurePageTest.assertRuns;
import static org.uitto.samples.ErasurePageTest.move;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.Waiting;
import org.uitto.samples.ErasurePageTest.Address;
import org.uitto.samples.ErasurePageTest.Customer;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the commands of docs/operate/repairing-entities.md. */
@Tag("thorough")
@Timeout(300)
class RepairPageTest {
    @Test
    void theCommandsReplaceAStateAndDeleteAnEntity(@TempDir Path folder) throws IOException {
        Config settings = ConfigFactory.parseString(ErasurePageTest.REGISTRATIONS)
                .withFallback(OneNode.settings(folder, LoopbackPorts.one()));
        try (NodeInThisProcess node = NodeInThisProcess.start(folder, settings)) {
            ClusterSharding.get(node.system())
                    .init(Entity.of(Customer.KEY, _ -> new Customer())
                            .withViews(View.of(
                                    Customer.KEY,
                                    "by-street",
                                    1,
                                    (String _, Address address) -> List.of(View.row(Key.of(
                                            "2026-12-01", address.street().strip()))))));
            move(node, "anna", "1 Hihg Street");
            String file = Files.writeString(
                            folder.resolve("anna.json"), entity(node).replace("Hihg", "High"), StandardCharsets.UTF_16)
                    .toString();

            assertRuns(node, 2, "line 1 is not valid UTF-8", "entity", "Customer", "anna", "--replace", file);
            Files.writeString(Path.of(file), Files.readString(Path.of(file), StandardCharsets.UTF_16));

            String preview = entity(node, "--replace", file);
            assertTrue(
                    Files.readString(Path.of("../docs/operate/repairing-entities.md"))
                            .contains(preview.replace(codeIn(preview), "").strip()),
                    preview);
            assertRuns(
                    node,
                    1,
                    "not the same as in the preview",
                    "entity",
                    "Customer",
                    "anna",
                    "--delete",
                    "--yes",
                    codeIn(preview));
            entity(node, "--replace", file, "--yes", codeIn(preview));
            assertRuns(node, 0, "1 High Street", "query", "Customer", "by-street");
            assertRuns(node, 2, "no time of day", "query", "Customer", "by-street", "--to", "2026-12-01", "09:30");

            Files.writeString(Path.of(file), "\uFEFF{\"street\": null}\r\n");
            assertRuns(
                    node,
                    1,
                    "by-street",
                    "entity",
                    "Customer",
                    "anna",
                    "--replace",
                    file,
                    "--yes",
                    codeIn(entity(node, "--replace", file)));
            assertRuns(node, 2, "no such file", "entity", "Customer", "anna", "--replace", file + "x");
            assertRuns(node, 0, "\"difference\":[\"- state: ", "entity", "Customer", "anna", "--delete", "--json");

            entity(node, "--delete", "--yes", codeIn(entity(node, "--delete")));
            assertRuns(node, 1, "does not exist", "entity", "Customer", "anna", "--delete");
        }
    }

    @Test
    void aCodeIsNotValidInARestoredCopy(@TempDir Path original, @TempDir Path copy) throws IOException {
        String backup = original.resolve("all.backup").toString();
        String code;
        try (NodeInThisProcess node = start(original, settingsIn(original))) {
            move(node, "anna", "1 High Street");
            code = codeIn(entity(node, "--delete"));
            assertRuns(node, 0, "", "backup", "all", backup);
        }
        Config settings = settingsIn(copy);
        Path file = Files.writeString(
                copy.resolve("a.conf"),
                settings.root()
                        .withOnlyKey("uitto")
                        .withFallback(settings.root().withOnlyKey("pekko"))
                        .render(ConfigRenderOptions.concise()));
        CommandRun restore = CommandRun.of("restore", backup, "--config", file.toString());
        assertEquals(0, restore.exitCode(), restore::toString);

        try (NodeInThisProcess node = start(copy, settings)) {
            Waiting.await().untilAsserted(() -> assertTrue(entity(node).contains("1 High Street")));
            assertRuns(node, 1, "another cluster", "entity", "Customer", "anna", "--delete", "--yes", code);
            entity(node, "--delete", "--yes", codeIn(entity(node, "--delete")));
        }
    }

    private static Config settingsIn(Path folder) {
        return ConfigFactory.parseString(ErasurePageTest.REGISTRATIONS)
                .withFallback(OneNode.patientSettings(folder, LoopbackPorts.one()));
    }

    private static NodeInThisProcess start(Path folder, Config settings) throws IOException {
        NodeInThisProcess node = NodeInThisProcess.start(folder, settings);
        ClusterSharding.get(node.system()).init(Entity.of(Customer.KEY, _ -> new Customer()));
        return node;
    }

    private static String codeIn(String preview) {
        return preview.substring(preview.lastIndexOf(' ')).strip();
    }

    private static String entity(NodeInThisProcess node, String... options) {
        CommandRun run = CommandRun.of(Stream.concat(
                        Stream.of(
                                "entity",
                                "Customer",
                                "anna",
                                "--timeout",
                                "60",
                                "--config",
                                node.client().toString()),
                        Stream.of(options))
                .toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }
}
