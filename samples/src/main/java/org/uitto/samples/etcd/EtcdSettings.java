package org.uitto.samples.etcd;

import com.typesafe.config.Config;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.ServiceSettings;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The block {@code uitto-etcd} of a node's settings, explained in {@code application.conf}.
 *
 * @param limits how much the store keeps
 * @param addresses where each node serves clients, as far as that is said
 * @param maxRequestBytes the largest request that changes something
 * @param progressInterval how often a client that watches is told how far it is, if nothing happens
 * @param tls what clients must speak, if anything
 */
record EtcdSettings(
        Limits limits,
        Map<String, Contact> addresses,
        int maxRequestBytes,
        Duration progressInterval,
        Optional<SslContext> tls) {
    private static final String ROOT = "uitto-etcd";
    private static final long MIB = 1024 * 1024;

    /** A snapshot may have 2047 MiB. Some of it is for what lies around the keys, and for the requests that make a store full. */
    private static final long SNAPSHOT_BYTES = 2000 * MIB;

    /** How much memory there must be for a stored byte: it is there twice while a state is read anew, and history takes some. */
    private static final int HEAP_PER_BYTE = 4;

    /** @throws SettingsRefused if one of them is out of its range, or of another form */
    static EtcdSettings of(Config settings) {
        ServiceSettings all = new ServiceSettings(settings, ROOT);
        return all.read(() -> {
            long historyBytes = all.bytes("history.bytes", 1, 1024 * MIB);
            Limits limits = new Limits(
                    all.number("history.revisions", 1, 1_000_000_000),
                    historyBytes,
                    Math.min(
                            all.bytes("store-bytes", 1, SNAPSHOT_BYTES - historyBytes - historyBytes / 8),
                            Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE),
                    all.number("min-revision", 1, RevisionFloor.MAX_CONFIGURED));
            long maxRequestBytes = all.bytes("max-request-bytes", 1, 1000 * MIB);
            Duration progressInterval = settings.getDuration(all.path("progress-interval"));
            all.within("progress-interval", progressInterval.toMillis(), 100, 24 * 60 * 60 * 1000);
            return new EtcdSettings(
                    limits,
                    all.addresses(),
                    (int) Math.min(maxRequestBytes, settings.getBytes("uitto.proxy.max-command-bytes")),
                    progressInterval,
                    tls(all));
        });
    }

    private static Optional<SslContext> tls(ServiceSettings all) throws SSLException {
        Optional<SslContextBuilder> tls = all.tls();
        return tls.isEmpty()
                ? Optional.empty()
                : Optional.of(GrpcSslContexts.configure(tls.get())
                        // Who knows both gets the first, by which it can ask in JSON.
                        .applicationProtocolConfig(new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                "http/1.1",
                                "h2"))
                        .build());
    }

    /** What the addresses of clients begin with. */
    String scheme() {
        return tls.isPresent() ? "https://" : "http://";
    }

    /** The same for a node that listens elsewhere than its settings say. */
    static Config withoutOwnAddress(Config settings) {
        return new ServiceSettings(settings, ROOT).withoutOwnAddress();
    }
}
