package org.uitto.tools.operations;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.Restore;
import org.uitto.backup.RestoreChoice;
import org.uitto.backup.Restored;
import org.uitto.backup.UnusableBackupException;
import org.uitto.tools.commandline.EnvironmentSettings;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.commandline.SettingsRefused;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code restore}: begins a new cluster with a backup. */
@Command(
        name = "restore",
        description =
                "Begins a new cluster with a backup: writes the data of its first node, which is stopped and has none. The"
                        + " other nodes are started with nothing, and get theirs from it.")
public final class RestoreCommand implements Callable<Integer> {
    /** Five bytes each, for each group, on every node until its next snapshot. */
    private static final int MOST_SKIPPED = 20_000_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Parameters(
            paramLabel = "FILE",
            description = "The backup, with those that it goes on from beside it; or a pipe, \"-\" for standard input.")
    private Path file = Path.of("");

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The settings of the first node of the new cluster, such as config/node-a.conf."
                    + EnvironmentSettings.DEFAULT)
    private @Nullable Path config;

    @Option(names = "--preview", description = "Check the backup and say what is in it, and change nothing.")
    private boolean preview;

    @Option(
            names = "--members",
            paramLabel = "GROUP=NODE,...",
            description =
                    "Which nodes of the new cluster are to have a group, if not all; \"all=NODE,...\" for every group that is not"
                            + " named. Run it on the first of them, with its settings.")
    private Map<String, String> members = new TreeMap<>();

    @Option(
            names = "--skip",
            paramLabel = "ENTRIES",
            description =
                    "How many entries the former cluster may have written to a group since the backup. Stored offsets that name no history are recognized as lost only within this range."
                            + " Default: as many as it had until then, from 10,000 to 1,000,000.")
    private @Nullable Integer skipped;

    private RestoreChoice choice() {
        Integer skip = skipped;
        if (skip != null && (skip < 0 || skip > MOST_SKIPPED)) {
            throw new ParameterException(
                    spec.commandLine(), "--skip: from 0 to " + MOST_SKIPPED + ", not " + skip + ".");
        }
        Map<String, Set<String>> named = new TreeMap<>();
        members.forEach((name, nodes) -> named.put(name, new TreeSet<>(List.of(nodes.split(",", -1)))));
        return new RestoreChoice(named, skip == null ? OptionalInt.empty() : OptionalInt.of(skip));
    }

    @Override
    public Integer call() {
        if (!preview && config == null && !EnvironmentSettings.areGiven()) {
            throw new ParameterException(
                    spec.commandLine(), "Missing: --config, the settings of the node to restore to; or --preview.");
        }
        if (!BackupPipe.isPipe(file)) {
            return restore(null);
        }
        try (BackupPipe pipe = BackupPipe.open(file)) {
            return restore(pipe);
        }
    }

    private BackupChain read(@Nullable BackupPipe pipe) throws IOException {
        if (pipe == null) {
            return BackupChain.endingWith(file);
        }
        pipe.receive();
        BackupSummary summary = BackupSummary.of(pipe.file());
        if (summary.groups().stream().anyMatch(group -> group.after().isPresent())) {
            throw new SettingsRefused(
                    "Nothing was restored. An incremental backup can't be read from a pipe: save it in"
                            + " the folder of the earlier backups, and name that file.");
        }
        return new BackupChain(List.of(preview ? file : pipe.file()), List.of(summary));
    }

    private int restore(@Nullable BackupPipe pipe) {
        try {
            BackupChain backup = read(pipe);
            if (preview) {
                if (!answer.isJson()) {
                    BackupText.print(spec.commandLine().getOut(), backup);
                }
                answer.printJson(spec.commandLine().getOut(), () -> BackupJson.preview(backup));
                return ExitCode.OK;
            }
            Config settings = EnvironmentSettings.ofNode(spec, config);
            Restored restored = Restore.to(settings, backup, choice());
            List<String> others = settings.getObject("uitto.members").keySet().stream()
                    .filter(member -> !member.equals(restored.node()))
                    .sorted()
                    .toList();
            int count = restored.actors().size();
            PrintWriter out = spec.commandLine().getOut();
            answer.printJson(out, () -> BackupJson.restored(restored, others));
            answer.printText(
                    out,
                    "Restored " + count + (count == 1 ? " group" : " groups") + " to node " + restored.node()
                            + ". Start it"
                            + (others.isEmpty() ? "." : ", and " + others + " with empty data folders."));
            if (!restored.folders().isEmpty()) {
                Path log = restored.folders().get(restored.folders().size() - 1);
                answer.printText(
                        out,
                        "When it starts it has to say \"data in " + log
                                + "\". If not, stop all nodes at once: it was started from another folder, and has nothing.");
            }
            restored.elsewhere()
                    .forEach(
                            (name, first) -> answer.printText(
                                    out,
                                    name + " begins on node " + first
                                            + ": restore it there too, with the settings of that node, before any node is started."));
            return ExitCode.OK;
        } catch (IOException e) {
            String reason = pipe != null && e instanceof UnusableBackupException
                    ? BackupText.reason(e).replace(pipe.file().toString(), "The input")
                    : BackupText.reason(e);
            answer.printJson(spec.commandLine().getOut(), () -> BackupJson.refused(reason));
            spec.commandLine().getErr().println("Nothing was restored. " + reason);
            return ExitCode.REFUSED;
        } catch (SettingsRefused e) {
            answer.printJson(spec.commandLine().getOut(), () -> BackupJson.refused(BackupText.reason(e)));
            throw e;
        }
    }
}
