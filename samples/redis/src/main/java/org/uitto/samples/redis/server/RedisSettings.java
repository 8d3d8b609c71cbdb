package org.uitto.samples.redis.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.uitto.node.Contact;
import org.uitto.samples.redis.scripting.ScriptLimits;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ServiceSettings;
import org.uitto.tools.tls.ServerTls;

/**
 * The {@code uitto-redis} settings, documented in {@code reference.conf}.
 *
 * @param addresses the configured client address of each node
 * @param slots the mapping of hash slots to groups
 * @param cluster {@code on}, {@code off}, or {@code auto}
 * @param sentinelMasterName the name under which Sentinel clients find the leader
 * @param password the client password; empty for no authentication
 * @param tls the TLS context for clients, if TLS is enabled
 */
public record RedisSettings(
        Map<String, Contact> addresses,
        Slots slots,
        String cluster,
        String sentinelMasterName,
        String password,
        int maxClients,
        int keepaliveSeconds,
        int maxRequestBytes,
        long maxOutputBytes,
        long storeBytes,
        ScriptLimits scripts,
        Optional<ServerTls<SslContext>> tls) {
    /** The longest idle time before a keepalive probe that Linux accepts. */
    static final int MAX_KEEPALIVE_SECONDS = 32_767;

    private static final String ROOT = "uitto-redis";
    private static final long MIB = 1024 * 1024;
    private static final int MAX_GROUPS = 64;

    /**
     * The heap needed per byte that {@code Keyspace.bytes} counts: up to 4 normally, and 8 while the state is reloaded.
     */
    private static final int HEAP_PER_BYTE = 10;

    /** The runtime's limit for an event, which must exceed that of a request by 1 MiB and can be 64 MiB. */
    private static final String EVENT_LIMIT = "uitto.pieces.max-bytes";

    private static final long MAX_REQUEST_BYTES = 63 * MIB;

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
                sentinelMasterName(all),
                settings.getString(all.path("password")),
                (int) all.number("max-clients", 1, 1_000_000),
                keepaliveSeconds(all),
                (int) Math.min(
                        all.bytes("max-request-bytes", 1024, MAX_REQUEST_BYTES),
                        Math.max(8 * MIB, Runtime.getRuntime().maxMemory() / 20)),
                Math.min(
                        all.bytes("max-output-bytes", 1024, 2000 * MIB),
                        Runtime.getRuntime().maxMemory() / 3),
                Math.min(
                        all.bytes("store-bytes", 1, 1800 * MIB),
                        Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE),
                GroupScriptHost.readLimits(all),
                all.tls(RedisSettings::newTlsContext)));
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

    private static String sentinelMasterName(ServiceSettings all) {
        String path = all.path("sentinel-master-name");
        String name = all.settings().getString(path);
        if (!name.matches("[!-~]+")) {
            throw new SettingsRefused(
                    all.location(path) + "\"" + name + "\" is not a name of ASCII characters without spaces.");
        }
        return name;
    }

    private static int keepaliveSeconds(ServiceSettings all) {
        String path = all.path("tcp-keepalive");
        Duration idle = all.settings().getDuration(path);
        if (!idle.isZero() && (idle.toSeconds() < 1 || idle.toSeconds() > MAX_KEEPALIVE_SECONDS)) {
            throw new SettingsRefused(
                    all.location(path) + "it must be from 1 s to " + MAX_KEEPALIVE_SECONDS + " s, or 0 for no probes.");
        }
        return (int) idle.toSeconds();
    }

    private static SslContext newTlsContext(PrivateKey key, List<X509Certificate> chain, Optional<TrustManager> clients)
            throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(key, chain).sslProvider(SslProvider.JDK);
        clients.ifPresent(trust -> builder.trustManager(trust).clientAuth(ClientAuth.REQUIRE));
        return builder.build();
    }

    /** Raises the runtime's size limit so that it can replicate the largest request. */
    public Config withEventLimit(Config settings) {
        long bytes = Math.max(maxRequestBytes + MIB, settings.getBytes(EVENT_LIMIT));
        return ConfigFactory.parseMap(Map.of(EVENT_LIMIT, bytes)).withFallback(settings);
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
