package org.uitto.samples.etcd;

import com.google.common.base.Throwables;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.node.Contact;
import org.uitto.samples.etcd.database.EtcdDataFolder;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.server.ServiceCommand;
import org.uitto.tools.server.ServiceSettings;
import org.uitto.tools.server.ServingNode;

/**
 * An in-process etcd server: a single node with a data directory, or one node of a cluster. For tests, and for
 * applications that embed etcd.
 */
public final class EmbeddedEtcd implements AutoCloseable {
    static final String LOOPBACK = ServiceCommand.LOOPBACK;

    private final ServingNode node;

    private EmbeddedEtcd(ServingNode node) {
        this.node = node;
    }

    /**
     * Starts a single node on a free loopback port, and returns when it is ready.
     *
     * @param data the data directory; it is created if missing, and existing data is recovered
     * @throws SettingsRefused if the directory cannot be used
     */
    public static EmbeddedEtcd start(Path data) {
        return start(single(data), LOOPBACK, 0);
    }

    /** Returns the settings of a single-node cluster. */
    static Config single(Path data) {
        return ServingNode.singleNodeConfig(data, "etcd");
    }

    private static Path journalOf(Config settings) {
        return Path.of(settings.getString("uitto.journal.directory")).toAbsolutePath();
    }

    /**
     * Starts the node that {@code settings} describe, and returns when it is ready, which in a cluster requires a
     * majority.
     *
     * @param port 0 for any free port
     * @throws SettingsRefused if the node cannot start with these settings
     */
    static EmbeddedEtcd start(Config settings, String host, int port) {
        Config all = ConfigFactory.parseResources("etcd-node.conf")
                .withFallback(port == 0 ? new ServiceSettings(settings, "uitto-etcd").withoutOwnAddress() : settings)
                .resolve();
        EtcdSettings own = EtcdSettings.of(all);
        Path journal = journalOf(all);
        EtcdDataFolder.check(journal, journal);
        EtcdDataFolder.check(journal, journal.resolveSibling(""));
        InetSocketAddress address = new InetSocketAddress(host, port == 0 ? LoopbackPorts.one() : port);
        return new EmbeddedEtcd(ServingNode.start(
                "an etcd", all, own.scheme(), address, system -> EtcdServer.start(system, address, own)));
    }

    /**
     * Serves etcd's API on a running node, at the address in its settings.
     *
     * @throws SettingsRefused if the address is missing or cannot be bound
     */
    public static void serve(ActorSystem<?> system) {
        Config settings = system.settings().config();
        ServingNode.requireKryoIds(settings, "etcd");
        EtcdSettings own = EtcdSettings.of(settings);
        Contact address = new ServiceSettings(settings, "uitto-etcd").ownAddress(2379);
        var _ = EtcdServer.start(system, new InetSocketAddress(address.host(), address.port()), own)
                .ready()
                .exceptionally(failure -> {
                    system.log()
                            .error(
                                    "etcd is not served: {}",
                                    Throwables.getRootCause(failure).getMessage());
                    return failure;
                });
    }

    /** Returns the client URL, such as {@code http://127.0.0.1:2379}. */
    public URI endpoint() {
        return node.uri();
    }

    ServingNode node() {
        return node;
    }

    ActorSystem<Void> system() {
        return node.system();
    }

    /** Stops the server. Its data is kept. */
    @Override
    public void close() {
        node.close();
    }
}
