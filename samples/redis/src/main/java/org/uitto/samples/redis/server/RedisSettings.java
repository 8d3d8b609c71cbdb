package org.uitto.samples.redis.server;

import com.typesafe.config.Config;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ServiceSettings;

/**
 * The {@code uitto-redis} settings, documented in {@code reference.conf}.
 *
 * @param addresses the configured client address of each node
 * @param slots the mapping of hash slots to groups
 * @param cluster {@code on}, {@code off}, or {@code auto}
 * @param password the client password; empty for no authentication
 * @param tls creates the TLS engines for clients, if TLS is enabled
 */
public record RedisSettings(
        Map<String, Contact> addresses,
        Slots slots,
        String cluster,
        String password,
        int maxClients,
        int maxRequestBytes,
        long maxOutputBytes,
        long storeBytes,
        Optional<Supplier<SSLEngine>> tls) {
    private static final String ROOT = "uitto-redis";
    private static final long MIB = 1024 * 1024;
    private static final int MAX_GROUPS = 64;

    /**
     * The heap needed per byte that {@code Keyspace.bytes} counts: up to 4 normally, and 8 while the state is reloaded.
     */
    private static final int HEAP_PER_BYTE = 10;

    /** An event is limited to 8 MiB, see {@code redis-node.conf}, and carries a reply too. */
    private static final long MAX_REQUEST_BYTES = 8 * MIB - 256 * 1024;

    /**
     * Reads and validates the settings.
     *
     * @throws SettingsRefused if a setting is out of range or has the wrong type
     */
    public static RedisSettings of(Config settings) {
        ServiceSettings all = new ServiceSettings(settings, ROOT);
        return all.read(() -> new RedisSettings(
                all.addresses(),
                new Slots((int) all.number("groups", 1, MAX_GROUPS)),
                cluster(all),
                settings.getString(all.path("password")),
                (int) all.number("max-clients", 1, 1_000_000),
                (int) all.bytes("max-request-bytes", 1024, MAX_REQUEST_BYTES),
                all.bytes("max-output-bytes", 1024, 2000 * MIB),
                Math.min(
                        all.bytes("store-bytes", 1, 1800 * MIB),
                        Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE),
                tls(all)));
    }

    private static String cluster(ServiceSettings all) {
        String cluster = all.settings().getString(all.path("cluster"));
        if (!cluster.matches("on|off|auto|true|false")) {
            throw new SettingsRefused(
                    all.location(all.path("cluster")) + "\"" + cluster + "\" is neither on, off nor auto.");
        } else if (cluster.matches("off|false") && all.settings().getLong(all.path("groups")) > 1) {
            throw new SettingsRefused(all.location(all.path("cluster")) + "it can't be off while " + all.path("groups")
                    + " is more than 1: only Redis Cluster clients can find the leaders of several groups.");
        }
        return cluster;
    }

    private static SslContextBuilder builder(ServiceSettings.TlsFiles files) {
        SslContextBuilder builder = SslContextBuilder.forServer(files.certificate(), files.key());
        files.trustedCa().ifPresent(ca -> builder.trustManager(ca).clientAuth(ClientAuth.REQUIRE));
        return builder;
    }

    private static Optional<Supplier<SSLEngine>> tls(ServiceSettings all) throws SSLException {
        Optional<SslContextBuilder> tls = all.tls().map(RedisSettings::builder);
        if (tls.isEmpty()) {
            return Optional.empty();
        }
        SslContext context = tls.get().sslProvider(SslProvider.JDK).build();
        return Optional.of(() -> context.newEngine(ByteBufAllocator.DEFAULT));
    }

    /** Removes this node's client address, for a node that listens on a different one. */
    public static Config withoutOwnAddress(Config settings) {
        return new ServiceSettings(settings, ROOT).withoutOwnAddress();
    }

    /** Returns the cluster topology that clients see. */
    ClusterView view(Config settings, String own, InetSocketAddress listening) {
        Map<String, Contact> known = new TreeMap<>(addresses);
        known.putIfAbsent(own, new Contact(listening.getHostString(), listening.getPort()));
        boolean isCluster =
                cluster.equals("auto") ? known.size() > 1 || slots.groups() > 1 : cluster.matches("on|true");
        return new ClusterView(isCluster, settings.getString("uitto.cluster"), own, known, slots);
    }
}
