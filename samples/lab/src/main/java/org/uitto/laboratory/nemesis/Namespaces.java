package org.uitto.laboratory.nemesis;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Virtual hosts on one machine: a network namespace with its own address for each node, all on one bridge, where
 * clients have an address too. They are named after this process's id and removed by {@link #close}; those of a killed
 * process are removed by the next one. Thread-safe.
 */
public final class Namespaces implements AutoCloseable {
    private static final String NAMESPACE = "uitto-";
    private static final String BRIDGE = "utb-";
    private static final String LINK = "utv-";
    private static final Path MOUNTED_AT = Path.of("/run/netns");
    private static final int CLIENT = 254;

    /** The nodes use the lower half of the subnet. */
    private static final int MAX_HOST_NUMBER = 126;

    /** The packet filter chain of dropped connections. */
    private static final String DROPPED = "DROPPED";

    private final List<String> nodes;
    private final String subnet;
    private final long owner = ProcessHandle.current().pid();
    private final Map<String, Process> queues = new HashMap<>();
    private Optional<Path> queueProgram = Optional.empty();
    private final Map<String, Integer> hostNumbers = new HashMap<>();
    private int lastHostNumber;
    private boolean closed;

    private Namespaces(List<String> nodes, String subnet) {
        this.nodes = List.copyOf(nodes);
        this.subnet = subnet;
        nodes.forEach(node -> hostNumbers.put(node, ++lastHostNumber));
    }

    /**
     * Creates a host for each of {@code nodes}.
     *
     * @throws UnsupportedFaultException if this process lacks the permission, or a program is missing
     */
    public static Namespaces open(List<String> nodes) throws UnsupportedFaultException {
        removeOrphans();
        Namespaces namespaces = new Namespaces(nodes, freeSubnet());
        try {
            namespaces.create();
            return namespaces;
        } catch (UnsupportedFaultException e) {
            namespaces.close();
            throw new UnsupportedFaultException(
                    "cannot create network namespaces with packet filters (needs root and packages iproute2 and iptables): "
                            + e.getMessage());
        }
    }

    private void create() throws UnsupportedFaultException {
        String bridge = bridge(owner);
        ExternalCommand.run("ip", "link", "add", bridge, "type", "bridge");
        ExternalCommand.run("ip", "link", "set", bridge, "up");
        ExternalCommand.run("ip", "addr", "add", clientHost() + "/24", "dev", bridge);
        for (String node : nodes) {
            String namespace = namespace(owner, node);
            String link = LINK + id(owner) + "-" + node;
            ExternalCommand.run("ip", "netns", "add", namespace);
            ExternalCommand.run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", namespace);
            ExternalCommand.run("ip", "link", "set", link, "master", bridge, "up");
            ExternalCommand.run("ip", "-n", namespace, "addr", "add", hostOf(node) + "/24", "dev", "eth0");
            ExternalCommand.run("ip", "-n", namespace, "link", "set", "lo", "up");
            ExternalCommand.run("ip", "-n", namespace, "link", "set", "eth0", "up");
            ExternalCommand.run(
                    loadRules(node, ":" + DROPPED + " -\n-A INPUT -j " + DROPPED + "\n-A OUTPUT -j " + DROPPED));
        }
    }

    /**
     * Prepares the program that delays packets.
     *
     * @param folder the directory for the program
     * @throws UnsupportedFaultException if it cannot be compiled, or the kernel has no packet queues
     */
    void prepareQueues(Path folder) throws UnsupportedFaultException {
        Path program = ExternalCommand.compile("packet-queue.c", folder);
        queueProgram = Optional.of(program);
        try {
            startQueue(nodes.getFirst(), new LinkQuality(0, 0, 0));
            ExternalCommand.run(within(nodes.getFirst(), queueRule("-A")));
            ExternalCommand.run(within(nodes.getFirst(), queueRule("-D")));
        } catch (UnsupportedFaultException | IllegalStateException e) {
            throw new UnsupportedFaultException(
                    "cannot queue packets to user space (needs kernel module xt_NFQUEUE): " + e.getMessage());
        } finally {
            stopQueues();
        }
    }

    /** The current address of {@code node}. */
    public synchronized String hostOf(String node) {
        return subnet + hostNumbers.get(node);
    }

    /** The address of this process on the bridge. */
    public String clientHost() {
        return subnet + CLIENT;
    }

    /** Returns the command prefix that runs a program in the network namespace of {@code node}. */
    public List<String> launcher(String node) {
        return List.of("nsenter", "--net=" + MOUNTED_AT.resolve(namespace(owner, node)), "--");
    }

    synchronized void cut(Topology.Link link) {
        if (!closed) {
            ExternalCommand.mustRun(within(
                    link.to(), "iptables", "-w", "-A", "INPUT", "-i", "eth0", "-s", hostOf(link.from()), "-j", "DROP"));
        }
    }

    /** Degrades the traffic from other nodes to {@code node}. Clients are not affected. */
    synchronized void degrade(String node, LinkQuality quality) {
        if (!closed) {
            startQueue(node, quality);
            ExternalCommand.mustRun(within(node, queueRule("-A")));
        }
    }

    /** Makes the host of {@code node} vanish: it sends and receives nothing. */
    synchronized void removeAddress(String node) {
        if (!closed) {
            ExternalCommand.mustRun("ip", "-n", namespace(owner, node), "addr", "flush", "dev", "eth0");
        }
    }

    /** Gives {@code node} an unused address, after {@link #removeAddress}. */
    synchronized void assignNewAddress(String node) {
        do {
            lastHostNumber = lastHostNumber % MAX_HOST_NUMBER + 1;
        } while (hostNumbers.containsValue(lastHostNumber));
        hostNumbers.put(node, lastHostNumber);
        if (!closed) {
            ExternalCommand.mustRun(
                    "ip", "-n", namespace(owner, node), "addr", "add", hostOf(node) + "/24", "dev", "eth0");
        }
    }

    /**
     * Drops all further packets of the established TCP connections of {@code node}. This replaces the rules of the
     * previous call, and {@link #heal} does not undo it.
     *
     * @param sparedPort a local port whose connections are not affected
     */
    synchronized void dropConnections(String node, String sparedPort) {
        if (closed) {
            return;
        }
        StringBuilder rules = new StringBuilder("-F " + DROPPED);
        String sockets = ExternalCommand.mustRun(within(node, "ss", "-tnH", "state", "established"));
        Matcher ports =
                Pattern.compile(":(\\d+) +\\S+:(\\d+) *$", Pattern.MULTILINE).matcher(sockets);
        String rule = "\n-A " + DROPPED + " -p tcp --sport %s --dport %s -j DROP";
        while (ports.find()) {
            if (!ports.group(1).equals(sparedPort)) {
                rules.append(rule.formatted(ports.group(1), ports.group(2)));
                rules.append(rule.formatted(ports.group(2), ports.group(1)));
            }
        }
        ExternalCommand.mustRun(loadRules(node, rules.toString()));
    }

    /** Returns the command that applies packet filter {@code rules}, one per line, in one step. */
    private String[] loadRules(String node, String rules) {
        return within(
                node, "sh", "-c", "echo \"$0\" | iptables-restore -w --noflush", "*filter\n" + rules + "\nCOMMIT");
    }

    /** Restores all links. */
    synchronized void heal() {
        if (!closed) {
            nodes.forEach(node -> ExternalCommand.mustRun(loadRules(node, "-F INPUT\n-A INPUT -j " + DROPPED)));
        }
        stopQueues();
    }

    private String[] queueRule(String verb) {
        return new String[] {
            "iptables",
            "-w",
            verb,
            "INPUT",
            "-i",
            "eth0",
            "-s",
            subnet + "0/25",
            "-j",
            "NFQUEUE",
            "--queue-num",
            "0",
            "--queue-bypass"
        };
    }

    private void startQueue(String node, LinkQuality quality) {
        String[] command = within(
                node,
                queueProgram.orElseThrow().toString(),
                String.valueOf(quality.delayMillis()),
                String.valueOf(quality.jitterMillis()),
                String.valueOf(quality.lossPercent()));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            queues.put(node, process);
            BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
            String firstLine = output.readLine();
            if (!"ready".equals(firstLine)) {
                throw new IllegalStateException("the packet queue of node " + node + " did not start: " + firstLine);
            }
        } catch (IOException e) {
            throw new IllegalStateException("the packet queue of node " + node + " can't be run", e);
        }
    }

    private void stopQueues() {
        queues.values().forEach(queue -> queue.destroyForcibly().onExit().join());
        queues.clear();
    }

    private String[] within(String node, String... command) {
        return Stream.concat(launcher(node).stream(), Stream.of(command)).toArray(String[]::new);
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopQueues();
        nodes.forEach(node -> ExternalCommand.tryToRun("ip", "netns", "del", namespace(owner, node)));
        nodes.forEach(node -> ExternalCommand.tryToRun("ip", "link", "del", LINK + id(owner) + "-" + node));
        ExternalCommand.tryToRun("ip", "link", "del", bridge(owner));
    }

    private static String namespace(long owner, String node) {
        return NAMESPACE + owner + "-" + node;
    }

    private static String bridge(long owner) {
        return BRIDGE + id(owner);
    }

    /** Short enough for an interface name, which is limited to 15 characters. */
    private static String id(long owner) {
        return Long.toString(owner, Character.MAX_RADIX);
    }

    /** Returns the prefix, with its trailing dot, of a /24 subnet that no interface uses. */
    private static String freeSubnet() throws UnsupportedFaultException {
        try {
            List<String> taken = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(InetAddress::getHostAddress)
                    .toList();
            return IntStream.range(0, 256)
                    .mapToObj(third -> "10.77." + third + ".")
                    .filter(subnet -> taken.stream().noneMatch(address -> address.startsWith(subnet)))
                    .findFirst()
                    .orElseThrow(
                            () -> new UnsupportedFaultException("all networks 10.77.x.0/24 are taken on this machine"));
        } catch (SocketException e) {
            throw new UnsupportedFaultException("the interfaces of this machine can't be listed: " + e.getMessage());
        }
    }

    /** Removes the namespaces of dead processes. */
    private static void removeOrphans() {
        String[] names = Objects.requireNonNullElse(MOUNTED_AT.toFile().list(), new String[0]);
        Map<Long, List<String>> byOwner = new LinkedHashMap<>();
        for (String name : names) {
            if (name.matches(NAMESPACE + "\\d+-[a-z]+")) {
                long owner = Long.parseLong(name.substring(NAMESPACE.length(), name.lastIndexOf('-')));
                byOwner.computeIfAbsent(owner, _ -> new ArrayList<>()).add(name);
            }
        }
        byOwner.forEach((owner, left) -> {
            if (!new File("/proc/" + owner).exists()) {
                left.forEach(namespace -> ExternalCommand.tryToRun("ip", "netns", "del", namespace));
                ExternalCommand.tryToRun("ip", "link", "del", bridge(owner));
            }
        });
    }
}
