package org.uitto.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.uitto.folder.FolderLock;
import org.uitto.journal.segment.FileDirectory;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoreSettings;
import org.uitto.owner.DataOwner;
import org.uitto.owner.OwnedFolder;

/**
 * The settings of a journal plugin.
 *
 * @param plugin the id of the plugin, which is the path of its settings
 * @param directory the folder of the segments
 * @param replayDispatcher the id of the dispatcher for replays
 * @param owner the expected owner of the journal
 * @param store the settings of the segment store, with the owner as configured
 */
record JournalSettings(String plugin, Path directory, String replayDispatcher, DataOwner owner, StoreSettings store) {
    /** The default id of the plugin. */
    static final String PLUGIN = "uitto.journal";

    /**
     * Reads the settings of a plugin.
     *
     * @param config the configuration under {@code plugin}
     * @param system the configuration of the actor system
     * @throws IllegalArgumentException if a setting is invalid; the message names it
     */
    static JournalSettings of(Config config, String plugin, Config system) {
        try {
            return new JournalSettings(
                    plugin,
                    directory(config.getString("directory"), plugin),
                    config.getString("replay-dispatcher"),
                    DataOwner.of(config.getString("owner"), system),
                    new StoreSettings(
                            config.getString("owner"),
                            UUID.randomUUID(),
                            segmentSizeBytes(config),
                            config.getBytes("reserve")));
        } catch (ConfigException e) {
            throw new IllegalArgumentException("A setting under `" + plugin + "` is invalid: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage()).replace("`" + PLUGIN + ".", "`" + plugin + ".");
            throw new IllegalArgumentException(message, e);
        }
    }

    private static Path directory(String name, String plugin) {
        try {
            return Path.of(name);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    "`" + plugin + ".directory` is \"" + name + "\", which is not a valid folder name here: "
                            + e.getReason()
                            + ". If it has non-ASCII characters, start the process in a locale that supports"
                            + " them, for example with LC_ALL=C.UTF-8.",
                    e);
        }
    }

    private static int segmentSizeBytes(Config config) {
        long bytes = config.getBytes("segment-size");
        return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, bytes));
    }

    /** Returns the folder, creating it if it is missing. */
    FileDirectory folder() throws IOException {
        try {
            return new FileDirectory(directory, plugin + ".directory");
        } catch (IOException e) {
            throw new IOException(
                    "`" + plugin + ".directory` is " + directory.toAbsolutePath()
                            + ", and that folder cannot be created: " + e,
                    e);
        }
    }

    /**
     * Locks the folder until the result is closed. Does nothing if this process already holds it for the same setting.
     */
    Closeable hold() throws IOException {
        FileDirectory folder = folder();
        if (FolderLock.isTakenBy(directory, plugin + ".directory")) {
            return () -> {};
        }
        failIfOwnedBy(OwnedFolder.of(directory, owner).other());
        SegmentStore.check(folder);
        return folder;
    }

    /** Opens or creates the journal. */
    SegmentStore open(Executor background, Consumer<String> warnings) throws IOException {
        FileDirectory files = folder();
        OwnedFolder folder = OwnedFolder.of(directory, owner);
        failIfOwnedBy(folder.other());
        SegmentStore opened = SegmentStore.open(files, store.ownedBy(folder.identity()), background, warnings);
        try {
            failIfOwnedBy(folder.claim(opened.persistenceIds()));
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void failIfOwnedBy(Optional<String> otherOwner) {
        if (otherOwner.isPresent()) {
            throw new JournalRefusedException("The journal in " + directory.toAbsolutePath() + " belongs to \""
                    + otherOwner.get() + "\", not to \"" + owner.name() + "\". If it is the right directory, correct `"
                    + plugin + ".owner`; if not, correct `" + plugin + ".directory`.");
        }
    }
}
