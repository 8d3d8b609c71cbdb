package org.uitto.samples.etcd;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.typesafe.config.Config;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.access.internal.ListeningHost;
import org.uitto.journal.JournalWatch;
import org.uitto.node.Contact;
import org.uitto.samples.etcd.auth.Tokens;
import org.uitto.samples.etcd.metrics.GrpcMetrics;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ReplicaHaltDetector;
import org.uitto.tools.server.ServiceSettings;
import org.uitto.tools.server.ServingNode;

/** Serves etcd's API on one node. Stops with its actor system. */
final class EtcdServer {
    /** etcd's allowance for gRPC overhead on top of the request size limit. */
    private static final int OVERHEAD_BYTES = 512 * 1024;

    /** The logger of gRPC's streams. A field, because the logging framework holds it only weakly. */
    private static final Logger GRPC_STREAM_LOG =
            Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerStream");

    static {
        // The client gets the error for an oversized request; a stack trace for each one would only fill the log.
        GRPC_STREAM_LOG.setFilter(line -> line.getThrown() == null
                || Status.fromThrowable(line.getThrown()).getCode() != Status.Code.RESOURCE_EXHAUSTED);
    }

    private EtcdServer() {}

    /**
     * Starts this node's replica and listens at {@code address}; requests wait until there is a leader.
     *
     * @throws SettingsRefused if the address cannot be bound
     */
    static ReplicaHaltDetector start(ActorSystem<?> system, InetSocketAddress address, EtcdSettings settings) {
        Executor executor = newExecutor();
        settings.tls().ifPresent(tls -> tls.watch(system));
        EtcdMembers members = EtcdMembers.of(system.settings().config(), settings, address);
        EtcdNode node = new EtcdNode(system, executor, members, settings.limits());
        SnapshotImporter.run(system, node, settings);
        Tokens tokens = new Tokens(
                settings.auth().tokenTtl(),
                System::currentTimeMillis,
                () -> node.local().latest().tokenUses());
        node.reportUses(tokens, settings.auth().tokenTtl());
        Optional<String> withoutUsers =
                errorWithoutUsers(system.settings().config(), address.getHostString(), settings.moreListenAddresses());
        AuthInterceptor auth = new AuthInterceptor(node, tokens, settings.auth().usesCertificateNames(), withoutUsers);
        int maxRequestBytes = settings.maxRequestBytes();
        GrpcMetrics calls = new GrpcMetrics();
        JournalWatch.of(Adapter.toClassic(system)).onWritten(node.counters()::journalWritten);
        HttpEndpoints endpoints = new HttpEndpoints(node, calls);
        settings.metricsAddresses().forEach(more -> serveEndpoints(system, more, executor, endpoints));
        WaiterQueue waiters = new WaiterQueue(node);
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        PortUnificationHandler negotiator = new PortUnificationHandler(
                settings.tls(),
                connection ->
                        JsonGateway.serve(connection, methods, executor, endpoints, maxRequestBytes + OVERHEAD_BYTES));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .directExecutor() // The handlers return quickly.
                .intercept(ClientCallContext::intercept)
                .maxInboundMessageSize(maxRequestBytes + OVERHEAD_BYTES)
                .addService(new HealthService())
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .handshakeTimeout(36_500, TimeUnit.DAYS) // JSON clients never complete a gRPC handshake.
                .protocolNegotiator(negotiator);
        settings.moreListenAddresses()
                .forEach(more -> builder.addListenAddress(new InetSocketAddress(more.host(), more.port())));
        for (BindableService service : List.of(
                new KvService(node, maxRequestBytes, settings.maxTxnOps()),
                new LeaseService(node),
                new WatchService(node, settings.progressInterval(), maxRequestBytes),
                new LockService(node, waiters),
                new ElectionService(node, waiters),
                new ClusterService(node),
                new MaintenanceService(node),
                new AuthService(node, tokens, settings.auth()))) {
            ServerServiceDefinition definition = calls.measure(ServerInterceptors.intercept(service, auth));
            builder.addService(definition);
            for (ServerMethodDefinition<?, ?> method : definition.getMethods()) {
                JsonGateway.paths(method.getMethodDescriptor()).forEach(path -> methods.put(path, method));
            }
        }
        try {
            stopOnShutdown(system, builder.build().start(), negotiator);
            return new ReplicaHaltDetector(
                    system, node::queryStatus, node.caughtUp().thenAccept(state -> {
                        if (withoutUsers.isPresent() && !state.auth().isEnabled()) {
                            throw new SettingsRefused(withoutUsers.get());
                        }
                    }));
        } catch (IOException e) {
            throw ServingNode.cannotListen("an etcd", address, e);
        }
    }

    /** Returns the error that applies while the store has no users enabled, if only they would protect a listen address. */
    static Optional<String> errorWithoutUsers(Config config, String host, List<Contact> more) {
        ServiceSettings service = new ServiceSettings(config, "uitto-etcd");
        return Stream.concat(Stream.of(host), more.stream().map(Contact::host))
                .flatMap(each -> service.openPortError(each).stream())
                .findFirst()
                .map(error ->
                        error + " Or start on 127.0.0.1 and enable users first; see samples/etcd/authentication.md.");
    }

    /** Serves only the plain HTTP endpoints, without TLS, for probes and scrapes that have no client certificate. */
    private static void serveEndpoints(
            ActorSystem<?> system, Contact address, Executor executor, HttpEndpoints endpoints) {
        PortUnificationHandler negotiator = new PortUnificationHandler(
                Optional.empty(), connection -> JsonGateway.serve(connection, Map.of(), executor, endpoints, 0));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(address.host(), address.port()))
                .directExecutor()
                .handshakeTimeout(36_500, TimeUnit.DAYS)
                .protocolNegotiator(negotiator);
        try {
            stopOnShutdown(system, builder.build().start(), negotiator);
        } catch (IOException e) {
            throw new SettingsRefused("uitto-etcd.metrics-addresses: can't listen at " + address + ": "
                    + Throwables.getRootCause(e).getMessage() + ". Is another process using the port?");
        }
        if (new ListeningHost(address.host()).isOpenToOthers()) {
            system.log()
                    .warn(
                            "uitto-etcd.metrics-addresses: anyone who reaches {} can read this node's metrics and health,"
                                    + " without authentication. Use a loopback address, or restrict the port with a firewall.",
                            address);
        }
    }

    /** Creates a pool with many threads, so that a few large reads do not delay the small ones. Idle threads exit. */
    static Executor newExecutor() {
        int threads = Math.max(16, 4 * Runtime.getRuntime().availableProcessors());
        ThreadFactory daemons = new ThreadFactoryBuilder()
                .setNameFormat("etcd-api-%d")
                .setDaemon(true)
                .build();
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Shuts down without waiting for calls, because watches never finish. */
    private static void stopOnShutdown(ActorSystem<?> system, Server server, PortUnificationHandler negotiator) {
        CoordinatedShutdown.get(system).addTask(CoordinatedShutdown.PhaseServiceUnbind(), "etcd-api", () -> {
            server.shutdown();
            return negotiator.disconnectAll().handle((_, _) -> {
                server.shutdownNow();
                return Done.getInstance();
            });
        });
    }
}
