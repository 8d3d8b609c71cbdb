package org.uitto.internal.settings;

import com.typesafe.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.journal.SegmentJournal;

/** Refuses a relative data directory that is missing. A node that is started from another working directory would serve an empty database there. */
final class DataDirectoryCheck {
    private static final String DATA_DIRECTORY = "uitto.data-directory";
    private static final String H2_FILE = "uitto-h2.file";

    private DataDirectoryCheck() {}

    /** Must run before anything creates the node's folders. */
    static void run(Config config) {
        if (!config.getString(BackupSettings.RESTORE_FROM).isBlank()) {
            return;
        }
        String plugin = PersistencePluginStarter.journal(config);
        if (config.getString(plugin + ".class").equals(SegmentJournal.class.getName())) {
            Path journal = Path.of(config.getString(plugin + ".directory"));
            Path data = Path.of(config.getString(DATA_DIRECTORY));
            if (journal.startsWith(data)) {
                require(config, DATA_DIRECTORY, data);
            } else {
                require(config, plugin + ".directory", journal);
            }
        } else if (config.hasPath(H2_FILE)) {
            require(config, H2_FILE, Path.of(config.getString(H2_FILE)).resolveSibling(""));
        }
    }

    private static void require(Config config, String setting, Path folder) {
        if (!folder.isAbsolute() && Files.notExists(folder)) {
            String absolute = folder.toAbsolutePath().normalize().toString();
            String quoted = absolute.matches("[\\w/.-]+") ? absolute : "'" + absolute.replace("'", "'\\''") + "'";
            throw SettingException.at(
                    config,
                    setting,
                    "this relative path leads to " + absolute
                            + ", which does not exist. If the node has data, start it from the same working"
                            + " directory as before, or set an absolute path. If it is new, or has lost its disk, run: mkdir -p "
                            + quoted);
        }
    }
}
