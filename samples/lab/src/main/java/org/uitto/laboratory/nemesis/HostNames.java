package org.uitto.laboratory.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/** Names for the hosts of {@link Namespaces}, in a hosts file that replaces DNS for the nodes and for this process. */
final class HostNames {
    private static final String HOSTS_FILE = "jdk.net.hosts.file";
    private static final String CACHE_SECONDS = "sun.net.inetaddr.ttl";

    private final Path file;
    private final List<String> nodes;

    /** Must be called before this process first uses the network, because a JVM selects its resolver only once. */
    HostNames(Path folder, List<String> nodes) {
        this.file = folder.resolve("hosts");
        this.nodes = List.copyOf(nodes);
        write("");
        properties().forEach(System::setProperty);
    }

    static String nameOf(String node) {
        return "node-" + node + ".invalid";
    }

    /** Returns the system properties that a JVM needs. The cache time is the one that the manual recommends. */
    Map<String, String> properties() {
        return Map.of(HOSTS_FILE, file.toString(), CACHE_SECONDS, "5");
    }

    /** Publishes the current addresses. */
    void update(Namespaces hosts) {
        StringBuilder lines = new StringBuilder();
        nodes.forEach(node -> lines.append(hosts.hostOf(node) + " " + nameOf(node) + "\n"));
        write(lines.toString());
    }

    /** Checks that this process resolves the names. */
    void check() throws UnsupportedFaultException {
        try {
            InetAddress.getAllByName(nameOf(nodes.getFirst()));
        } catch (UnknownHostException _) {
            throw new UnsupportedFaultException(
                    "this JVM has already selected its resolver; run the command in a process of its own");
        }
    }

    private void write(String lines) {
        try {
            String own = ExternalCommand.mustRun("uname", "-n");
            Path next =
                    Files.writeString(file.resolveSibling("hosts.new"), "127.0.0.1 localhost " + own + "\n" + lines);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file, e);
        }
    }
}
