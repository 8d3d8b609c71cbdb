package org.uitto.samples.etcd;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.ReplicaWatch;
import org.uitto.tools.commandline.ServingNode;
import org.uitto.tools.commandline.SettingsRefused;

/** Serves etcd's API on one node. Ends with its actor system. */
final class EtcdServer {
    /** What gRPC adds to a request, as etcd reckons it. */
    private static final int OVERHEAD_BYTES = 512 * 1024;

    private EtcdServer() {}

    /**
     * Starts this node's replica and listens at {@code address}; requests wait until there is a leader.
     *
     * @throws SettingsRefused if it can't listen there
     */
    static ReplicaWatch start(ActorSystem<?> system, InetSocketAddress address, EtcdSettings settings) {
        Executor executor = newExecutor();
        EtcdMembers members = EtcdMembers.of(system.settings().config(), settings, address);
        EtcdNode node = new EtcdNode(system, executor, members, settings.limits());
        int maxRequestBytes = settings.maxRequestBytes();
        HttpEndpoints pages = new HttpEndpoints(node, settings.limits());
        WaiterQueue line = new WaiterQueue(node);
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        PortUnificationHandler door = new PortUnificationHandler(
                settings.tls(),
                connection -> JsonGateway.serve(connection, methods, executor, pages, maxRequestBytes * 2));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .directExecutor() // Nothing is done there that takes long.
                .intercept(Caller::note)
                .maxInboundMessageSize(maxRequestBytes + OVERHEAD_BYTES)
                .addService(new HealthService())
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .handshakeTimeout(36_500, TimeUnit.DAYS) // Who speaks JSON never shakes hands.
                .protocolNegotiator(door);
        for (BindableService service : List.of(
                new KvService(node, maxRequestBytes),
                new LeaseService(node),
                new WatchService(node, settings.progressInterval()),
                new LockService(node, line),
                new ElectionService(node, line),
                new ClusterService(node),
                new MaintenanceService(node),
                new AuthService(node))) {
            ServerServiceDefinition definition = service.bindService();
            builder.addService(definition);
            for (ServerMethodDefinition<?, ?> method : definition.getMethods()) {
                JsonGateway.paths(method.getMethodDescriptor()).forEach(path -> methods.put(path, method));
            }
        }
        try {
            endWith(system, builder.build().start(), door);
            return new ReplicaWatch(system, node::look, node.caughtUp());
        } catch (IOException e) {
            throw ServingNode.cannotListen("an etcd", address, e);
        }
    }

    /** Many threads, so that a few large reads don't hold up all small ones. They end by themselves when there is nothing more to do. */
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

    /** At once: watches last for ever. */
    private static void endWith(ActorSystem<?> system, Server server, PortUnificationHandler door) {
        CoordinatedShutdown.get(system).addTask(CoordinatedShutdown.PhaseServiceUnbind(), "etcd-api", () -> {
            server.shutdown();
            return door.disconnectAll().handle((closed, failure) -> {
                server.shutdownNow();
                return Done.getInstance();
            });
        });
    }
}
