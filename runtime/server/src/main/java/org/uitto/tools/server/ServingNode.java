package org.uitto.tools.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.metrics.MonitoringRoutes;
import org.uitto.tools.web.WebSettings;

/**
 * An in-process node that serves clients of some protocol from a replica. It has its own actor system, which terminates
 * if the replica halts.
 */
public final class ServingNode implements AutoCloseable {
    private static final Duration UPGRADE_TIMEOUT = Duration.ofSeconds(30);

    private final ActorSystem<Void> system;
    private final URI uri;
    private final ReplicaHaltDetector replica;

    private ServingNode(ActorSystem<Void> system, URI uri, ReplicaHaltDetector replica) {
        this.system = system;
        this.uri = uri;
        this.replica = replica;
    }

    /**
     * Returns the settings of a single node. Only the block {@code uitto-SERVICE} is taken from {@code application.conf}: the rest of
     * that file configures the application's own actor system, and its Kryo ids may be the same as the server's.
     *
     * @param data the data directory
     * @param service {@code redis} or {@code etcd}
     */
    public static Config singleNodeConfig(Path data, String service) {
        Path folder = data.toAbsolutePath();
        Config application = ConfigFactory.parseResources("application.conf")
                .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true))
                .withOnlyPath("uitto-" + service);
        return ActorSystems.withServerDefaults(ConfigFactory.parseMap(Map.of(
                        "uitto.journal.directory", folder.resolve("journal").toString(),
                        "uitto.snapshot-store.directory",
                                folder.resolve("snapshots").toString()))
                .withFallback(ConfigFactory.parseResources(service + "-single.conf"))
                .withFallback(ConfigFactory.parseResources(service + "-kryo.conf"))
                .withFallback(application));
    }

    /**
     * Checks that an application's actor system has registered the classes of {@code service}.
     *
     * @throws SettingsRefused if it has not
     */
    public static void requireKryoIds(Config settings, String service) {
        if (!settings.hasPath("uitto.kryo.registrars.samples-" + service)) {
            throw new SettingsRefused("The Kryo ids of the " + service
                    + " server are not registered in this actor system. Add"
                    + " this line to its configuration: include required(classpath(\"" + service + "-node.conf\"))");
        }
    }

    /**
     * Starts a node, and returns once it is serving. In a cluster, that requires a majority.
     *
     * @param name the service's name, for messages
     * @param scheme the prefix of the URI for clients
     * @param address the address to listen on
     * @param serve starts the service
     * @throws SettingsRefused if the configuration or the address is unusable
     */
    public static ServingNode start(
            String name,
            Config settings,
            String scheme,
            InetSocketAddress address,
            Function<ActorSystem<Void>, ReplicaHaltDetector> serve) {
        checkIsFree(name, address); // Before anything touches the data.
        ActorSystem<Void> system = ActorSystems.start(settings, Behaviors.empty());
        try {
            ReplicaHaltDetector replica = serve.apply(system);
            serveMonitoring(system);
            replica.ready().get();
            // Clients then fail over to another node, and the process supervisor notices.
            replica.halted().thenRun(system::terminate);
            return new ServingNode(system, URI.create(scheme + ServiceSettings.contact(address)), replica);
        } catch (InterruptedException e) {
            ActorSystems.stop(system);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted during startup", e);
        } catch (ExecutionException | RuntimeException e) {
            ActorSystems.stop(system);
            throw startupError(name, e);
        }
    }

    /** Pekko HTTP and Micrometer are optional dependencies: they are loaded only if this node has a web address. */
    private static void serveMonitoring(ActorSystem<?> system) {
        Config settings = system.settings().config();
        WebSettings web = WebSettings.of(settings, settings.getString("uitto.node"));
        if (web.own().isEmpty()) {
            return;
        }
        try {
            MonitoringRoutes.serve(system, web, web.own().get());
        } catch (NoClassDefFoundError e) {
            system.log()
                    .warn(
                            "/metrics, /ready, /live and the cluster page are not served: class {} is missing. Add pekko-http and"
                                    + " micrometer-registry-prometheus to the class path, or remove this node from uitto-web.addresses.",
                            e.getMessage());
        }
    }

    private static RuntimeException startupError(String name, Exception failure) {
        Throwable cause = failure;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof SettingsRefused refused) {
            return refused;
        }
        return cause instanceof ConfigurationException
                ? new SettingsRefused(String.valueOf(cause.getMessage()))
                : new IllegalStateException(name + " could not be started", cause);
    }

    private static void checkIsFree(String name, InetSocketAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        } catch (IOException e) {
            throw cannotListen(name, address, e);
        }
    }

    /** Returns the error for a failure to bind the client port. */
    public static SettingsRefused cannotListen(String name, InetSocketAddress address, Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return new SettingsRefused(
                "Can't listen at " + address.getHostString() + ":" + address.getPort() + ": " + cause.getMessage()
                        + ". Is " + name
                        + " already running there, perhaps this same node? Stop it, or choose another address with --port and --host.");
    }

    /**
     * Makes the groups of this node agree on the newest protocol version that it supports.
     *
     * @throws SettingsRefused if a group does not agree
     */
    public void upgrade() {
        Raft raft = Raft.get(system);
        for (ReplicaStatus status : raft.operations()
                .statuses(UPGRADE_TIMEOUT)
                .toCompletableFuture()
                .join()
                .groups()) {
            String group = status.group().group().value();
            MembershipOutcome outcome = raft.operations()
                    .changeMembers(
                            group,
                            MembershipChange.NONE.agreeingOn(status.group().version()),
                            UPGRADE_TIMEOUT)
                    .toCompletableFuture()
                    .join();
            if (outcome.result() != MembershipOutcome.Result.DONE) {
                throw new SettingsRefused("Group " + group + " was not upgraded: " + outcome.reason());
            }
        }
    }

    /** Returns the URI for clients. */
    public URI uri() {
        return uri;
    }

    /** Returns the node's actor system. */
    public ActorSystem<Void> system() {
        return system;
    }

    /** Returns why the replica has halted, if it has. */
    public Optional<String> haltReason() {
        return Optional.ofNullable(replica.halted().toCompletableFuture().getNow(null));
    }

    /** Stops the node, and keeps its data. */
    @Override
    public void close() {
        ActorSystems.stop(system);
    }
}
