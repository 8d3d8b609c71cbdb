package org.uitto.samples.redis;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.server.ServiceCommand;
import org.uitto.tools.server.ServingNode;

/**
 * A Redis in this process: one node, which keeps its data in a folder, or one of a cluster. For tests, and for applications that bring
 * their own.
 */
public final class EmbeddedRedis implements AutoCloseable {
    static final String LOOPBACK = ServiceCommand.LOOPBACK;

    private final ServingNode node;

    private EmbeddedRedis(ServingNode node) {
        this.node = node;
    }

    /**
     * Starts one on a free port of this machine, and returns when it serves.
     *
     * @param data the folder for its data, which is made if it is missing; what is in it from before is there again
     * @throws SettingsRefused if the folder can't be used
     */
    public static EmbeddedRedis start(Path data) {
        return start(single(data), LOOPBACK, 0);
    }

    /** The settings of a node that is alone. */
    static Config single(Path data) {
        return ServingNode.alone(data, "redis");
    }

    /**
     * Starts the node that {@code settings} describe, and returns when it serves: in a cluster that takes a majority.
     *
     * @param port 0 for any that is free
     * @throws SettingsRefused if it can't be
     */
    static EmbeddedRedis start(Config settings, String host, int port) {
        Config all = ConfigFactory.parseResources("redis-node.conf")
                .withFallback(port == 0 ? RedisSettings.withoutOwnAddress(settings) : settings)
                .resolve();
        RedisSettings own = RedisSettings.of(all);
        InetSocketAddress address = new InetSocketAddress(host, port == 0 ? LoopbackPorts.one() : port);
        String scheme = own.tls().isPresent() ? "rediss://" : "redis://";
        return new EmbeddedRedis(
                ServingNode.start("a Redis", all, scheme, address, system -> RedisNode.start(system, own, address)));
    }

    /**
     * Serves it on a node that runs already, where its settings say.
     *
     * @throws SettingsRefused if it can't listen there
     */
    public static void serve(ActorSystem<?> system) {
        Config settings = system.settings().config();
        ServingNode.requireKryoIds(settings, "redis");
        RedisSettings own = RedisSettings.of(settings);
        String node = settings.getString("uitto.node");
        Contact address = own.addresses().get(node);
        if (address == null) {
            throw new SettingsRefused("uitto-redis.addresses does not say where node " + node
                    + " serves clients. Write it as " + node + " = \"127.0.0.1:6379\".");
        }
        RedisNode.start(system, own, new InetSocketAddress(address.host(), address.port()));
    }

    /** Where clients find it, such as {@code redis://127.0.0.1:6379}. */
    public URI uri() {
        return node.uri();
    }

    ServingNode node() {
        return node;
    }

    /** Ends it. Its data stay. */
    @Override
    public void close() {
        node.close();
    }
}
