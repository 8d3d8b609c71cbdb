package org.uitto.laboratory.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.access.internal.ListeningHost;
import org.uitto.laboratory.internal.Folders;
import org.uitto.tools.server.LoopbackPorts;

/**
 * A cluster of node processes on free ports of this machine, with the settings of {@code config/cluster.conf} and fresh
 * data in a temporary directory. Each entity type has groups of its own, unless the nodes run the chat or the options have {@link #SHARED_LOG}. The processes and the directory are removed by {@link #close}, or when this process
 * exits. Thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
    /** The default node ids. */
    public static final List<String> NODES = List.of("a", "b", "c");

    /** The setting that puts the entity types into one log, as in an application. */
    public static final String SHARED_LOG = "uitto.entities.shared-log = main\n";

    /** The class path of this process, which is also the default for nodes. */
    public static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

    /** A class data archive in the options below needs the same classes in jars. */
    private static final String NODE_CLASS_PATH = Optional.ofNullable(System.getProperty("uitto-nodes.class-path"))
            .filter(path -> !path.isEmpty())
            .orElse(OWN_CLASS_PATH);

    /** The JVM options that precede every node's own, such as options for faster startup. */
    private static final List<String> COMMON_JAVA_OPTIONS = Stream.of(
                    System.getProperty("uitto-nodes.java-options", "").split(" "))
            .filter(option -> !option.isEmpty())
            .toList();

    private static final int OUTPUT_LINES = 20;

    /**
     * The options of a cluster.
     *
     * @param settings HOCON to add to each node's configuration
     * @param javaOptions for each node's process
     * @param placement where the nodes run
     * @param joining the ids of additional nodes on loopback, which are not yet members and know the others only as
     *     contact points
     */
    public record Options(
            String settings, List<String> javaOptions, NodeHostPlacement placement, List<String> joining) {
        /** The default options. */
        public static final Options NONE = new Options("", List.of());

        /** JVM options for a short run with restarts. The optimizing compiler of one node would take the processor from the others. */
        public static final List<String> QUICK_START = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

        /** {@link #QUICK_START} with a small heap, for a run with many processes. */
        public static final List<String> QUICK_START_SMALL_HEAP =
                Stream.concat(QUICK_START.stream(), Stream.of("-Xmx256m")).toList();

        public Options {
            javaOptions = List.copyOf(javaOptions);
            joining = List.copyOf(joining);
        }

        /** Creates options for nodes on loopback. */
        public Options(String settings, List<String> javaOptions) {
            this(settings, javaOptions, () -> NODES, List.of());
        }

        /** Returns these options with a different placement. */
        public Options at(NodeHostPlacement elsewhere) {
            return new Options(settings, javaOptions, elsewhere, joining);
        }

        /** Returns these options with {@code nodes} that are not initial members. */
        public Options withJoining(List<String> nodes) {
            return new Options(settings, javaOptions, placement, nodes);
        }
    }

    private final List<SampleActor> actors;
    private final Options options;
    private final Path folder;
    private final Map<String, String> contacts = new LinkedHashMap<>();
    private final Map<String, String> pages = new LinkedHashMap<>();
    /** The client address of each node's etcd or Redis server. */
    private final Map<String, String> services = new LinkedHashMap<>();

    private final Map<String, NodeProcess> processes = new LinkedHashMap<>();
    private final Map<String, String> classPaths = new HashMap<>();
    private final Thread hook = new Thread(this::shutDown, "cluster-end");
    private boolean closed;

    private LocalCluster(List<SampleActor> actors, Options options, Path folder) {
        this.actors = List.copyOf(actors);
        this.options = options;
        this.folder = folder;
    }

    /** Creates a cluster whose nodes run {@code actor}, without starting it. */
    public static LocalCluster create(SampleActor actor) {
        return create(actor, Options.NONE);
    }

    /** Creates a cluster with options whose nodes run {@code actor}, without starting it. */
    public static LocalCluster create(SampleActor actor, Options options) {
        return create(List.of(actor), options);
    }

    /** Creates a cluster with options whose nodes run all of {@code actors}, without starting it. */
    public static LocalCluster create(List<SampleActor> actors, Options options) {
        String names = actors.stream().map(SampleActor::id).collect(Collectors.joining("-"));
        try {
            LocalCluster cluster = new LocalCluster(actors, options, Files.createTempDirectory("uitto-" + names + "-"));
            Runtime.getRuntime().addShutdownHook(cluster.hook);
            cluster.writeSettings();
            return cluster;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write the cluster's configuration files", e);
        }
    }

    private void writeSettings() throws IOException {
        Iterator<Integer> ports = LoopbackPorts.free(3 * all().size()).iterator();
        for (String node : all()) {
            contacts.put(node, options.placement().hostOf(node) + ":" + ports.next());
            pages.put(node, options.placement().hostOf(node) + ":" + ports.next());
            services.put(node, options.placement().hostOf(node) + ":" + ports.next());
        }
        // Nodes of earlier releases read these files too, and lack uitto.conf or the classes that it selects.
        Files.writeString(
                folder.resolve("cluster.conf"),
                resource("config/cluster.conf")
                        .replace(
                                "include required(classpath(\"uitto.conf\"))",
                                resource("uitto.conf")
                                        + "pekko { actor.provider = remote, loggers = [\"org.apache.pekko.event.slf4j.Slf4jLogger\"] }"
                                        + networkSettings()));
        Map<String, String> first = new LinkedHashMap<>(contacts);
        options.joining().forEach(first::remove);
        String points =
                first.values().stream().map(contact -> "\"" + contact + "\"").collect(Collectors.joining(", "));
        for (String node : all()) {
            boolean isFirst = first.containsKey(node);
            String own = """
                    include required("cluster.conf")
                    uitto.node = %s
                    uitto.members = null
                    uitto.members { %s }
                    uitto.contact-points = [%s]
                    uitto.entities.shared-log = %s
                    uitto.journal { directory = "%s", segment-size = 16 MiB }
                    uitto.snapshot-store.directory = "%s"
                    uitto-web.addresses = null
                    uitto-web.addresses { %s }
                    uitto-etcd.addresses = null
                    uitto-etcd.addresses { %s }
                    uitto-redis.addresses = null
                    uitto-redis.addresses { %s }
                    %s
                    pekko.remote.artery.canonical { hostname = "%s", port = %s }
                    """;
            String contact = contact(node);
            Files.writeString(
                    configOf(node),
                    own.formatted(
                            node,
                            isFirst ? assignments(first) : "",
                            isFirst ? "" : points,
                            actors.contains(SampleActor.CHAT) ? "main" : "none",
                            journalOf(node),
                            dataOf(node).resolve("snapshots"),
                            assignments(pages),
                            assignments(services),
                            assignments(services),
                            options.settings(),
                            options.placement().hostOf(node),
                            contact.substring(contact.lastIndexOf(':') + 1)));
        }
        String client = """
                include required("cluster.conf")
                uitto.members = null
                uitto.members {}
                uitto.contact-points = [%s]
                pekko.remote.artery.canonical { hostname = "%s", port = 0 }
                """;
        Files.writeString(
                clientConfig(), client.formatted(points, options.placement().clientHost()));
    }

    /** Hosts beyond loopback are network namespaces, on a bridge that leads to no other machine. */
    private String networkSettings() {
        return new ListeningHost(options.placement().clientHost()).isOpenToOthers()
                ? Stream.of("uitto.remoting", "uitto-web", "uitto-etcd", "uitto-redis")
                        .map(port -> "\n" + port + ".trusted-network = on")
                        .collect(Collectors.joining())
                : "";
    }

    private static String resource(String name) throws IOException {
        try (InputStream text = LocalCluster.class.getResourceAsStream("/" + name)) {
            return new String(
                    Objects.requireNonNull(text, name + " is missing in the jar")
                            .readAllBytes(),
                    StandardCharsets.UTF_8);
        }
    }

    /** Returns the ids of the initial members. */
    public List<String> nodes() {
        return options.placement().nodes();
    }

    private List<String> all() {
        return Stream.concat(nodes().stream(), options.joining().stream()).toList();
    }

    private static String assignments(Map<String, String> addresses) {
        return addresses.entrySet().stream()
                .map(address -> address.getKey() + " = \"" + address.getValue() + "\"")
                .collect(Collectors.joining(", "));
    }

    /** Returns the configuration file for clients. */
    public Path clientConfig() {
        return folder.resolve("client.conf");
    }

    /** Returns the configuration file of {@code node}. */
    public Path configOf(String node) {
        return folder.resolve("node-" + node + ".conf");
    }

    /** Returns the directory of the log and snapshots of {@code node}. */
    public Path dataOf(String node) {
        return folder.resolve("data").resolve(node);
    }

    /** Returns the embedded journal's directory of {@code node}. */
    public Path journalOf(String node) {
        return dataOf(node).resolve("journal");
    }

    /** Returns the file that receives the output of {@code node}. */
    public Path outputOf(String node) {
        return folder.resolve("node-" + node + ".out");
    }

    /** The address of {@code node}, as {@code host:port}. */
    public String contact(String node) {
        return Objects.requireNonNull(contacts.get(node), node);
    }

    /** Returns the web URL of {@code node}, such as {@code http://127.0.0.1:7361}. */
    public String pages(String node) {
        return "http://" + Objects.requireNonNull(pages.get(node), node);
    }

    /** Returns the {@code host:port} of the etcd server on {@code node}, if it runs one. */
    public String etcd(String node) {
        return Objects.requireNonNull(services.get(node), node);
    }

    /** Returns the {@code host:port} of the Redis server on {@code node}, if it runs one. */
    public String redis(String node) {
        return Objects.requireNonNull(services.get(node), node);
    }

    /** Starts all initial members that are not running. */
    public synchronized void startAll() {
        nodes().forEach(this::start);
    }

    /** Starts {@code node} without waiting for it, unless it is running or the cluster is closed. */
    public synchronized void start(String node) {
        if (!closed && !isRunning(node)) {
            List<String> javaOptions = new ArrayList<>(COMMON_JAVA_OPTIONS);
            javaOptions.addAll(options.javaOptions());
            javaOptions.addAll(List.of("-cp", classPaths.getOrDefault(node, NODE_CLASS_PATH)));
            ProcessBuilder launcher = new ProcessBuilder(options.placement().launcher(node));
            launcher.environment().putAll(options.placement().environment(node));
            processes.put(node, NodeProcess.start(launcher, javaOptions, configOf(node), actors, outputOf(node)));
        }
    }

    /** Sets the class path for later starts of {@code node}, for example the jar of another version. */
    public synchronized void runFrom(String node, String classPath) {
        classPaths.put(node, classPath.equals(OWN_CLASS_PATH) ? NODE_CLASS_PATH : classPath);
    }

    /** Kills {@code node} with SIGKILL, if it is running. */
    public synchronized void kill(String node) {
        NodeProcess process = processes.remove(node);
        if (process != null) {
            process.kill();
        }
    }

    /** Pauses {@code node} with SIGSTOP, if it is running. */
    public synchronized void pause(String node) {
        running(node).ifPresent(process -> process.signal("STOP"));
    }

    /** Resumes {@code node} with SIGCONT. */
    public synchronized void resume(String node) {
        running(node).ifPresent(process -> process.signal("CONT"));
    }

    /**
     * Writes a line to the standard input of {@code node}, if it is running; see
     * {@link org.uitto.laboratory.faults.InducedFaults}.
     */
    public synchronized void sendLine(String node, String line) {
        running(node).ifPresent(process -> process.sendLine(line));
    }

    private Optional<NodeProcess> running(String node) {
        return Optional.ofNullable(processes.get(node)).filter(NodeProcess::isAlive);
    }

    /** Starts a graceful shutdown of the node, without waiting for it. */
    public synchronized void stop(String node) {
        NodeProcess process = processes.get(node);
        if (process != null) {
            process.stop();
        }
    }

    /** Shuts the node down gracefully and waits until it has exited. */
    public void stopAndWait(String node) {
        ProcessHandle process = ProcessHandle.of(pid(node)).orElseThrow();
        stop(node);
        process.onExit().join();
    }

    /** Returns whether the process of {@code node} is alive. */
    public synchronized boolean isRunning(String node) {
        NodeProcess process = processes.get(node);
        return process != null && process.isAlive();
    }

    /** Describes a node whose process has exited without {@link #kill}, if there is one. */
    public synchronized Optional<String> unexpectedExit() {
        return processes.keySet().stream()
                .filter(node -> !isRunning(node))
                .findFirst()
                .map(node -> "the process of node " + node + " exited unexpectedly");
    }

    /** The process id of {@code node}; 0 if it does not run. */
    public synchronized long pid(String node) {
        NodeProcess process = processes.get(node);
        return process == null ? 0 : process.pid();
    }

    /** Returns the total CPU time of the running nodes. */
    public synchronized Duration cpuTime() {
        return processes.values().stream().map(NodeProcess::cpuTime).reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the last lines of each node's output, for diagnosing a failure. */
    public String lastOutput() {
        StringBuilder text = new StringBuilder();
        for (String node : all()) {
            text.append("--- last output of node ").append(node).append(System.lineSeparator());
            lastLinesOf(outputOf(node)).forEach(line -> text.append(line).append(System.lineSeparator()));
        }
        return text.toString();
    }

    private static List<String> lastLinesOf(Path output) {
        try {
            List<String> lines = Files.readAllLines(output);
            return lines.subList(Math.max(0, lines.size() - OUTPUT_LINES), lines.size());
        } catch (IOException e) {
            return List.of("(none: " + e + ")");
        }
    }

    /** Returns whether the cluster is closed, or this process is exiting. */
    public synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        shutDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down, so the hook has run or will run.
        }
    }

    private synchronized void shutDown() {
        closed = true;
        processes.values().forEach(NodeProcess::kill);
        processes.clear();
        options.placement().close();
        Folders.delete(folder);
    }
}
