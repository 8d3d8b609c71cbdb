package org.uitto.samples.redis;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.node.Contact;
import org.uitto.samples.redis.server.RedisNode;
import org.uitto.samples.redis.server.RedisSettings;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.server.ServiceCommand;
import org.uitto.tools.server.ServiceSettings;
import org.uitto.tools.server.ServingNode;

/**
 * An in-process Redis-compatible server: a single node with a data directory, or one node of a cluster. For tests, and
 * for applications that embed Redis.
 */
public final class EmbeddedRedis implements AutoCloseable {
    static final String LOOPBACK = ServiceCommand.LOOPBACK;

    private final ServingNode node;

    private EmbeddedRedis(ServingNode node) {
        this.node = node;
    }

    /**
     * Starts a single node on a free loopback port, and returns when it is ready.
     *
     * @param data the data directory; it is created if missing, and existing data is recovered
     * @throws SettingsRefused if the directory cannot be used
     */
    public static EmbeddedRedis start(Path data) {
        return start(single(data), LOOPBACK, 0);
    }

    /** Returns the settings of a single-node cluster. */
    static Config single(Path data) {
        return ServingNode.singleNodeConfig(data, "redis");
    }

    /**
     * Starts the node that {@code settings} describe, and returns when it is ready, which in a cluster requires a
     * majority.
     *
     * @param port 0 for any free port
     * @throws SettingsRefused if the node cannot start with these settings
     */
    static EmbeddedRedis start(Config settings, String host, int port) {
        Config all = ConfigFactory.parseResources("redis-node.conf")
                .withFallback(port == 0 ? new ServiceSettings(settings, "uitto-redis").withoutOwnAddress() : settings)
                .resolve();
        RedisSettings own = RedisSettings.of(all);
        requireProtected(all, host);
        InetSocketAddress address = new InetSocketAddress(host, port == 0 ? LoopbackPorts.one() : port);
        String scheme = own.tls().isPresent() ? "rediss://" : "redis://";
        return new EmbeddedRedis(ServingNode.start(
                "a Redis", own.withEventLimit(all), scheme, address, system -> RedisNode.start(system, own, address)));
    }

    /**
     * Serves the Redis protocol on a running node, at the address in its settings.
     *
     * @throws SettingsRefused if the address is missing, cannot be bound, or would be open to the network without authentication
     */
    public static void serve(ActorSystem<?> system) {
        Config settings = system.settings().config();
        ServingNode.requireKryoIds(settings, "redis");
        RedisSettings own = RedisSettings.of(settings);
        Contact address = new ServiceSettings(settings, "uitto-redis").ownAddress(6379);
        requireProtected(settings, address.host());
        RedisNode.start(system, own, new InetSocketAddress(address.host(), address.port()));
    }

    private static void requireProtected(Config settings, String host) {
        new ServiceSettings(settings, "uitto-redis").openPortError(host).ifPresent(error -> {
            throw new SettingsRefused(error);
        });
    }

    /** Returns the client URL, such as {@code redis://127.0.0.1:6379}. */
    public URI uri() {
        return node.uri();
    }

    ServingNode node() {
        return node;
    }

    /** Stops the server. Its data is kept. */
    @Override
    public void close() {
        node.close();
    }
}
