package org.uitto.internal.hosting;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.BackupLocation;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.Restore;
import org.uitto.backup.RestoreChoice;
import org.uitto.backup.Restored;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.RestoreTime;
import org.uitto.folder.FolderLock;
import org.uitto.internal.settings.SettingException;
import org.uitto.internal.settings.StoredGroups;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;

/**
 * Restores the backup in {@code uitto.backup.restore-from} on the first node of a new cluster, before any replica starts. The other nodes cannot
 * bootstrap a group meanwhile, because that needs all initial members. Blocks its thread.
 */
public final class StartupRestore {
    private final NodeEnvironment environment;
    private final ActorSystem<?> system;
    private final Platform platform;
    private final Config config;

    private StartupRestore(NodeEnvironment environment) {
        this.environment = environment;
        this.system = environment.system();
        this.platform = Platform.of(system);
        this.config = system.settings().config();
    }

    /**
     * Restores the backup if this node has to.
     *
     * @throws SettingException if that fails; the node is then unchanged
     */
    public static void run(NodeEnvironment environment) {
        refuseToJoinSingleMember(environment);
        Optional<NodeId> restorer = restoringNode(environment);
        if (restorer.isPresent() && restorer.equals(environment.settings().node())) {
            try {
                new StartupRestore(environment).run(restorer.get());
                RestoreMarker.of(environment).ifPresent(RestoreMarker::recordBeforeJoins);
            } catch (IOException | CompletionException e) {
                throw SettingException.at(
                        environment.system().settings().config(),
                        BackupSettings.RESTORE_FROM,
                        "nothing was restored, and this node does not start without the data. "
                                + (e instanceof FileSystemException ? e.toString() : e.getMessage()));
            }
        }
    }

    /** A single initial member knows no node to ask, and may not be allowed to write its {@link RestoreMarker}. A used location always keeps it from restoring again. */
    private static void refuseToJoinSingleMember(NodeEnvironment environment) {
        UittoSettings settings = environment.settings();
        Config config = environment.system().settings().config();
        if (settings.node().isPresent()
                && settings.members().contacts().isEmpty()
                && settings.contacts().size() == 2 // This node and its contact point.
                && !config.getString(BackupSettings.RESTORE_FROM).isBlank()
                && BackupSettings.of(config).isEmpty()) {
            throw SettingException.at(
                    config,
                    BackupSettings.RESTORE_FROM,
                    "this node joins a single member, which would restore the old backup again if it lost its disk."
                            + " On all nodes, remove this setting and " + BackupSettings.RESTORE_AT + ", or set "
                            + BackupSettings.LOCATION + ".");
        }
    }

    /** Returns the initial member whose id sorts first; empty without the setting. */
    static Optional<NodeId> restoringNode(NodeEnvironment environment) {
        return environment
                        .system()
                        .settings()
                        .config()
                        .getString(BackupSettings.RESTORE_FROM)
                        .isBlank()
                ? Optional.empty()
                : environment.settings().members().contacts().keySet().stream().min(Comparator.naturalOrder());
    }

    private void run(NodeId self) throws IOException {
        String source = BackupSettings.normalize(config.getString(BackupSettings.RESTORE_FROM));
        Path journal = folderOf("uitto.log.journal").orElseThrow();
        boolean hasNoEntries = UnusedJournal.isAt(journal, system, self);
        if ((!hasNoEntries && hasLogs(self)) || new RunningClusterCheck(environment).hasData()) {
            system.log().info("Not restoring from {}, because this cluster already has data.", source);
            return;
        }
        requireUnusedLocation();
        Optional<RestoreMarker> marker = RestoreMarker.of(environment);
        if (marker.isPresent()) {
            marker.get().requireAbsent();
        }
        Optional<Instant> time = Optional.of(config.getString(BackupSettings.RESTORE_AT))
                .filter(text -> !text.isBlank())
                .map(text -> RestoreTime.parse(text, Instant.ofEpochMilli(platform.currentTimeMillis())));
        system.log().info("Restoring from {}.", source);
        try (BackupLocation location = BackupLocation.open(source, config)) {
            BackupLocation.Download download = location.download(time);
            if (hasNoEntries) {
                UnusedJournal.discard(journal, folderOf("uitto.log.snapshot-store"));
            }
            for (String plugin : List.of("uitto.log.journal", "uitto.log.snapshot-store")) {
                Optional<Path> folder = folderOf(plugin);
                if (folder.isPresent() && isUnused(folder.get())) {
                    Files.deleteIfExists(folder.get().resolve(FolderLock.FILE)); // Left by the check of the settings.
                }
            }
            Set<String> members = environment.settings().members().contacts().keySet().stream()
                    .map(NodeId::value)
                    .collect(Collectors.toSet());
            Restored restored = Restore.to(
                    config,
                    download.chain(),
                    new RestoreChoice(
                            Map.of(RestoreChoice.ALL, members),
                            OptionalInt.empty(),
                            false,
                            config.getBoolean(BackupSettings.RESTORE_PARTIAL)));
            List<BackupSummary> summaries = download.chain().summaries();
            summaries
                    .getLast()
                    .unlisted()
                    .forEach(reason -> system.log()
                            .warn(
                                    "The restore point may lack groups that it does not name. When it was made: {}.",
                                    reason));
            List<String> missing = summaries.getLast().missing();
            system.log()
                    .warn(
                            "Restored {} groups from the restore point of {} in {}.{}",
                            restored.actors().size(),
                            download.point().time(),
                            source,
                            missing.isEmpty() ? "" : " It has no current copy of " + missing + ".");
        }
    }

    /** A cluster that has run with these settings has newer data than their backup, in its location and perhaps on nodes that they do not list. */
    private void requireUnusedLocation() throws IOException {
        Optional<String> target = BackupSettings.of(config).map(BackupSettings::location);
        if (target.isPresent() && RestoreMarker.isUsed(target.get(), config)) {
            throw new IOException("A cluster has already used " + target.get() + " (" + BackupSettings.LOCATION
                    + "), whose backups may be newer. If that cluster still runs, remove this setting, so that the node rejoins it."
                    + " Otherwise choose a new location, and restore from the one that has the data that you want.");
        }
    }

    private Optional<Path> folderOf(String plugin) {
        return Optional.of(config.getString(plugin) + ".directory")
                .filter(config::hasPath)
                .map(path -> Path.of(config.getString(path)));
    }

    private static boolean isUnused(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.allMatch(file -> file.endsWith(FolderLock.FILE));
        }
    }

    /** Opens the journal only if it has been used, since its folder cannot be replaced afterwards. */
    private boolean hasLogs(NodeId self) throws IOException {
        return !isUnused(folderOf("uitto.log.journal").orElseThrow())
                && !platform.join(StoredGroups.list(system, self)).orElseThrow().isEmpty();
    }
}
