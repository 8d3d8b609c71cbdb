package org.uitto.store.internal;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.ConfigurationException;

/** The settings under {@code uitto.store}. */
public record StoreSettings(Path directory, long memoryBytes, long minFreeBytes) {
    public static final String DIRECTORY = "uitto.store.directory";
    public static final String MIN_FREE_SPACE = "uitto.store.min-free-space";

    private static final String MEMORY = "uitto.store.memory";
    private static final long MIN_MEMORY_BYTES = 16 << 20;

    /**
     * Reads the settings of a node.
     *
     * @throws ConfigurationException if one is invalid
     */
    public static StoreSettings of(Config config) {
        if (config.getBytes(MEMORY) < MIN_MEMORY_BYTES) {
            throw new ConfigurationException(
                    MEMORY + " is " + config.getString(MEMORY) + ", but must be at least 16 MiB.");
        }
        String named = config.getString(DIRECTORY);
        Path directory = named.equals("auto")
                ? besideJournal(config)
                : Path.of(named).toAbsolutePath().normalize();
        return new StoreSettings(directory, config.getBytes(MEMORY), config.getBytes(MIN_FREE_SPACE));
    }

    /** The store holds what the log no longer does, so the default must be as durable as the journal. */
    private static Path besideJournal(Config config) {
        String setting = config.getString("uitto.log.journal") + ".directory";
        if (!config.hasPath(setting)) {
            throw directoryRequired("the journal has no directory");
        }
        Path journal = Path.of(config.getString(setting)).toAbsolutePath().normalize();
        Path beside = Path.of(journal + "-store");
        if (!Files.exists(beside) && isOnOwnVolume(journal)) {
            throw directoryRequired(beside + " would not be on the journal's volume");
        }
        return beside;
    }

    private static boolean isOnOwnVolume(Path folder) {
        try {
            return !Files.getAttribute(folder, "unix:dev")
                    .equals(Files.getAttribute(folder.resolveSibling("."), "unix:dev"));
        } catch (IOException | UnsupportedOperationException _) {
            return false; // It does not exist yet, or the platform has no device numbers.
        }
    }

    private static ConfigurationException directoryRequired(String reason) {
        return new ConfigurationException("The disk store has no default directory, because " + reason + ". Set "
                + DIRECTORY + " to a directory on a persistent local disk.");
    }

    /** Returns the checkpoint folders. */
    public LocalStoreFiles checkpoints() {
        return new LocalStoreFiles(directory.resolve("checkpoints"));
    }
}
