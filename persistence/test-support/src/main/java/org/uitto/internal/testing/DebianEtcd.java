package org.uitto.internal.testing;

import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;

/** A single node of the real etcd, from Debian's package etcd-server, for comparisons. */
public final class DebianEtcd implements AutoCloseable {
    private final Process process;
    private final String endpoint;

    private DebianEtcd(Process process, String endpoint) {
        this.process = process;
        this.endpoint = endpoint;
    }

    /** Whether {@code program} is on the path. */
    public static boolean has(String program) {
        return Programs.isInstalled(program);
    }

    /** Starts etcd and waits until it listens. */
    public static DebianEtcd start(Path folder, IntSupplier freePorts) throws IOException {
        int port = freePorts.getAsInt();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + freePorts.getAsInt();
        Process process = launch("default", folder, client, peer, "default=" + peer);
        DebianEtcd etcd = new DebianEtcd(process, client);
        await().until(() -> listens(port) || !process.isAlive());
        if (!process.isAlive()) {
            throw new IOException("etcd has exited: " + Files.readString(folder.resolve("default.log")));
        }
        return etcd;
    }

    /**
     * Starts a node without waiting for it.
     *
     * @param all the names and peer URLs of all members
     */
    public static Process launch(String name, Path folder, String client, String peer, String all) throws IOException {
        return new ProcessBuilder(List.of(
                        "etcd",
                        "--name=" + name,
                        "--data-dir=" + folder.resolve(name),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=" + all))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".log").toFile()))
                .start();
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    public String endpoint() {
        return endpoint;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
