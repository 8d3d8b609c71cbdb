package org.uitto.tools.operations;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupLocation;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.Restore;
import org.uitto.backup.RestoreChoice;
import org.uitto.backup.Restored;
import org.uitto.backup.UnusableBackupException;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.RestoreTime;
import org.uitto.tools.commandline.ActorSystems;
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

/** {@code restore}: bootstraps a new cluster from a backup. */
@Command(
        name = "restore",
        description =
                "Bootstraps a new cluster from a backup: writes the data of its first node, which must be stopped and empty. The other nodes start empty, and replicate from it.")
public final class RestoreCommand implements Callable<Integer> {
    /** Each skipped index takes five bytes per group on every node, until its next snapshot. */
    private static final int MAX_SKIPPED = 20_000_000;

    private static final String ENDPOINT = "uitto.backup.s3.endpoint";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private OutputFormat format = new OutputFormat();

    @Parameters(
            paramLabel = "FILE|LOCATION",
            description =
                    "A backup, with its base backups in the same folder; a pipe, \"-\" for standard input; or a location of continuous backups: s3://BUCKET/PREFIX or a directory.")
    private String source = "";

    private Path file = Path.of("");

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description =
                    "Take the last restore point of LOCATION before this time, such as 2026-12-29T14:05:00Z, \"2026-12-29 16:05 +02:00\" or \"90m ago\". Default: the newest.")
    private @Nullable String at;

    @Option(
            names = "--endpoint",
            paramLabel = "URL|amazon",
            description =
                    "The S3 server of LOCATION. Required without --config, unless a variable such as AWS_ENDPOINT_URL names it.")
    private @Nullable String endpoint;

    @Option(names = "--verify", description = "Read and verify every object of LOCATION, without changing anything.")
    private boolean verify;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration of the first node of the new cluster, such as config/node-a.conf."
                    + EnvironmentSettings.DEFAULT)
    private @Nullable Path config;

    @Option(
            names = "--preview",
            description =
                    "Verify FILE and print its contents, or list the restore points of LOCATION, without changing anything.")
    private boolean preview;

    @Option(
            names = "--members",
            paramLabel = "GROUP=NODE,...",
            description =
                    "The members of a group in the new cluster, if not all nodes; \"all=NODE,...\" for every group that is not listed. Run the command on the first of them, with its configuration.")
    private Map<String, String> members = new TreeMap<>();

    @Option(
            names = "--skip",
            paramLabel = "ENTRIES",
            description =
                    "The maximum number of entries that the original cluster may have written to a group since the backup. Stored offsets that do not identify their history are recognized as lost only within this range. Default: as many as the backup has, from 10,000 to 1,000,000.")
    private @Nullable Integer skipped;

    @Option(
            names = "--allow-partial",
            description =
                    "Restore a backup that could not copy all groups. Such a group gets its last copy, or else starts empty.")
    private boolean allowsPartial;

    @Option(
            names = "--allow-missing-first-group",
            description =
                    "Restore a partial backup that lacks the first group of an entity type, although the groups that splits and moves have created then start empty too.")
    private boolean allowsMissingFirstGroup;

    private RestoreChoice choice() {
        Integer skip = skipped;
        if (skip != null && (skip < 0 || skip > MAX_SKIPPED)) {
            throw new ParameterException(
                    spec.commandLine(), "--skip must be from 0 to " + MAX_SKIPPED + ", not " + skip + ".");
        }
        Map<String, Set<String>> named = new TreeMap<>();
        members.forEach((name, nodes) -> named.put(name, new TreeSet<>(List.of(nodes.split(",", -1)))));
        return new RestoreChoice(
                named,
                skip == null ? OptionalInt.empty() : OptionalInt.of(skip),
                allowsMissingFirstGroup,
                allowsPartial);
    }

    @Override
    public Integer call() {
        preview |= verify;
        if (!preview && config == null && !EnvironmentSettings.areGiven(spec)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "Missing: --config, the configuration of the node to restore to; or --preview.");
        }
        if (source.contains("://") || Files.isDirectory(Path.of(source))) {
            return fromLocation();
        } else if (at != null) {
            throw new ParameterException(
                    spec.commandLine(), "--at needs s3://BUCKET/PREFIX or a directory, and " + source + " is neither.");
        }
        file = Path.of(source);
        if (!PipedBackupTempFile.isPipe(file)) {
            return restore(null);
        }
        try (PipedBackupTempFile pipe = PipedBackupTempFile.open(file)) {
            return restore(pipe);
        }
    }

    private int fromLocation() {
        Optional<Instant> time;
        try {
            time = Optional.ofNullable(at).map(text -> RestoreTime.parse(text, Instant.now()));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--at: " + e.getMessage(), e);
        }
        if (verify && time.isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "--verify reads all restore points, and cannot be combined with --at.");
        }
        RestoreChoice choice = choice();
        PrintWriter out = spec.commandLine().getOut();
        try {
            Config settings = settingsOfLocation();
            try (BackupLocation location = BackupLocation.open(source, settings)) {
                location.endpoint().ifPresent(url -> {
                    spec.commandLine().getErr().println("Using the S3 endpoint " + url + ".");
                    spec.commandLine().getErr().flush();
                });
                if (preview) {
                    RestorePointPrinter printer = new RestorePointPrinter(location, format, out);
                    return verify ? printer.verify() : printer.preview(time);
                }
                BackupLocation.Download download = location.download(time);
                return restore(
                        settings,
                        download.chain(),
                        choice,
                        Optional.of(download.point().time()));
            }
        } catch (IOException | IllegalArgumentException e) {
            return refuse(e instanceof FileSystemException ? BackupText.reason(e) : String.valueOf(e.getMessage()));
        } catch (SettingsRefused e) {
            format.printJson(out, () -> BackupJson.refused(BackupText.reason(e)));
            throw e;
        }
    }

    /** Without a cluster's settings, nothing shows which server has the bucket. The SDK would send its credentials to Amazon. */
    private Config settingsOfLocation() {
        boolean hasSettings = config != null || EnvironmentSettings.areGiven(spec);
        Config settings = !hasSettings
                ? ActorSystems.withServerDefaults(ConfigFactory.empty())
                : preview
                        ? EnvironmentSettings.ofClient(spec, config)
                        : EnvironmentSettings.ofStoppedNode(spec, config);
        if (endpoint != null) {
            return settings.withValue(
                    ENDPOINT, ConfigValueFactory.fromAnyRef(endpoint.equalsIgnoreCase("amazon") ? "" : endpoint));
        } else if (!hasSettings
                && BackupSettings.normalize(source).startsWith(BackupSettings.S3)
                && settings.getString(ENDPOINT).isEmpty()
                && Stream.of("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3")
                        .allMatch(name -> System.getenv().getOrDefault(name, "").isBlank())) {
            throw new IllegalArgumentException(
                    "The S3 endpoint is unknown, so no server was asked. Pass the cluster's settings with --config, or --endpoint URL, or --endpoint amazon.");
        }
        return settings;
    }

    private int refuse(String reason) {
        format.printJson(spec.commandLine().getOut(), () -> BackupJson.refused(reason));
        spec.commandLine().getErr().println("Nothing was restored. " + reason);
        return ExitCode.REFUSED;
    }

    private BackupChain read(@Nullable PipedBackupTempFile pipe) throws IOException {
        if (pipe == null) {
            return BackupChain.endingWith(file);
        }
        pipe.receive();
        BackupSummary summary = BackupSummary.of(pipe.file());
        if (summary.label().before().isPresent() && needsBase(pipe.file())) {
            throw new SettingsRefused(
                    "Nothing was restored. An incremental backup can't be read from a pipe: save it in"
                            + " the folder of the earlier backups, and name that file.");
        }
        return new BackupChain(List.of(preview ? file : pipe.file()), List.of(summary));
    }

    /** Returns whether an intact backup, alone in its folder, lacks entries or snapshot files. */
    private static boolean needsBase(Path backup) throws IOException {
        try {
            return BackupChain.endingWith(backup).files().size() > 1;
        } catch (UnusableBackupException _) {
            return true;
        }
    }

    private int restore(@Nullable PipedBackupTempFile pipe) {
        try {
            BackupChain backup = read(pipe);
            if (preview) {
                if (!format.isJson()) {
                    BackupText.print(spec.commandLine().getOut(), backup);
                }
                format.printJson(spec.commandLine().getOut(), () -> BackupJson.preview(backup));
                return ExitCode.OK;
            }
            return restore(EnvironmentSettings.ofStoppedNode(spec, config), backup, choice(), Optional.empty());
        } catch (IOException e) {
            String reason = pipe != null && e instanceof UnusableBackupException
                    ? BackupText.reason(e).replace(pipe.file().toString(), "The input")
                    : BackupText.reason(e);
            return refuse(reason);
        } catch (SettingsRefused e) {
            format.printJson(spec.commandLine().getOut(), () -> BackupJson.refused(BackupText.reason(e)));
            throw e;
        }
    }

    private int restore(Config settings, BackupChain backup, RestoreChoice choice, Optional<Instant> point)
            throws IOException {
        Restored restored = Restore.to(settings, backup, choice);
        List<String> others = settings.getObject("uitto.members").keySet().stream()
                .filter(member -> !member.equals(restored.node()))
                .sorted()
                .toList();
        BackupText.partial(backup.summaries().getLast())
                .ifPresent(text ->
                        spec.commandLine().getErr().println("Warning: " + text + " See docs/operate/backup.md."));
        int count = restored.actors().size();
        PrintWriter out = spec.commandLine().getOut();
        format.printJson(out, () -> BackupJson.restored(restored, others, point));
        point.ifPresent(time -> format.printText(out, "The restore point is " + time + "."));
        format.printText(
                out,
                "Restored " + count + (count == 1 ? " group" : " groups") + " to node " + restored.node()
                        + ". Start it"
                        + (others.isEmpty() ? "." : ", and " + others + " with empty data folders."));
        if (!restored.folders().isEmpty()) {
            Path log = restored.folders().getLast();
            format.printText(
                    out,
                    "The log is in " + log
                            + ". Start the node with the same configuration and working directory, and check that \"status\" shows it as the leader of the restored groups.");
        }
        restored.elsewhere()
                .forEach(
                        (name, first) -> format.printText(
                                out,
                                name + " must be restored on node " + first
                                        + ": restore it there too, with the configuration of that node, before any node is started."));
        return ExitCode.OK;
    }
}
