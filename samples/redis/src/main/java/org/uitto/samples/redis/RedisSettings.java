package org.uitto.samples.redis;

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
 * The block {@code uitto-redis} of a node's settings, explained in {@code reference.conf}.
 *
 * @param addresses where each node serves clients, as far as that is said
 * @param slots over how many groups the keys are spread
 * @param cluster {@code on}, {@code off}, or {@code auto}
 * @param password what clients must say; "" for nothing
 * @param tls makes what clients must speak, if anything
 */
record RedisSettings(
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
    private static final int MOST_GROUPS = 64;

    /** How much memory there must be for a byte that {@link Keyspace#bytes} counts: at worst it takes four, and eight while a state is read anew. */
    private static final int HEAP_PER_BYTE = 10;

    /** An event may have 8 MiB, see {@code redis-node.conf}, and a reply comes with it. */
    private static final long MOST_REQUEST_BYTES = 8 * MIB - 256 * 1024;

    /** @throws SettingsRefused if one of them is out of its range, or of another form */
    static RedisSettings of(Config settings) {
        ServiceSettings all = new ServiceSettings(settings, ROOT);
        return all.read(() -> new RedisSettings(
                all.addresses(),
                new Slots((int) all.number("groups", 1, MOST_GROUPS)),
                cluster(all),
                settings.getString(all.path("password")),
                (int) all.number("max-clients", 1, 1_000_000),
                (int) all.bytes("max-request-bytes", 1024, MOST_REQUEST_BYTES),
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
                    all.place(all.path("cluster")) + "\"" + cluster + "\" is neither on, off nor auto.");
        } else if (cluster.matches("off|false") && all.settings().getLong(all.path("groups")) > 1) {
            throw new SettingsRefused(all.place(all.path("cluster")) + "it can't be off while " + all.path("groups")
                    + " is more than 1: only clients of a cluster find the leaders of several groups.");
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

    /** The same for a node that listens elsewhere than its settings say. */
    static Config withoutOwnAddress(Config settings) {
        return new ServiceSettings(settings, ROOT).withoutOwnAddress();
    }

    /** The nodes as clients see them. */
    ClusterView view(Config settings, String own, InetSocketAddress listening) {
        Map<String, Contact> known = new TreeMap<>(addresses);
        known.putIfAbsent(own, new Contact(listening.getHostString(), listening.getPort()));
        boolean isCluster =
                cluster.equals("auto") ? known.size() > 1 || slots.groups() > 1 : cluster.matches("on|true");
        return new ClusterView(isCluster, settings.getString("uitto.cluster"), own, known, slots);
    }
}
