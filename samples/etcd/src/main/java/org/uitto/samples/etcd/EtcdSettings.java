package org.uitto.samples.etcd;

import com.typesafe.config.Config;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.node.Contact;
import org.uitto.samples.etcd.auth.AuthSettings;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ServiceSettings;
import org.uitto.tools.tls.ServerTls;

/**
 * The {@code uitto-etcd} settings, documented in {@code reference.conf}.
 *
 * @param limits the size limits of the store
 * @param maxTxnOps the maximum number of operations, and of compares, in a transaction including nested ones
 * @param metricsAddresses the addresses at which this node serves only etcd's health and metrics endpoints
 * @param addresses the configured client address of each node
 * @param maxRequestBytes the maximum size of a write request
 * @param progressInterval the interval of progress notifications on an idle watch
 * @param auth the settings for users and tokens
 * @param moreListenAddresses further addresses at which this node listens for clients
 * @param tls the TLS context for clients, if TLS is enabled
 */
record EtcdSettings(
        Limits limits,
        int maxTxnOps,
        List<Contact> metricsAddresses,
        Map<String, Contact> addresses,
        int maxRequestBytes,
        Duration progressInterval,
        AuthSettings auth,
        List<Contact> moreListenAddresses,
        Optional<ServerTls<SslContext>> tls) {
    private static final String ROOT = "uitto-etcd";
    private static final long MIB = 1024 * 1024;

    /**
     * A snapshot is limited to 2047 MiB. The margin is for per-key overhead and for the requests that take a store over
     * its quota.
     */
    private static final long SNAPSHOT_BYTES = 2000 * MIB;

    /** The heap needed per stored byte: the state exists twice while it is reloaded, and history needs some too. */
    private static final int HEAP_PER_BYTE = 4;

    /** @throws SettingsRefused if a setting is out of range or has the wrong type */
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
                    all.number("min-revision", 1, PostRestoreRevisionCalculator.MAX_CONFIGURED));
            long maxRequestBytes = all.bytes("max-request-bytes", 1, 1000 * MIB);
            Duration progressInterval = settings.getDuration(all.path("progress-interval"));
            all.within("progress-interval", progressInterval.toMillis(), 100, 24 * 60 * 60 * 1000);
            return new EtcdSettings(
                    limits,
                    (int) all.number("max-txn-ops", 1, 1_000_000),
                    settings.getStringList(all.path("metrics-addresses")).stream()
                            .map(text -> contact(all, "metrics-addresses", text))
                            .toList(),
                    all.addresses(),
                    (int) Math.min(maxRequestBytes, settings.getBytes("uitto.proxy.max-command-bytes")),
                    progressInterval,
                    AuthSettings.of(all),
                    settings.getStringList(all.path("more-listen-addresses")).stream()
                            .map(text -> contact(all, "more-listen-addresses", text))
                            .toList(),
                    all.tls(PortUnificationHandler::newTlsContext));
        });
    }

    /** Returns the address that the member list gives for this node instead of the one it listens at, if there is one. */
    static Optional<Contact> advertisedAddress(Config settings) {
        ServiceSettings all = new ServiceSettings(settings, ROOT);
        return Optional.of(settings.getString(all.path("advertised-address")))
                .filter(text -> !text.isEmpty())
                .map(text -> contact(all, "advertised-address", text));
    }

    private static Contact contact(ServiceSettings all, String name, String text) {
        return Contact.parse(text)
                .orElseThrow(() -> new SettingsRefused(all.location(all.path(name)) + "\"" + text
                        + "\" is not an address. Write it as \"127.0.0.1:2379\"."));
    }

    /** Returns the scheme prefix of client URLs. */
    String scheme() {
        return tls.isPresent() ? "https://" : "http://";
    }
}
