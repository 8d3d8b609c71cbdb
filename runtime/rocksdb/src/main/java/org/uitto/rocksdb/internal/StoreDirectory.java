package org.uitto.rocksdb.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.ConfigurationException;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.folder.LocalFolder;
import org.uitto.store.internal.LocalStoreFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreSettings;

/** The locked directory of a node's stores, and its free space. Thread-safe. */
final class StoreDirectory extends LocalFolder {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    /** Keeps the files of a single compaction from starting and ending a shortage. */
    private static final long RESUME_MARGIN_BYTES = 128 << 20;

    private final long minFreeBytes;
    private final LocalStoreFiles workingCopies;
    private final AtomicLong nextNumber = new AtomicLong();
    private volatile long measuredBytes;
    private volatile Optional<String> shortage = Optional.empty();

    /** Takes the lock, deletes the working copies of an earlier process, and loads the native library. */
    StoreDirectory(StoreSettings settings) throws IOException {
        super(settings.directory(), StoreSettings.DIRECTORY);
        minFreeBytes = settings.minFreeBytes();
        workingCopies = new LocalStoreFiles(resolve("working-copies"));
        lockAs("disk store", ConfigurationException::new);
        try {
            workingCopies.delete("");
            Path scratch = createWorkingFolder();
            // A file system without hard links fails now, and not at the first restart.
            Files.createLink(scratch.resolve("hard-link"), Files.createFile(scratch.resolve("file")));
            loadLibrary(scratch);
            deleteWorkingFolder(scratch);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** By default, each process that is killed would leave a copy of the library in the temporary directory. */
    private static void loadLibrary(Path scratch) {
        String folder = Objects.requireNonNullElse(System.getenv("ROCKSDB_SHAREDLIB_DIR"), scratch.toString());
        try {
            NativeLibraryLoader.getInstance().loadLibrary(folder);
            RocksDB.loadLibrary();
        } catch (IOException | RuntimeException | LinkageError e) {
            throw new ConfigurationException(describeLoadFailure(folder, e), e);
        }
    }

    static String describeLoadFailure(String folder, Throwable failure) {
        if (failure instanceof IOException) {
            return "Cannot write the native library of RocksDB to " + folder + ": " + failure
                    + ". Free up space on that disk, or make the directory writable, and start the node again.";
        }
        return "Cannot load the native library of RocksDB for " + System.getProperty("os.name") + " on "
                + System.getProperty("os.arch") + ": " + failure
                + ". Put the complete jar of org.rocksdb:rocksdbjni on the class path. If "
                + folder + " is mounted noexec, set the environment variable ROCKSDB_SHAREDLIB_DIR"
                + " to a directory that is not.";
    }

    Path createWorkingFolder() throws IOException {
        return Files.createDirectories(workingCopies.resolve(Long.toString(nextNumber.getAndIncrement())));
    }

    void deleteWorkingFolder(Path folder) {
        try {
            workingCopies.delete(folder.getFileName().toString());
        } catch (StoreException e) {
            LOG.warn("{}. The next start deletes it.", e.getMessage());
        }
    }

    /** Updates {@link #shortage}, and returns the free space above the minimum. */
    long measureFreeBytes() throws IOException {
        long usable = usableBytes();
        measuredBytes = usable;
        if (shortage.isEmpty() && usable < minFreeBytes) {
            shortage = Optional.of("less than " + (minFreeBytes >> 20) + " MiB are free in " + path());
            LOG.warn(
                    "Disk nearly full: {} ({}). The groups of this node reject writes that would grow their state."
                            + " Enlarge the disk or delete data; see UittoStoreDiskFull in docs/operate/runbook.md.",
                    shortage.get(),
                    StoreSettings.MIN_FREE_SPACE);
        } else if (shortage.isPresent() && usable - minFreeBytes > Math.min(minFreeBytes / 10, RESUME_MARGIN_BYTES)) {
            shortage = Optional.empty();
            LOG.info("Disk no longer full: {} MiB are free in {}.", usable >> 20, path());
        }
        return usable - minFreeBytes;
    }

    /** Returns the free space at the latest measurement. */
    long measuredBytes() {
        return measuredBytes;
    }

    Optional<String> shortage() {
        return shortage;
    }
}
