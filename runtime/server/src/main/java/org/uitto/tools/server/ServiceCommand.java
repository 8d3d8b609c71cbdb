package org.uitto.tools.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.EnvironmentSettings;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base class of commands that run a node for clients of another protocol, such as etcd's, until the process is
 * stopped.
 */
public abstract class ServiceCommand implements Callable<Integer> {
    /** The default listen address, which only this machine can reach. */
    public static final String LOOPBACK = "127.0.0.1";

    private final String name;
    private final int defaultPort;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "The port to listen on for clients; 0 for any free port. Default: the protocol's standard port, or with --config the one in the configured addresses.")
    private @Nullable Integer port;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description =
                    "The local address to listen on. Default: " + LOOPBACK
                            + ", or with --config the one in the configured addresses. Any other address needs --trusted-ca-file, a password or --trusted-network.")
    private @Nullable String host;

    @Option(
            names = "--cert-file",
            paramLabel = "FILE",
            description = "Require TLS from clients, with this server certificate.")
    private String certificate = "";

    @Option(names = "--key-file", paramLabel = "FILE", description = "The private key of that certificate.")
    private String key = "";

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "FILE",
            description = "Accept only clients with a certificate signed by this CA.")
    private String trustedCa = "";

    @Option(
            names = "--trusted-network",
            description =
                    "Allow unauthenticated clients beyond loopback: anyone who can reach the port can read and write all data.")
    private boolean isNetworkTrusted;

    @Option(
            names = "--web-address",
            paramLabel = "HOST:PORT",
            description =
                    "Serve /metrics, /ready, /live and the cluster page at this address. Default: the node's address in uitto-web.addresses; none for a single node.")
    private @Nullable String webAddress;

    @Option(
            names = "--upgrade",
            description =
                    "Enable the newest protocol version for the data of a single node. Earlier Uitto versions can then no longer open it. For a cluster, use the upgrade command.")
    private boolean isUpgrading;

    @ArgGroup
    private DataOrConfig source = new DataOrConfig();

    /** The mutually exclusive options {@code --data} and {@code --config}. */
    static final class DataOrConfig {
        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "The data folder of a single node. Default: a folder in data, named after the command.")
        private @Nullable Path data;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "The configuration of one node of a cluster, such as config/node-a.conf."
                        + EnvironmentSettings.DEFAULT)
        private @Nullable Path config;
    }

    /**
     * Creates the command.
     *
     * @param name the command's name; its settings are in the block {@code uitto-NAME}
     */
    protected ServiceCommand(String name, int defaultPort) {
        this.name = name;
        this.defaultPort = defaultPort;
    }

    /** Returns the configuration of a single node. */
    protected abstract Config singleNodeConfig(Path data);

    /**
     * Applies the options that only this service has.
     *
     * @param isSingle whether the node runs alone, without a cluster configuration
     * @param warnings receives sentences for the operator
     */
    protected Config withOwnOptions(Config settings, boolean isSingle, Consumer<String> warnings) {
        return settings;
    }

    /** Returns each node's configured client address, and rejects invalid ones. */
    protected abstract Map<String, Contact> addresses(Config settings);

    /** Starts a node, and returns once it is serving. */
    protected abstract ServingNode start(Config settings, String atHost, int atPort);

    @Override
    public final Integer call() throws InterruptedException {
        if (port != null && (port < 0 || port > 65_535)) {
            throw new ParameterException(spec.commandLine(), "--port: " + port + " is not from 0 to 65535.");
        } else if (isUpgrading && isConfigured()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--upgrade is for a single node. For a cluster, run the upgrade command once all nodes are updated.");
        }
        Config settings = withOwnOptions(settings(), !isConfigured(), this::warn);
        Contact address =
                addresses(settings).getOrDefault(settings.getString("uitto.node"), new Contact(LOOPBACK, defaultPort));
        String atHost = host == null ? address.host() : host;
        try (ServingNode node = start(settings, atHost, port == null ? address.port() : port)) {
            if (isUpgrading) {
                node.upgrade();
            }
            PrintWriter out = spec.commandLine().getOut();
            // A configured node prints its journal folder, which restore tells the operator to expect.
            Path journal =
                    Path.of(settings.getString("uitto.journal.directory")).toAbsolutePath();
            out.println(name + ": ready at " + node.uri() + ", data in "
                    + (isConfigured() ? journal : journal.getParent()));
            out.flush();
            node.system().getWhenTerminated().toCompletableFuture().get();
            if (ActorSystems.wasStopped(node.system())) {
                return ExitCode.OK;
            }
            String reason = node.haltReason().orElse("the cause is unknown. Start it again: its data is unchanged.");
            spec.commandLine().getErr().println(name + ": stopped, because this node has halted: " + reason);
            return ExitCode.FAILED;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println("Warning: " + warning);
        spec.commandLine().getErr().flush();
    }

    private boolean isConfigured() {
        return source.config != null || (source.data == null && EnvironmentSettings.areGiven());
    }

    private Config settings() {
        Config settings = isConfigured()
                ? EnvironmentSettings.ofNode(spec, source.config)
                : singleNodeConfig(source.data == null ? Path.of("data", name) : source.data);
        Map<String, String> tls = Map.of("cert-file", certificate, "key-file", key, "trusted-ca-file", trustedCa);
        for (Map.Entry<String, String> file : tls.entrySet()) {
            if (!file.getValue().isEmpty()) {
                settings = settings.withValue(
                        "uitto-" + name + ".tls." + file.getKey(), ConfigValueFactory.fromAnyRef(file.getValue()));
            }
        }
        if (isNetworkTrusted) {
            settings = settings.withValue(
                    "uitto-" + name + "." + ServiceSettings.TRUSTED_NETWORK, ConfigValueFactory.fromAnyRef(true));
        }
        return webAddress == null
                ? settings
                : settings.withValue(
                        ConfigUtil.joinPath("uitto-web", "addresses", settings.getString("uitto.node")),
                        ConfigValueFactory.fromAnyRef(webAddress, "--web-address"));
    }
}
