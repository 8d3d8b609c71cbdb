package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.uitto.internal.testing.Programs;
import org.uitto.tools.terminal.Terminal;

/** Backups to and from pipes, and the exit code that a script sees. */
@Isolated("replaces the standard streams")
@Timeout(300)
@Tag("thorough")
class BackupPipeTest {
    @TempDir
    private static Path folder = Path.of("");

    private static NodeInThisProcess node;

    @BeforeAll
    static void start() throws IOException {
        node = NodeInThisProcess.start(folder);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CommandRun backup(String... arguments) {
        return CommandRun.of(Stream.concat(
                        Stream.of(
                                "backup",
                                "--timeout",
                                "60",
                                "--config",
                                node.client().toString()),
                        Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static CommandRun backupTo(OutputStream output) {
        Assumptions.assumeFalse(Terminal.isOutput(), "a backup is not written to a terminal");
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            return backup("all", "-");
        } finally {
            System.setOut(original);
        }
    }

    private static CommandRun restoreFrom(byte[] input, String option) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return CommandRun.of("restore", "-", option);
        } finally {
            System.setIn(original);
        }
    }

    @Test
    void standardOutputOfBackupIsStandardInputOfRestore() throws IOException {
        ByteArrayOutputStream piped = new ByteArrayOutputStream();
        Path next = Files.writeString(folder.resolve("next.conf"), """
                uitto { node = x, members.x = "127.0.0.1:1" }
                uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%1$s/snapshots"
                """.formatted(folder.resolve("next")));

        CommandRun made = backupTo(piped);
        CommandRun cut = restoreFrom(Arrays.copyOf(piped.toByteArray(), piped.size() - 1), "--config=" + next);
        CommandRun restored = restoreFrom(piped.toByteArray(), "--config=" + next);
        CommandRun again = restoreFrom(piped.toByteArray(), "--config=" + next);

        assertEquals(0, made.exitCode(), made::toString);
        assertEquals("", made.out());
        assertTrue(made.err().startsWith("-: 1 group"), made::toString);
        assertFalse(Files.exists(Path.of("-")));
        assertEquals(3, cut.exitCode());
        assertTrue(cut.err().contains("The input is truncated"), cut::toString);
        assertTrue(restored.out().startsWith("Restored 1 group to node x"), restored::toString);
        assertTrue(restored.out().contains("the same configuration and working directory"), restored::toString);
        assertTrue(again.err().contains("stop the node, and move its whole data directory away"), again::toString);
    }

    @Test
    void aClosedPipeFailsTheBackup() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();

        CommandRun run = backupTo(closed);

        assertEquals(1, run.exitCode());
        assertTrue(run.err().startsWith("No backup was made."), run::toString);
    }

    @Test
    void aNamedPipeWorksInBothDirections() throws IOException, InterruptedException {
        Programs.assumeInstalled("mkfifo");
        String pipe = folder.resolve("fifo").toString();
        assertEquals(0, new ProcessBuilder("mkfifo", pipe).start().waitFor());

        CompletableFuture<CommandRun> preview = CompletableFuture.supplyAsync(
                () -> CommandRun.of("restore", pipe, "--preview"), task -> new Thread(task).start());
        CommandRun made = backup("all", pipe);

        assertEquals(0, made.exitCode(), made::toString);
        assertTrue(preview.join().out().contains("counter: up to entry"), preview.join()::toString);
    }

    @Test
    void incrementalBackupsNeedFiles() throws IOException {
        String first = folder.resolve("first").toString();
        Path second = folder.resolve("second");
        backup("all", first);
        backup("all", second.toString(), "--since", first);

        assertEquals(2, backup("all", "-", "--since", first).exitCode());
        assertTrue(restoreFrom(Files.readAllBytes(second), "--preview").err().contains("An incremental backup"));
    }

    @Test
    void anUnreachableNodeMayHaveAGroupThatIsMissing() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Path client = Files.writeString(
                    folder.resolve("two.conf"),
                    Files.readString(node.client()) + "uitto.contact-points += \"127.0.0.1:" + silent.getLocalPort()
                            + "\"");
            String config = "--config=" + client;

            CommandRun unsure = CommandRun.of("backup", "all", folder + "/unsure", config, "--json");
            CommandRun allowed = CommandRun.of("backup", "all", folder + "/allowed", config, "--allow-unreachable");

            assertEquals(1, unsure.exitCode(), unsure::toString);
            assertTrue(unsure.out().contains("\"result\":\"partly-done\""), unsure::toString);
            assertEquals(0, allowed.exitCode(), allowed::toString);
        }
    }
}
