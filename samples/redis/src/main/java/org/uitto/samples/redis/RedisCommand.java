package org.uitto.samples.redis;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.Map;
import org.uitto.node.Contact;
import org.uitto.samples.redis.server.RedisSettings;
import org.uitto.tools.server.ServiceCommand;
import org.uitto.tools.server.ServingNode;
import picocli.CommandLine.Command;

/** {@code redis}: runs a Redis-compatible server until it is stopped. */
@Command(
        name = "redis",
        description = "Runs a Redis-compatible server until it is stopped (SIGTERM or Ctrl-C): a single node, or with"
                + " --config a node of a cluster. Prints one line when it is ready.")
public final class RedisCommand extends ServiceCommand {
    /** Called by the command line. */
    public RedisCommand() {
        super("redis", 6379);
    }

    @Override
    protected Config singleNodeConfig(Path data) {
        return EmbeddedRedis.single(data);
    }

    @Override
    protected Map<String, Contact> addresses(Config settings) {
        return RedisSettings.of(settings).addresses();
    }

    @Override
    protected ServingNode start(Config settings, String atHost, int atPort) {
        return EmbeddedRedis.start(settings, atHost, atPort).node();
    }
}
