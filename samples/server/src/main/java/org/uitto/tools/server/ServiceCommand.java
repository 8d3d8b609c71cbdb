package org.uitto.tools.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.uitto.access.internal.ListeningHost;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.EnvironmentSettings;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a node that serves clients of another system, such as etcd's, until it is told to end: what all such commands have. */
public abstract class ServiceCommand implements Callable<Integer> {
    /** Where it listens unless something else is asked for: nobody but this machine reaches it. */
    public static final String LOOPBACK = "127.0.0.1";

    private final String name;
    private final int defaultPort;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "Where it listens for clients; 0: at any free port. Default: the port that its clients expect, or"
                            + " with --config what the addresses there say.")
    private @Nullable Integer port;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "The address of this machine at which it listens. Default: " + LOOPBACK
                    + ", or with --config what the addresses there say. Whoever reaches another can read and write all, unless"
                    + " there is a --trusted-ca-file, or a password in the settings.")
    private @Nullable String host;

    @Option(
            names = "--cert-file",
            paramLabel = "FILE",
            description = "Clients must speak TLS: this node's certificate.")
    private String certificate = "";

    @Option(names = "--key-file", paramLabel = "FILE", description = "The key of that certificate.")
    private String key = "";

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "FILE",
            description = "Only clients with a certificate of this authority are let in.")
    private String authority = "";

    @ArgGroup
    private Place place = new Place();

    /** Where the data and the other settings are. */
    static final class Place {
        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "The folder for the data of a node by itself. Default: the command's own in data.")
        private @Nullable Path data;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "The settings of one node of a cluster, such as config/node-a.conf."
                        + EnvironmentSettings.DEFAULT)
        private @Nullable Path config;
    }

    /** @param name of the command; its settings are in the block {@code uitto-NAME} */
    protected ServiceCommand(String name, int defaultPort) {
        this.name = name;
        this.defaultPort = defaultPort;
    }

    /** The settings of a node by itself. */
    protected abstract Config single(Path data);

    /** Where {@code settings} say that nodes serve clients; refuses those that can't be. */
    protected abstract Map<String, Contact> addresses(Config settings);

    /** Starts a node, and returns when it serves. */
    protected abstract ServingNode start(Config settings, String atHost, int atPort);

    @Override
    public final Integer call() throws InterruptedException {
        if (port != null && (port < 0 || port > 65_535)) {
            throw new ParameterException(spec.commandLine(), "--port: " + port + " is not from 0 to 65535.");
        }
        Config settings = settings();
        Contact address =
                addresses(settings).getOrDefault(settings.getString("uitto.node"), new Contact(LOOPBACK, defaultPort));
        String atHost = host == null ? address.host() : host;
        warnIfOpen(settings, new ListeningHost(atHost));
        try (ServingNode node = start(settings, atHost, port == null ? address.port() : port)) {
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
            String reason = node.trouble().orElse("nobody knows why. Start it again: its data are as they were.");
            spec.commandLine().getErr().println(name + ": ended, for this node takes no part any more: " + reason);
            return ExitCode.FAILED;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void warnIfOpen(Config settings, ListeningHost listening) {
        Config service = settings.getConfig("uitto-" + name);
        boolean canHavePassword = service.hasPath("password");
        boolean authenticates = !service.getString("tls.trusted-ca-file").isEmpty()
                || (canHavePassword && !service.getString("password").isEmpty());
        if (listening.isOpenToOthers() && !authenticates) {
            spec.commandLine()
                    .getErr()
                    .println("Warning: " + name + " listens at " + listening
                            + " without authentication, so anyone who reaches the port can read and change all data. Require client"
                            + " certificates with --cert-file, --key-file and --trusted-ca-file"
                            + (canHavePassword ? ", or set uitto-" + name + ".password." : "."));
            spec.commandLine().getErr().flush();
        }
    }

    private boolean isConfigured() {
        return place.config != null || (place.data == null && EnvironmentSettings.areGiven());
    }

    private Config settings() {
        Config settings = isConfigured()
                ? EnvironmentSettings.ofNode(spec, place.config)
                : single(place.data == null ? Path.of("data", name) : place.data);
        Map<String, String> tls = Map.of("cert-file", certificate, "key-file", key, "trusted-ca-file", authority);
        for (Map.Entry<String, String> file : tls.entrySet()) {
            if (!file.getValue().isEmpty()) {
                settings = settings.withValue(
                        "uitto-" + name + ".tls." + file.getKey(), ConfigValueFactory.fromAnyRef(file.getValue()));
            }
        }
        return settings;
    }
}
