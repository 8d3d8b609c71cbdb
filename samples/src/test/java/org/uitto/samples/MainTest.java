package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.commandline.ExitCode;

/** The output and the exit codes of the command line. */
class MainTest {
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "node",
                "counter",
                "counter get",
                "counter add",
                "kv",
                "kv get",
                "kv put",
                "kv append",
                "kv cas",
                "kv delete",
                "kv list",
                "etcd",
                "redis",
                "status",
                "groups",
                "top",
                "console",
                "transfer",
                "snapshot",
                "messages",
                "erase",
                "retire",
                "unique",
                "rebuild",
                "entity",
                "count",
                "ids",
                "query",
                "export",
                "members",
                "members list",
                "members add",
                "members remove",
                "members replace",
                "members promote",
                "split",
                "balance",
                "nodes",
                "demo",
                "bench",
                "bench-journal",
                "train",
                "soak",
                "chaos",
                "simulate",
                "journal",
                "journal verify",
                "journal dump",
                "journal repair",
                "completion"
            })
    void printsHelpForEveryCommand(String command) {
        String[] arguments = (command + " --help").strip().split(" ");

        CommandRun run = CommandRun.of(arguments);

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.out().contains("Usage: uitto-samples " + command), run.out());
        assertTrue(run.out().contains("Exit codes:"), run.out());
    }

    @Test
    void printsItsVersion() {
        CommandRun run = CommandRun.of("--version");

        assertEquals(0, run.exitCode());
        assertTrue(run.out().startsWith("uitto-samples "), run.out());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node",
                "counter",
                "counter add --config x.conf",
                "counter add five --config x.conf",
                "counter get --config x.conf --timeout -1",
                "kv",
                "kv get --config x.conf",
                "kv put key --config x.conf",
                "kv cas key value --config x.conf",
                "node --actor nothing --config x.conf",
                "etcd --port 70000",
                "etcd --port http",
                "etcd --data x --config x.conf",
                "demo --seconds 0",
                "demo --kill-every -1",
                "demo --in-flight 0",
                "bench --in-flight 1,0",
                "bench --payload -1",
                "bench --seconds 0",
                "train --rounds 0",
                "bench --beside peers.jsonl",
                "journal",
                "journal verify",
                "journal dump x --from one",
                "soak --additions 1",
                "members",
                "members remove counter --config x.conf",
                "members add counter d --config x.conf",
                "members add counter d=127.0.0.1 --config x.conf",
                "members replace counter a=127.0.0.1:7354 --config x.conf",
                "members remove counter a --wait 0 --config x.conf",
                "chaos --minutes 0",
                "chaos --nodes 4",
                "chaos --nemesis kill,earthquake",
                "chaos --report no/such/folder/report.html",
                "bench-journal --writers 0",
                "bench-journal --payload 0",
                "bench-journal --rounds 0"
            })
    void returnsTwoForAWrongCommandLine(String command) {
        CommandRun run = CommandRun.of(command.split(" "));

        assertEquals(2, run.exitCode());
        assertTrue(run.err().contains("Usage: uitto-samples"), run.err());
    }

    @Test
    void returnsTwoForAMissingOrUnknownCommand() {
        assertEquals(2, CommandRun.of().exitCode());
        assertEquals(2, CommandRun.of("nothing").exitCode());
    }

    @Test
    void reportsAMissingConfigFile() {
        CommandRun run = CommandRun.of("node", "--config", "no/such.conf");

        assertEquals(3, run.exitCode());
        assertEquals(
                "no/such.conf: no such file. Specify a file such as config/node-a.conf.",
                run.err().strip());
    }

    @Test
    void reportsTheLineOfASyntaxError(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("broken.conf"), "uitto.node = a\nuitto { raft = }");

        CommandRun run = CommandRun.of("node", "--config", file.toString());

        assertEquals(3, run.exitCode());
        assertTrue(run.err().startsWith(file + ": 2: "), run.err());
    }

    @Test
    void reportsAMissingIncludedFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), "include required(\"shared.conf\")");

        CommandRun run = CommandRun.of("node", "--config", file.toString());

        assertEquals(3, run.exitCode());
        assertTrue(run.err().startsWith(file + ": cannot read it, or a file that it includes: shared.conf"), run.err());
    }

    @Test
    void refusesToBeANodeWithTheSettingsOfAClient() {
        CommandRun run = CommandRun.of("node", "--config", "../config/client.conf");

        assertEquals(3, run.exitCode());
        assertTrue(
                run.err().startsWith("uitto.node (not set, this is the default): this system is not a member"),
                run.err());
    }

    @Test
    void rejectsANodeThatIsNotAMember(@TempDir Path folder) throws IOException {
        String node = "include required(\"" + Path.of("../config/cluster.conf").toAbsolutePath() + "\")\n";
        Path file = Files.writeString(
                folder.resolve("node.conf"),
                node + "uitto.node = d\npekko.remote.artery.bind { hostname = \"127.0.0.1\", port = 0 }");

        CommandRun run = CommandRun.of("node", "--config", file.toString());

        assertEquals(3, run.exitCode());
        assertEquals(
                "uitto.node (" + file
                        + ": 2): \"d\" is not one of the members in uitto.members, which are [a, b, c]. Use one of them. To join existing groups instead, set uitto.address to a host:port that no member has.",
                run.err().strip());
    }

    @Test
    void rejectsPlainTcpWhenTlsIsConfigured(@TempDir Path folder) throws IOException {
        Path config = Path.of("../config").toAbsolutePath();
        Path plain = Files.writeString(folder.resolve("plain.conf"), "pekko.remote.artery.transport = tcp");
        Path file = Files.writeString(folder.resolve("node.conf"), """
                include required(file("%1$s/tls.conf"))
                include required(file("%1$s/cluster.conf"))
                include required("plain.conf")
                uitto.node = a
                pekko.remote.artery { canonical { hostname = "127.0.0.1", port = 7351 }, bind.port = 0 }
                """.formatted(config));

        CommandRun run = CommandRun.of("node", "--config", file.toString());

        assertEquals(3, run.exitCode(), run.err());
        assertTrue(
                run.err()
                        .startsWith("pekko.remote.artery.transport (" + plain
                                + ": 1): the transport is not TLS, although TLS is configured"),
                run.err());
    }

    @Tag("thorough")
    @Test
    void reportsThatNoLeaderAcceptedTheCommand(@TempDir Path folder) throws IOException {
        String client = "include required(\"" + Path.of("../config/client.conf").toAbsolutePath() + "\")\n";
        Path file =
                Files.writeString(folder.resolve("client.conf"), client + "uitto.contact-points = [\"127.0.0.1:1\"]");

        CommandRun run = CommandRun.of("counter", "add", "1", "--config", file.toString(), "--timeout", "0.5");

        assertEquals(4, run.exitCode(), run.err());
        assertTrue(run.err().contains("It had no effect and can be retried."), run.err());
    }

    /** Writes a client configuration whose only contact point accepts connections but never replies. */
    private static String clientOf(ServerSocket silent, Path folder) throws IOException {
        return Files.writeString(
                        folder.resolve("client.conf"),
                        "include required(\"" + Path.of("../config/client.conf").toAbsolutePath() + "\")\n"
                                + "uitto.contact-points = [\"127.0.0.1:" + silent.getLocalPort() + "\"]")
                .toString();
    }

    @Test
    void statusNamesTheActorSystemThatAnOpenPortDoesNotReplyAs(@TempDir Path folder) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CommandRun run = CommandRun.of("status", "--config", clientOf(silent, folder), "--timeout", "0.1");

            assertEquals(1, run.exitCode());
            assertTrue(
                    run.out()
                            .contains("is not pekko://uitto@127.0.0.1:" + silent.getLocalPort()
                                    + ". Compare uitto.system-name"),
                    run.out());
        }
    }

    @Test
    void reportsAnUnresponsiveContactPoint(@TempDir Path folder) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CommandRun run = CommandRun.of("members", "list", "--config", clientOf(silent, folder), "--timeout", "0.1");

            assertEquals(1, run.exitCode());
            assertTrue(
                    run.err().contains("The node at 127.0.0.1:" + silent.getLocalPort() + " does not respond."),
                    run.err());
        }
    }

    @Tag("thorough")
    @Test
    @Timeout(60)
    void stopsWatchingWhenOutputIsClosed(@TempDir Path folder) throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            int exitCode = Main.commandLine()
                    .setOut(new PrintWriter(closed))
                    .execute("status", "--watch", "--config", clientOf(silent, folder), "--timeout", "0.1");

            assertEquals(1, exitCode);
        }
    }

    @Test
    void returnsOneIfOutputCannotBeWritten() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();

        assertEquals(1, Main.commandLine().setOut(new PrintWriter(closed)).execute("--version"));
    }

    @Test
    void hasAnExitCodeForEveryFailure() {
        assertEquals(1, ExitCode.of(new ReplicationException.Rejected("")));
        assertEquals(4, ExitCode.of(new ReplicationException.NotLeader("")));
        assertEquals(5, ExitCode.of(new ReplicationException.Overloaded("")));
        assertEquals(6, ExitCode.of(new ReplicationException.UnknownOutcome("")));
    }
}
