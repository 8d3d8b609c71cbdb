package org.uitto;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.settings.NodeConfig;

/** Runs the nodes and clients of one cluster as actor systems in this process, connected by Artery on loopback. Each entity type has groups of its own, unless the settings name a shared log. */
public final class LoopbackCluster implements AutoCloseable {
    /**
     * Settings for tests that need a stable leader: the election timeout is so long that a busy machine causes no
     * elections.
     */
    public static final String UNHURRIED = "uitto.raft.election-timeout { min = 3 s, max = 5 s }\n";

    /** Settings for tests of an upgrade. */
    public static final String BEFORE_UPGRADE = "uitto.raft.initial-protocol-version = 8\n";

    /** A single node cannot lose its leadership, so the timeout only delays its first election. */
    private static final String ALONE = "uitto.raft.election-timeout { min = 400 ms, max = 600 ms }";

    /** A module without entities does not know the setting. */
    private static final Config OWN_GROUPS = ConfigFactory.parseString(
            ConfigFactory.defaultReference().hasPath("uitto.entities.shared-log")
                    ? "uitto.entities.shared-log = none"
                    : "");

    private static final String DATA_DIRECTORY = "uitto.data-directory";

    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, Integer> formerPorts = new LinkedHashMap<>();
    private final Map<String, ActorSystem<Void>> systems = new LinkedHashMap<>();
    private final Set<String> joining = new TreeSet<>();
    private final Config extra;

    /** The parent of the data directories of nodes whose settings name none. It exists only once a node has used it. */
    private final Path data = Path.of(System.getProperty("java.io.tmpdir"), "uitto-loopback-" + UUID.randomUUID());

    public LoopbackCluster(Config extra, String... nodes) {
        this.extra = extra;
        for (String node : nodes) {
            ports.put(node, nextFreePort());
        }
    }

    /** Returns a free port that no other test gets. */
    public static int nextFreePort() {
        return PortAllocator.next();
    }

    public String contact(String node) {
        return "127.0.0.1:" + ports.get(node);
    }

    /** Excludes {@code nodes} from the initial members, which they know only as contact points. */
    public LoopbackCluster withJoining(String... nodes) {
        joining.addAll(List.of(nodes));
        return this;
    }

    /**
     * Gives {@code node} a new port from its next start on. The settings of the other nodes keep its original address.
     */
    public void move(String node) {
        formerPorts.putIfAbsent(node, Objects.requireNonNull(ports.get(node)));
        ports.put(node, nextFreePort());
    }

    public ActorSystem<Void> startNode(String node) {
        return startNode(node, "");
    }

    /** Starts a node whose {@code own} settings override the shared ones. */
    public ActorSystem<Void> startNode(String node, String own) {
        return start(
                node, own + "\nuitto.node = " + node + "\npekko.remote.artery.canonical.port = " + ports.get(node));
    }

    public ActorSystem<Void> startClient(String name) {
        return startClient(name, "");
    }

    /** Starts a client whose {@code own} settings override the shared ones. */
    public ActorSystem<Void> startClient(String name, String own) {
        return start(name, own + "\npekko.remote.artery.canonical.port = 0");
    }

    /** Returns the complete configuration of an initial member. */
    public Config settingsOf(String node, String own) {
        return settings(
                node, own + "\nuitto.node = " + node + "\npekko.remote.artery.canonical.port = " + ports.get(node));
    }

    private Config settings(String name, String own) {
        List<String> first =
                ports.keySet().stream().filter(node -> !joining.contains(node)).toList();
        String others = joining.contains(name)
                ? first.stream()
                        .map(node -> "\"" + contactInSettings(name, node) + "\"")
                        .collect(Collectors.joining(", ", "uitto.contact-points = [", "]"))
                : first.stream()
                        .map(node -> node + " = \"" + contactInSettings(name, node) + "\"")
                        .collect(Collectors.joining(", ", "uitto.members { ", " }"));
        Config settings = ConfigFactory.parseString(own + "\n" + others)
                .withFallback(extra)
                .withFallback(ConfigFactory.parseString(ports.size() == 1 ? ALONE : ""))
                .withFallback(OWN_GROUPS)
                .withFallback(ConfigFactory.parseResources("loopback.conf"))
                .withFallback(ConfigFactory.load())
                .resolve();
        return NodeConfig.complete(
                settings.getString(DATA_DIRECTORY).equals("data")
                        ? settings.withValue(
                                DATA_DIRECTORY,
                                ConfigValueFactory.fromAnyRef(data.resolve(name).toString()))
                        : settings);
    }

    private String contactInSettings(String ofNode, String node) {
        return ofNode.equals(node) ? contact(node) : "127.0.0.1:" + formerPorts.getOrDefault(node, ports.get(node));
    }

    private ActorSystem<Void> start(String name, String own) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "loopback", settings(name, own));
        systems.put(name, system);
        return system;
    }

    /** Returns the system that was started under this name. */
    public ActorSystem<Void> system(String name) {
        return Objects.requireNonNull(systems.get(name));
    }

    /** Increments the {@link Counter} named {@code group} through {@code system}, and returns its new value. */
    public static long increment(ActorSystem<?> system, String group, long amount) {
        return AskPattern.<Counter.Command, Long>ask(
                        Raft.get(system).ref(Counter.Command.class, group),
                        replyTo -> new Counter.Increment(amount, replyTo),
                        Duration.ofSeconds(60),
                        system.scheduler())
                .toCompletableFuture()
                .join();
    }

    public void stop(String name) {
        ActorSystem<Void> system = systems.remove(name);
        if (system != null) {
            system.terminate();
            awaitTermination(system);
        }
    }

    /**
     * Terminates all systems at once, without graceful shutdown: each would otherwise wait for a leadership transfer
     * that has no target.
     */
    @Override
    public void close() {
        List<ActorSystem<Void>> ending = List.copyOf(systems.values());
        systems.clear();
        for (ActorSystem<Void> system : ending) {
            CoordinatedShutdown.get(system)
                    .run(
                            CoordinatedShutdown.unknownReason(),
                            Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate()));
            system.terminate();
        }
        ending.forEach(LoopbackCluster::awaitTermination);
        delete(data.toFile());
    }

    private static void delete(File file) {
        for (File child : Objects.requireNonNullElse(file.listFiles(), new File[0])) {
            delete(child);
        }
        file.delete();
    }

    private static void awaitTermination(ActorSystem<Void> system) {
        system.getWhenTerminated()
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }
}
