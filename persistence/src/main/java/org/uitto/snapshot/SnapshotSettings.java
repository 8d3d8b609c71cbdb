package org.uitto.snapshot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.uitto.folder.FolderLock;
import org.uitto.journal.segment.Directory;
import org.uitto.owner.DataOwner;
import org.uitto.owner.OwnedFolder;

/**
 * The settings of a snapshot store plugin.
 *
 * @param plugin the id of the plugin, which is the path of its settings
 * @param directory the folder of the snapshots
 * @param ioDispatcher the id of the dispatcher for file I/O
 * @param owner the expected owner of the snapshots
 * @param store the settings of the files, with the owner as configured
 */
record SnapshotSettings(String plugin, Path directory, String ioDispatcher, DataOwner owner, StoreSettings store) {
    /** The default id of the plugin. */
    static final String PLUGIN = "uitto.snapshot-store";

    /**
     * Reads the settings of a plugin.
     *
     * @param config the configuration under {@code plugin}
     * @param system the configuration of the actor system
     * @throws IllegalArgumentException if a setting is invalid; the message names it
     */
    static SnapshotSettings of(Config config, String plugin, Config system) {
        try {
            return new SnapshotSettings(
                    plugin,
                    directory(config.getString("directory"), plugin),
                    config.getString("io-dispatcher"),
                    DataOwner.of(config.getString("owner"), system),
                    new StoreSettings(
                            config.getString("owner"),
                            UUID.randomUUID(),
                            config.getBytes("reserve"),
                            config.getBoolean("skip-damaged")));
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

    /** Returns the folder, creating it if it is missing. */
    Directory folder() throws IOException {
        try {
            return SnapshotFiles.folderAt(directory, plugin + ".directory");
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
        Directory folder = folder();
        if (FolderLock.isTakenBy(directory, plugin + ".directory")) {
            return () -> {};
        }
        failIfOwnedBy(OwnedFolder.of(directory, owner).other());
        folder.lock();
        try {
            SnapshotFiles.readIdentity(folder);
            return folder;
        } catch (IOException | RuntimeException e) {
            folder.close();
            throw e;
        }
    }

    /** Opens or creates the store. */
    SnapshotFiles open(Consumer<String> warnings) throws IOException {
        Directory disk = folder();
        OwnedFolder folder = OwnedFolder.of(directory, owner);
        failIfOwnedBy(folder.other());
        SnapshotFiles opened = SnapshotFiles.open(disk, store.ownedBy(folder.identity()), warnings);
        try {
            failIfOwnedBy(folder.claim(applicationStems(opened.stems())));
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /** Returns all {@code stems} if none belongs to a replicated actor, and otherwise none. */
    private static Set<String> applicationStems(Set<String> stems) {
        return stems.stream().anyMatch(stem -> stem.startsWith("uitto_")) ? Set.of() : stems;
    }

    private void failIfOwnedBy(Optional<String> otherOwner) {
        if (otherOwner.isPresent()) {
            throw new SnapshotRefusedException("The snapshots in " + directory.toAbsolutePath() + " belong to \""
                    + otherOwner.get() + "\", not to \"" + owner.name() + "\". If it is the right directory, correct `"
                    + plugin + ".owner`; if not, correct `" + plugin + ".directory`.");
        }
    }
}
