package org.uitto.samples.etcd;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.Map;
import org.uitto.node.Contact;
import org.uitto.tools.server.ServiceCommand;
import org.uitto.tools.server.ServingNode;
import picocli.CommandLine.Command;

/** {@code etcd}: runs an etcd-compatible server until it is stopped. */
@Command(
        name = "etcd",
        description = "Runs an etcd-compatible server until it is stopped (SIGTERM or Ctrl-C): a single node, or with"
                + " --config a node of a cluster. Prints one line when it is ready.")
public final class EtcdCommand extends ServiceCommand {
    /** Called by the command line. */
    public EtcdCommand() {
        super("etcd", 2379);
    }

    @Override
    protected Config singleNodeConfig(Path data) {
        return EmbeddedEtcd.single(data);
    }

    @Override
    protected Map<String, Contact> addresses(Config settings) {
        return EtcdSettings.of(settings).addresses();
    }

    @Override
    protected ServingNode start(Config settings, String atHost, int atPort) {
        return EmbeddedEtcd.start(settings, atHost, atPort).node();
    }
}
