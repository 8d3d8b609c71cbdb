package org.uitto.internal.settings;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.backup.internal.RestoreTime;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.journal.SegmentJournal;

/** Checks a node's settings under {@code uitto.backup} at startup, without accessing a location. */
final class BackupSettingsCheck {
    private static final String INTERVAL = "uitto.backup.interval";
    private static final String RETENTION = "uitto.backup.retention";

    private BackupSettingsCheck() {}

    static void run(Config config) {
        Optional<String> target = location(config, BackupSettings.LOCATION);
        Optional<String> source = location(config, BackupSettings.RESTORE_FROM);
        if (target.isPresent()) {
            Duration interval = UittoSettings.duration(config, INTERVAL);
            require(config, INTERVAL, interval.toMillis() >= 100, "it must be at least 100 ms.");
            require(
                    config,
                    RETENTION,
                    UittoSettings.duration(config, RETENTION).compareTo(interval) >= 0,
                    "it must be at least " + INTERVAL + ".");
            RetentionCheck.requireClearUnit(config, RETENTION);
        }
        if (target.isPresent() || source.isPresent()) {
            Path work = BackupSettings.workDirectory(config);
            require(
                    config,
                    BackupSettings.WORK_DIRECTORY,
                    prepare(work),
                    work + " cannot be created or written. Choose a local directory with space for a full backup.");
        }
        if (source.isPresent()) {
            require(
                    config,
                    BackupSettings.LOCATION,
                    !source.equals(target),
                    "it equals " + BackupSettings.RESTORE_FROM
                            + ", but a restored cluster needs a new location for its own backups.");
            require(
                    config,
                    BackupSettings.RESTORE_FROM,
                    config.getString(PersistencePluginStarter.journal(config) + ".class")
                                    .equals(SegmentJournal.class.getName())
                            && !config.getString("uitto.log.journal").isEmpty(),
                    "only the embedded journal can discard an interrupted restore. Use the command \"restore\" instead.");
        }
        String time = config.getString(BackupSettings.RESTORE_AT);
        if (!time.isBlank()) {
            require(
                    config,
                    BackupSettings.RESTORE_AT,
                    source.isPresent(),
                    "it needs " + BackupSettings.RESTORE_FROM + ", the location to restore from.");
            try {
                RestoreTime.parse(time, Instant.EPOCH);
            } catch (IllegalArgumentException e) {
                throw SettingException.at(config, BackupSettings.RESTORE_AT, String.valueOf(e.getMessage()));
            }
        }
    }

    private static Optional<String> location(Config config, String path) {
        String text = config.getString(path);
        if (text.isBlank()) {
            return Optional.empty();
        }
        try {
            ObjectStore.open(text, config).close();
            return Optional.of(BackupSettings.normalize(text));
        } catch (IllegalArgumentException e) {
            throw SettingException.at(config, path, String.valueOf(e.getMessage()));
        }
    }

    private static void require(Config config, String path, boolean isValid, String problem) {
        if (!isValid) {
            throw SettingException.at(config, path, problem);
        }
    }

    /** Creates the work directory for this account alone, and returns whether it can be written. */
    private static boolean prepare(Path work) {
        try {
            PrivateFolders.restrict(PrivateFolders.create(work));
            return Files.isWritable(work);
        } catch (IOException _) {
            return false;
        }
    }
}
