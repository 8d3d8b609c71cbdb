package org.uitto.samples.etcd;

import com.google.common.collect.Lists;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.function.Consumer;
import org.uitto.node.Contact;
import org.uitto.samples.etcd.database.EtcdDataFolder;
import org.uitto.samples.etcd.flags.EtcdFlags;
import org.uitto.tools.commandline.EnvironmentSettings;
import org.uitto.tools.server.ServiceCommand;
import org.uitto.tools.server.ServingNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code etcd}: runs an etcd-compatible server until it is stopped. */
@Command(
        name = "etcd",
        description = "Runs an etcd-compatible server until it is stopped (SIGTERM or Ctrl-C): a single node, or with"
                + " --config a node of a cluster. Prints one line when it is ready.",
        footer =
                "%nThe flags and ETCD_* variables of etcd, such as --data-dir, --listen-client-urls and --client-cert-auth, are accepted, or refused with a remedy.",
        preprocessor = EtcdCommand.FlagReader.class)
public final class EtcdCommand extends ServiceCommand {
    @Option(
            names = "--import-snapshot",
            paramLabel = "FILE",
            description =
                    "Import a file from 'etcdctl snapshot save' into the new store, with its revisions, leases and users.")
    private String snapshot = "";

    private EtcdFlags flags = new EtcdFlags(List.of(), Map.of());

    /** Takes etcd's own flags out of the arguments before they are parsed. */
    static final class FlagReader implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack, with the next argument on top.
        public boolean preprocess(
                Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            EtcdFlags flags = new EtcdFlags(Lists.reverse(arguments), System.getenv());
            ((EtcdCommand) command.userObject()).flags = flags;
            arguments.clear();
            arguments.addAll(Lists.reverse(flags.arguments(EnvironmentSettings.areGiven())));
            return false;
        }
    }

    /** Called by the command line. */
    public EtcdCommand() {
        super("etcd", 2379);
    }

    @Override
    protected Config singleNodeConfig(Path data) {
        return EmbeddedEtcd.single(data);
    }

    @Override
    protected Config withOwnOptions(Config settings, boolean isSingle, Consumer<String> warnings) {
        Config all = flags.applyTo(settings, isSingle, warnings);
        if (isSingle) {
            flags.defaultEtcdFolder()
                    .ifPresent(
                            folder -> EtcdDataFolder.check(Path.of(all.getString("uitto.journal.directory")), folder));
        }
        return snapshot.isEmpty()
                ? all
                : all.withValue("uitto-etcd.import-snapshot", ConfigValueFactory.fromAnyRef(snapshot));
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
