package org.uitto.embedded;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.ConfigurationException;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.journal.SegmentJournal;
import org.uitto.snapshot.FileSnapshotStore;

/**
 * Checks the embedded journal and snapshot store before a node starts. Pekko starts a plugin only on its first use, and
 * reports a configuration error only to the actor that used it. So the code that starts a node should call
 * {@link #check} first, and exit with the message of the exception.
 */
public final class EmbeddedStores {
    private static final List<String> JOURNALS = List.of("uitto.log.journal", "pekko.persistence.journal.plugin");
    private static final List<String> SNAPSHOT_STORES =
            List.of("uitto.log.snapshot-store", "pekko.persistence.snapshot-store.plugin");

    private static final String DATA_DIRECTORY = "uitto.data-directory";

    private static final Pattern SETTING = Pattern.compile("`([A-Za-z0-9.-]+)`");

    private EmbeddedStores() {}

    /**
     * Validates the settings of the embedded plugins that {@code config} selects for the Raft logs and for the
     * application's persistent actors. Creates missing folders and locks each one briefly, unless this process already
     * holds it for the same setting. Blocks on I/O.
     *
     * @param config the configuration of the actor system
     * @throws ConfigurationException if a setting is invalid, or a folder cannot be created or written, is in use, or
     *     is configured for two plugins. The message names the setting and the remedy.
     */
    public static void check(Config config) {
        Closeable held = () -> {};
        try {
            for (String plugin : plugins(config, JOURNALS, SegmentJournal.class)) {
                held = both(SegmentJournal.hold(config, plugin), held);
            }
            for (String plugin : plugins(config, SNAPSHOT_STORES, FileSnapshotStore.class)) {
                held = both(FileSnapshotStore.hold(config, plugin), held);
            }
            restrictDataDirectory(config);
        } catch (IOException | RuntimeException e) {
            throw new ConfigurationException(withOrigin(describe(e), config), e);
        } finally {
            close(held);
        }
    }

    /** Closes a node's data directory to other accounts, unless its journal is elsewhere. */
    private static void restrictDataDirectory(Config config) {
        if (config.hasPath(DATA_DIRECTORY)) {
            Path data = Path.of(config.getString(DATA_DIRECTORY));
            if (plugins(config, JOURNALS, SegmentJournal.class).stream()
                    .anyMatch(plugin -> data.equals(
                            Path.of(config.getString(plugin + ".directory")).getParent()))) {
                PrivateFolders.restrict(data);
            }
        }
    }

    /** Describes {@code failure}. The message of a file system exception is only the name of the file. */
    static String describe(Exception failure) {
        if (failure instanceof AccessDeniedException denied) {
            String user = System.getProperty("user.name");
            return "Permission denied: user " + user + ", which runs this process, cannot read and write "
                    + denied.getFile()
                    + ". Was it created by another user, for example by a command that was run as root? Make " + user
                    + " the owner of the folder and its contents: chown -R " + user + " "
                    + Path.of(denied.getFile()).toAbsolutePath().getParent();
        }
        return failure instanceof FileSystemException ? failure.toString() : String.valueOf(failure.getMessage());
    }

    /** Adds the origin (file and line) of the first setting that {@code message} names, unless that is a default. */
    private static String withOrigin(String message, Config config) {
        Matcher setting = SETTING.matcher(message);
        if (!setting.find() || !config.hasPath(setting.group(1))) {
            return message;
        }
        String origin = config.getValue(setting.group(1)).origin().description();
        return origin.startsWith("reference.conf")
                ? message
                : message.substring(0, setting.end()) + " (" + origin + ")" + message.substring(setting.end());
    }

    private static Set<String> plugins(Config config, List<String> settings, Class<?> type) {
        Set<String> plugins = new LinkedHashSet<>();
        for (String setting : settings) {
            String plugin = config.hasPath(setting) ? config.getString(setting) : "";
            if (!plugin.isEmpty()
                    && config.hasPath(plugin + ".class")
                    && config.getString(plugin + ".class").equals(type.getName())) {
                plugins.add(plugin);
            }
        }
        return plugins;
    }

    private static Closeable both(Closeable one, Closeable other) {
        return () -> {
            try (one) {
                other.close();
            }
        };
    }

    private static void close(Closeable held) {
        try {
            held.close();
        } catch (IOException e) {
            throw new ConfigurationException("Cannot release the lock on the journal or snapshot folder: " + e, e);
        }
    }
}
