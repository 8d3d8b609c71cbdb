package org.uitto.laboratory.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeHostPlacement;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.Folders;
import org.uitto.laboratory.internal.Polling;
import org.uitto.laboratory.nemesis.Nemesis.Need;

/**
 * A cluster of node processes with fault injection. Unsupported faults are detected when it is created, see
 * {@link #missing}. All its resources are released by {@link #close}, or when this process exits.
 */
public final class Testbed implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ACTIVE_TIMEOUT = Duration.ofSeconds(60);

    private final FaultEnvironment environment;
    private final LocalCluster cluster;
    private final Supplier<Optional<NodeAdminRequests>> operator;

    private Testbed(
            FaultEnvironment environment, LocalCluster cluster, Supplier<Optional<NodeAdminRequests>> operator) {
        this.environment = environment;
        this.cluster = cluster;
        this.operator = operator;
    }

    /**
     * Creates a cluster that runs {@code actors}, without starting it.
     *
     * @param nodes the node ids
     * @param nemeses the faults to prepare, as far as this machine supports them
     * @param options the nodes' options; their placement is chosen here
     * @param operator supplies the operator once there is one
     */
    public static Testbed open(
            List<String> nodes,
            Set<Nemesis> nemeses,
            List<SampleActor> actors,
            LocalCluster.Options options,
            Supplier<Optional<NodeAdminRequests>> operator) {
        FaultEnvironment environment = new FaultEnvironment(nodes);
        try {
            environment.prepare(nemeses);
            List<String> javaOptions = new ArrayList<>(options.javaOptions());
            environment.names.ifPresent(
                    names -> names.properties().forEach((key, value) -> javaOptions.add("-D" + key + "=" + value)));
            LocalCluster cluster = LocalCluster.create(
                    actors, new LocalCluster.Options(options.settings(), javaOptions, environment, options.joining()));
            environment.mount(nemeses, cluster);
            return new Testbed(environment, cluster, operator);
        } catch (IOException e) {
            environment.close();
            throw new UncheckedIOException("Cannot create a temporary directory", e);
        } catch (RuntimeException e) {
            environment.close();
            throw e;
        }
    }

    /** Returns the reason if this machine does not support {@code nemesis}. */
    public Optional<String> missing(Nemesis nemesis) {
        return nemesis.needs().stream()
                .filter(environment.missing::containsKey)
                .sorted()
                .findFirst()
                .map(environment.missing::get);
    }

    /** Makes all nodes and clients use mutual TLS, with one new self-signed certificate. Call it before they start. */
    public void enableTls() throws IOException {
        Path store = environment.folder().resolve("tls.p12");
        String password = UUID.randomUUID().toString();
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        ExternalCommand.mustRun(
                keytool,
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=chaos",
                "-validity",
                "365",
                "-keystore",
                store.toString(),
                "-storepass",
                password);
        String settings = """
                pekko.remote.artery.transport = tls-tcp
                pekko.remote.artery.ssl.config-ssl-engine {
                  key-store = "%1$s", key-store-password = "%2$s", key-password = "%2$s"
                  trust-store = "%1$s", trust-store-password = "%2$s"
                }
                """.formatted(store, password);
        Files.writeString(cluster.clientConfig(), settings, StandardOpenOption.APPEND);
        for (String node : nodes()) {
            Files.writeString(cluster.configOf(node), settings, StandardOpenOption.APPEND);
        }
    }

    /** Returns the node processes. */
    public LocalCluster cluster() {
        return cluster;
    }

    /** The ids of the nodes. */
    public List<String> nodes() {
        return environment.nodes();
    }

    /** Starts {@code node}, unless it is running. */
    public void start(String node) {
        cluster.start(node);
    }

    /** Kills and restarts {@code node}, as an operator does with a halted node. */
    public void restart(String node) {
        cluster.kill(node);
        cluster.start(node);
    }

    /** Stops {@code node} gracefully and waits until it has exited. */
    void stop(String node) throws InterruptedException {
        cluster.stop(node);
        if (!Polling.holdsWithin(STOP_TIMEOUT, Polling.INTERVAL, () -> !cluster.isRunning(node))) {
            throw new IllegalStateException(
                    "node " + node + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s after SIGTERM");
        }
    }

    /** Sleeps for {@code quiet}, then waits up to a timeout until {@code node} takes part in consensus. */
    void awaitActive(String node, Duration quiet) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(quiet.toNanos());
        Polling.holdsWithin(
                ACTIVE_TIMEOUT,
                Polling.INTERVAL,
                () -> cluster.isClosed()
                        || operator.get().filter(each -> each.isActive(node)).isPresent());
    }

    NodeAdminRequests operator() {
        return operator.get().orElseThrow();
    }

    Namespaces network() {
        return environment.namespaces.orElseThrow();
    }

    /** Gives the host of {@code node} another address, and points its name to it. */
    void assignNewAddress(String node) {
        network().assignNewAddress(node);
        if (!cluster.isClosed()) {
            environment.names.orElseThrow().update(network());
        }
    }

    /** Drops the connections of {@code node}, except those of etcd and Redis clients, which would not notice it. */
    void dropConnections(String node) {
        String service = cluster.etcd(node);
        network().dropConnections(node, service.substring(service.lastIndexOf(':') + 1));
    }

    DiskImages disks() {
        return environment.disks.orElseThrow();
    }

    FsyncInterceptor syncs() {
        return environment.syncs.orElseThrow();
    }

    /** Deletes all data of the stopped {@code node}. */
    void wipe(String node) {
        Folders.clear(cluster.dataOf(node));
        makeDurable(cluster.dataOf(node));
    }

    /** Saves a copy of the data of the stopped {@code node}. */
    void copyData(String node) {
        Folders.copy(cluster.dataOf(node), backupOf(node));
    }

    /** Replaces the data of the stopped {@code node} with the copy from {@link #copyData}. */
    void rollBackData(String node) {
        Folders.copy(backupOf(node), cluster.dataOf(node));
        makeDurable(cluster.dataOf(node));
    }

    /** A node assumes that its data is durable at startup, so a later power loss must not undo these changes. */
    private static void makeDurable(Path folder) {
        ExternalCommand.tryToRun("sync", "-f", folder.toString());
    }

    private Path backupOf(String node) {
        return environment.folder().resolve("backup-" + node);
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** The nodes' placement, and the resources prepared for their faults. */
    private static final class FaultEnvironment implements NodeHostPlacement {
        private final List<String> nodes;
        private final Map<Need, String> missing = new EnumMap<>(Need.class);
        private Optional<Path> folder = Optional.empty();
        private Optional<Namespaces> namespaces = Optional.empty();
        private Optional<HostNames> names = Optional.empty();
        private Optional<DiskImages> disks = Optional.empty();
        private Optional<FsyncInterceptor> syncs = Optional.empty();

        FaultEnvironment(List<String> nodes) {
            this.nodes = List.copyOf(nodes);
        }

        /** Prepares the supported requirements of {@code nemeses}, before the cluster is created. */
        synchronized void prepare(Set<Nemesis> nemeses) throws IOException {
            folder = Optional.of(Files.createTempDirectory("uitto-faults-"));
            Optional<HostNames> resolver =
                    need(nemeses, Need.HOST_NAMES) ? Optional.of(new HostNames(folder(), nodes)) : Optional.empty();
            if (need(nemeses, Need.NAMESPACES)) {
                attempt(Need.NAMESPACES, () -> namespaces = Optional.of(Namespaces.open(nodes)));
            }
            if (resolver.isPresent() && namespaces.isPresent()) {
                attempt(Need.HOST_NAMES, () -> {
                    resolver.get().update(namespaces.orElseThrow());
                    resolver.get().check();
                    names = resolver;
                });
            }
            if (need(nemeses, Need.PROCESS_LIMITS)) {
                attempt(Need.PROCESS_LIMITS, OpenFileLimit::check);
            }
            if (need(nemeses, Need.PACKET_QUEUE) && namespaces.isPresent()) {
                attempt(Need.PACKET_QUEUE, () -> namespaces.orElseThrow().prepareQueues(folder()));
            }
            if (need(nemeses, Need.SYNC_LIBRARY)) {
                attempt(Need.SYNC_LIBRARY, () -> syncs = Optional.of(FsyncInterceptor.compile(folder())));
            }
        }

        /** Gives each node its own disk, if that is required and supported. */
        synchronized void mount(Set<Nemesis> nemeses, LocalCluster cluster) {
            if (need(nemeses, Need.DISK_IMAGES)) {
                DiskImages images = new DiskImages(folder());
                disks = Optional.of(images);
                attempt(Need.DISK_IMAGES, () -> {
                    for (String node : nodes) {
                        images.mount(node, cluster.dataOf(node));
                    }
                });
            }
        }

        private static boolean need(Set<Nemesis> nemeses, Need need) {
            return nemeses.stream().anyMatch(nemesis -> nemesis.needs().contains(need));
        }

        private void attempt(Need need, Attempt attempt) {
            try {
                attempt.run();
            } catch (UnsupportedFaultException e) {
                missing.put(need, String.valueOf(e.getMessage()));
            }
        }

        private interface Attempt {
            void run() throws UnsupportedFaultException;
        }

        Path folder() {
            return folder.orElseThrow();
        }

        @Override
        public List<String> nodes() {
            return nodes;
        }

        @Override
        public String hostOf(String node) {
            return names.isPresent()
                    ? HostNames.nameOf(node)
                    : namespaces.map(hosts -> hosts.hostOf(node)).orElse(LOOPBACK_HOST);
        }

        @Override
        public String clientHost() {
            return namespaces.map(Namespaces::clientHost).orElse(LOOPBACK_HOST);
        }

        @Override
        public List<String> launcher(String node) {
            return namespaces.map(hosts -> hosts.launcher(node)).orElse(List.of());
        }

        @Override
        public Map<String, String> environment(String node) {
            return syncs.map(library -> library.environment(node)).orElse(Map.of());
        }

        @Override
        public synchronized void close() {
            disks.ifPresent(DiskImages::close);
            namespaces.ifPresent(Namespaces::close);
            folder.ifPresent(Folders::delete);
        }
    }
}
