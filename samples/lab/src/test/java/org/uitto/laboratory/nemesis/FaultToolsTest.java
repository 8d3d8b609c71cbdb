package org.uitto.laboratory.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Programs;

/** The tools that inject faults. A test is skipped, with the reason, where its tool is unavailable. */
@Timeout(120)
class FaultToolsTest {
    private final List<Process> children = new ArrayList<>();

    private interface Preparation {
        void make() throws UnsupportedFaultException;
    }

    private static void assume(Preparation preparation) {
        Programs.assumeLinuxWith();
        try {
            preparation.make();
        } catch (UnsupportedFaultException e) {
            Assumptions.abort(String.valueOf(e.getMessage()));
        }
    }

    @Test
    void aPowerLossDiscardsUnsyncedData(@TempDir Path folder) throws IOException, UnsupportedFaultException {
        Path mountPoint = folder.resolve("data");
        try (DiskImages disks = new DiskImages(folder)) {
            assume(() -> disks.mount("a", mountPoint));
            Path synced = Files.writeString(mountPoint.resolve("synced"), "there");
            ExternalCommand.run("sync", synced.toString());
            ExternalCommand.run("sync", mountPoint.toString());
            Path unsynced = Files.writeString(mountPoint.resolve("unsynced"), "gone");

            disks.losePower("a");

            assertEquals("there", Files.readString(synced));
            assertTrue(Files.notExists(unsynced) || Files.size(unsynced) == 0, "it was never synced");
        }
        assertEquals(List.of(), contents(mountPoint));
    }

    @Test
    void fillsADiskAndFreesItAgain(@TempDir Path folder) throws IOException {
        Path mountPoint = folder.resolve("data");
        try (DiskImages disks = new DiskImages(folder)) {
            assume(() -> disks.mount("a", mountPoint));

            disks.fill("a");
            assertThrows(IOException.class, () -> Files.write(mountPoint.resolve("large"), new byte[1 << 20]));
            disks.free("a");

            Files.write(mountPoint.resolve("large"), new byte[1 << 20]);
        }
    }

    @Test
    void removesMountsOrphanedByADeadProcess(@TempDir Path folder) throws IOException, InterruptedException {
        Process dead = new ProcessBuilder("true").start();
        dead.waitFor();
        Path mountPoint = folder.resolve("data");
        DiskImages left = new DiskImages(folder, dead.pid());
        assume(() -> left.mount("a", mountPoint));
        Files.writeString(mountPoint.resolve("file"), "x");
        try (DiskImages own = new DiskImages(folder)) {
            Path ownMountPoint = folder.resolve("own");
            assume(() -> own.mount("a", ownMountPoint));
            Files.writeString(ownMountPoint.resolve("file"), "x");

            DiskImages.removeOrphans();

            assertEquals(List.of(), contents(mountPoint));
            assertTrue(Files.exists(ownMountPoint.resolve("file")), "a mount that is in use stays");
            assertTrue(contents(folder).stream().noneMatch(file -> file.contains("disk-" + dead.pid())));
        }
    }

    @Test
    void failsDelaysAndRestoresFsync(@TempDir Path folder) throws IOException, InterruptedException {
        List<FsyncInterceptor> compiled = new ArrayList<>();
        assume(() -> compiled.add(FsyncInterceptor.compile(folder)));
        FsyncInterceptor syncs = compiled.getFirst();

        assertEquals(0, sync(syncs, folder));
        syncs.fail("a");
        assertEquals(1, sync(syncs, folder));
        syncs.delay("a", Duration.ofMillis(400));
        long startNanos = System.nanoTime();
        assertEquals(0, sync(syncs, folder));
        assertTrue(System.nanoTime() - startNanos >= Duration.ofMillis(400).toNanos());
        syncs.heal("a");
        assertEquals(0, sync(syncs, folder));
    }

    /** Syncs a file in a process of its own, and returns its exit code. */
    private static int sync(FsyncInterceptor syncs, Path folder) throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("file"), "x");
        ProcessBuilder process = new ProcessBuilder("sync", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        process.environment().putAll(syncs.environment("a"));
        return process.start().waitFor();
    }

    @Test
    void createsPartitionsAndRemovesNetworkNamespaces(@TempDir Path folder)
            throws IOException, UnsupportedFaultException {
        List<Namespaces> opened = new ArrayList<>();
        assume(() -> opened.add(Namespaces.open(List.of("a", "b"))));
        try (Namespaces hosts = opened.getFirst()) {
            assertTrue(hasAddress(hosts.clientHost()));
            assertFalse(hasAddress(hosts.hostOf("a")), "only within its namespace");

            hosts.cut(new Topology.Link("a", "b"));
            assertTrue(rules(hosts, "b").contains("-s " + hosts.hostOf("a") + "/32 -i eth0 -j DROP"));
            assertFalse(rules(hosts, "a").contains("-j DROP\n"), "the other direction is open");
            hosts.heal();
            assertFalse(rules(hosts, "b").contains("-j DROP\n"));
        }
        assertFalse(hasAddress(opened.getFirst().clientHost()));
    }

    @Test
    void dropsExistingConnectionsAndMovesAHost() throws IOException {
        List<Namespaces> opened = new ArrayList<>();
        assume(() -> opened.add(Namespaces.open(List.of("a"))));
        try (Namespaces hosts = opened.getFirst();
                ServerSocket server = new ServerSocket(0, 5, InetAddress.getByName(hosts.clientHost()))) {
            server.setSoTimeout(60_000);
            String before = hosts.hostOf("a");
            try (Socket dropped = connectEcho(hosts, server)) {
                assertEquals(1, echo(dropped, 60_000));
                hosts.dropConnections("a", "none");
                hosts.heal();
                assertThrows(SocketTimeoutException.class, () -> echo(dropped, 300));
            }

            hosts.removeAddress("a");
            hosts.assignNewAddress("a");

            try (Socket moved = connectEcho(hosts, server)) {
                assertEquals(1, echo(moved, 60_000));
                assertEquals(hosts.hostOf("a"), moved.getInetAddress().getHostAddress());
                assertNotEquals(before, hosts.hostOf("a"));
            }
        } finally {
            children.forEach(Process::destroyForcibly);
        }
    }

    /** Starts a process on host a that connects to {@code server}, and returns what it receives. */
    private Socket connectEcho(Namespaces hosts, ServerSocket server) throws IOException {
        List<String> command = new ArrayList<>(hosts.launcher("a"));
        command.addAll(List.of(
                "bash", "-c", "exec cat <>/dev/tcp/" + hosts.clientHost() + "/" + server.getLocalPort() + " >&0"));
        children.add(new ProcessBuilder(command).start());
        return server.accept();
    }

    private static int echo(Socket socket, int timeoutMillis) throws IOException {
        socket.setSoTimeout(timeoutMillis);
        socket.getOutputStream().write(1);
        return socket.getInputStream().read();
    }

    @Test
    void exhaustsAndRestoresTheLimitOfOpenFiles() throws IOException {
        assume(OpenFileLimit::check);
        Process process = new ProcessBuilder("cat").start();
        try {
            Path limits = Path.of("/proc/" + process.pid() + "/limits");
            String before = Files.readString(limits);

            Runnable undo = OpenFileLimit.exhaust(process.pid());
            assertTrue(Files.readString(limits).matches("(?s).*Max open files +3 .*"));
            undo.run();

            assertEquals(before, Files.readString(limits));
        } finally {
            process.destroyForcibly();
        }
    }

    private static String rules(Namespaces hosts, String node) throws IOException {
        List<String> command = new ArrayList<>(hosts.launcher(node));
        command.addAll(List.of("iptables", "-w", "-S", "INPUT"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static boolean hasAddress(String host) throws IOException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .anyMatch(address -> address.getHostAddress().equals(host));
    }

    private static List<String> contents(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.map(Path::toString).toList();
        }
    }
}
