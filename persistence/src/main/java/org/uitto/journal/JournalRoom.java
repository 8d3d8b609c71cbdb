package org.uitto.journal;

import com.typesafe.config.Config;
import java.io.File;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The disk usage of an embedded journal.
 *
 * @param usedBytes the size of its files, including preallocated ones
 * @param freeBytes the free space on the disk, less {@code reserve} and a segment of full size; {@link #UNKNOWN} if the file
 *     system does not report it. At 0 no such segment is created, and writes are refused once the last one is full
 */
@InternalApi
public record JournalRoom(long usedBytes, long freeBytes) {
    /** The free space if it is unknown, which counts as unlimited. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * Measures the disk usage of a journal.
     *
     * @param system the configuration of the actor system
     * @param plugin the id of the journal plugin, such as {@code uitto.journal}
     * @throws IllegalArgumentException if a setting is invalid
     */
    public static JournalRoom of(Config system, String plugin) {
        JournalSettings settings = JournalSettings.of(system.getConfig(plugin), plugin, system);
        File folder = settings.directory().toFile();
        File @Nullable [] files = folder.listFiles();
        long usedBytes = 0;
        for (File file : files == null ? new File[0] : files) {
            usedBytes += file.length();
        }
        long keptBytes = settings.store().reserveBytes() + settings.store().segmentSizeBytes();
        return new JournalRoom(
                usedBytes, folder.getTotalSpace() == 0 ? UNKNOWN : Math.max(0, folder.getUsableSpace() - keptBytes));
    }
}
