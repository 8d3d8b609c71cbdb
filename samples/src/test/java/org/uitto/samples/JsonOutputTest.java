package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.OneNode;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.server.LoopbackPorts;

/** The JSON output of the operator commands has the fields that the CLI reference lists. */
@Tag("thorough")
@Timeout(600)
class JsonOutputTest {
    private static final Path PAGE = Path.of("../docs/reference/cli.md");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    /** Fields whose keys are user-defined names. */
    private static final Set<String> MAPS = Set.of("failed", "elsewhere", "discarded");

    @TempDir
    private static Path folder = Path.of("");

    private static NodeInThisProcess node;

    @BeforeAll
    static void start() throws IOException {
        node = NodeInThisProcess.start(
                folder,
                ConfigFactory.parseString("uitto.raft.initial-protocol-version = 8")
                        .withFallback(OneNode.settings(folder, LoopbackPorts.one())));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CommandRun run(String... command) {
        return CommandRun.of(Stream.concat(
                        Stream.of(command),
                        Stream.of("--timeout", "60", "--config", node.client().toString()))
                .toArray(String[]::new));
    }

    /** Parses the output lines and checks that each has the fields listed in the page's row for {@code command}. */
    private static List<JsonNode> read(String command, CommandRun run) throws IOException {
        String row = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `" + command + "`") && line.split("\\|", -1).length == 6)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no row for " + command));
        String cell = row.split("\\|", -1)[3];
        Set<String> top = names(cell.replaceAll("\\([^)]*\\)", ""));
        Set<String> all = names(cell);
        List<JsonNode> lines = new ArrayList<>();
        for (String line : run.out().lines().toList()) {
            JsonNode answer = parse(line, run);
            Set<String> fields = new HashSet<>();
            answer.fieldNames().forEachRemaining(fields::add);
            assertEquals(top, fields, line);
            assertTrue(all.containsAll(below(answer)) || cell.contains("as of `backup`"), line);
            lines.add(answer);
        }
        assertTrue(!lines.isEmpty(), run::toString);
        return lines;
    }

    private static JsonNode parse(String line, CommandRun run) {
        try {
            return new ObjectMapper().readTree(line);
        } catch (JsonProcessingException e) {
            throw new AssertionError(run.toString(), e);
        }
    }

    private static Set<String> names(String cell) {
        Set<String> names = new HashSet<>();
        for (Matcher name = NAME.matcher(cell); name.find(); ) {
            names.add(name.group(1));
        }
        return names;
    }

    private static Set<String> below(JsonNode node) {
        Set<String> names = new HashSet<>();
        node.properties().forEach(field -> {
            names.add(field.getKey());
            if (!MAPS.contains(field.getKey())) {
                names.addAll(below(field.getValue()));
            }
        });
        if (node.isArray()) {
            node.forEach(each -> names.addAll(below(each)));
        }
        return names;
    }

    private static String result(JsonNode answer) {
        return answer.get("result").asText();
    }

    @Test
    void groupsAndMembersAreListed() throws IOException {
        JsonNode group = read("groups", run("groups", "--json")).getFirst();
        List<JsonNode> members = read("members list", run("members", "list", "--json"));

        assertEquals("counter", group.get("group").asText());
        assertEquals("[\"a\"]", group.get("replicas").toString());
        assertEquals(1, members.size());
        assertTrue(members.getFirst().get("leads").asBoolean());
        assertEquals(node.contact(), members.getFirst().get("contact").asText());
        assertEquals("voter", members.getFirst().get("part").asText());
        assertTrue(members.getFirst().get("change").isNull());
    }

    @Test
    void reportsTheResultOfAMembershipChange() throws IOException {
        CommandRun refused = run("members", "remove", "counter", "z", "--json");
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().startsWith("Refused, and nothing has changed"), refused.err());
        assertEquals("refused", result(read("members add", refused).getFirst()));

        CommandRun done = run("members", "replace", "counter", "a=a=" + node.contact(), "--json");
        assertEquals(0, done.exitCode(), done.err());
        JsonNode change = read("members add", done).getFirst();
        assertEquals("done", result(change));
        assertEquals("[\"a\"]", change.get("voters").toString());
    }

    @Test
    void suggestsBracketsForABareIpv6Address() {
        CommandRun run = run("members", "add", "counter", "d=2001:db8::4:7351");

        assertEquals(2, run.exitCode());
        assertTrue(run.err().contains("in brackets: \"[2001:db8::4]:7351\"."), run.err());
    }

    @Test
    void reportsTransfersAndSnapshots() throws IOException {
        CommandRun transfer = run("transfer", "counter", "a", "--json");
        assertEquals("transferred", result(read("transfer", transfer).getFirst()));
        CommandRun unknownGroup = CommandRun.of(
                "transfer",
                "none-such",
                "--json",
                "--timeout",
                "2",
                "--config",
                node.client().toString());
        assertEquals(4, unknownGroup.exitCode());
        assertEquals("not-leader", result(read("transfer", unknownGroup).getFirst()));

        CommandRun snapshot = run("snapshot", "counter", "--json");
        assertEquals(0, snapshot.exitCode(), snapshot.err());
        assertEquals("a", read("snapshot", snapshot).getFirst().get("node").asText());
    }

    @Test
    void reportsThatNoNodeTookASnapshot() throws IOException {
        CommandRun away = run("snapshot", "counter", "c", "--json");
        assertEquals(1, away.exitCode());
        JsonNode answer = read("snapshot", away).getFirst();
        assertEquals("no-answer", result(answer));
        assertEquals("c", answer.get("node").asText());

        CommandRun unknown = run("snapshot", "none-such", "--json");
        assertEquals(1, unknown.exitCode());
        assertEquals("no-answer", result(read("snapshot", unknown).getFirst()));
    }

    @Test
    void reportsBackupRestoreAndRepair() throws IOException {
        String file = folder.resolve("all.uitto").toString();
        CommandRun backup = run("backup", "all", file, "--json");
        assertEquals(0, backup.exitCode(), backup.err());
        JsonNode made = read("backup", backup).getFirst();
        assertEquals("done", result(made));
        assertEquals(Files.size(Path.of(file)), made.get("bytes").asLong());
        assertEquals(
                "failed",
                result(read("backup", run("backup", "all", file, "--json")).getFirst()));

        CommandRun preview = CommandRun.of("restore", file, "--preview", "--json");
        assertEquals(
                "[\"counter\"]",
                read("restore --preview", preview).getFirst().get("groups").toString());
        try (LocalCluster next = LocalCluster.create(SampleActor.COUNTER)) {
            String node = next.configOf("a").toString();
            CommandRun missing = CommandRun.of("restore", file, "--config", node + ".missing", "--json");
            assertEquals(3, missing.exitCode());
            assertEquals("refused", result(read("restore", missing).getFirst()));
            assertEquals(
                    "done",
                    result(read("restore", CommandRun.of("restore", file, "--config", node, "--json"))
                            .getFirst()));
            assertEquals(
                    "refused",
                    result(read("restore", CommandRun.of("restore", file, "--config", node, "--json"))
                            .getFirst()));
            assertEquals(
                    "none",
                    read(
                                    "journal repair",
                                    CommandRun.of(
                                            "journal",
                                            "repair",
                                            next.journalOf("a").toString(),
                                            "--json"))
                            .getFirst()
                            .get("kind")
                            .asText());
        }
    }

    @Test
    void recoverReportsAHealthyGroup() throws IOException {
        CommandRun run = run("recover", "all", "--json");

        assertEquals("healthy", result(read("recover", run).getFirst()));
    }

    @Test
    void aRefusedBalanceReportsTheReason() throws IOException {
        JsonNode refused = read("balance", run("balance", "--json")).getFirst();

        assertEquals("refused", result(refused));
        assertTrue(refused.get("reason").asText().contains("Each group needs 3 replicas"), refused::toString);
    }

    @Test
    void upgradeReportsTheAgreedVersion() throws IOException {
        JsonNode preview = read("upgrade", run("upgrade", "--json")).getFirst();
        assertEquals("preview", result(preview));
        assertEquals(8, preview.get("agreed_version").asInt());

        for (String when : List.of("at first", "again")) {
            JsonNode done = read("upgrade", run("upgrade", "--yes", "--json")).getFirst();
            assertEquals("done", result(done), when);
            assertEquals(9, done.get("agreed_version").asInt(), when);
        }
    }
}
