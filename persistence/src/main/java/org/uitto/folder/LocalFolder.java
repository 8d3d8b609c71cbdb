package org.uitto.folder;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.internal.PrivateFolders;

/** The operations on a folder of a local POSIX file system that do not open its files. Thread-safe. */
@InternalApi
public abstract class LocalFolder implements Closeable {
    private final Path folder;
    private final String setting;
    private @Nullable FolderLock lock;

    /**
     * Creates the folder and its parents if they are missing, and closes the folder to other accounts.
     *
     * @param setting the setting that names the folder, for messages
     */
    protected LocalFolder(Path folder, String setting) throws IOException {
        this.folder = folder.toAbsolutePath().normalize();
        this.setting = setting;
        createDurably(this.folder);
        PrivateFolders.restrict(this.folder);
    }

    private static void createDurably(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (Files.isDirectory(folder) || parent == null) {
            return;
        }
        createDurably(parent);
        PrivateFolders.create(folder);
        force(parent);
    }

    private static void force(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns the path of a file in this folder. */
    protected final Path resolve(String name) {
        return folder.resolve(name);
    }

    /**
     * Takes the lock.
     *
     * @param user "journal" or "snapshot store", for the message
     * @param refusal creates the exception for a folder that is in use, from the message
     */
    protected final synchronized <E extends Exception> void lockAs(String user, Function<String, E> refusal)
            throws IOException, E {
        try {
            lock = FolderLock.take(folder, setting);
        } catch (FolderInUseException e) {
            throw refusal.apply(e.sentence(user, folder, setting));
        }
    }

    /** Returns whether the lock was taken, and no other process has taken the folder over. */
    protected final synchronized boolean isLockHeld() throws IOException {
        return lock != null && lock.isHeld();
    }

    /** Returns the path of the folder, for messages. */
    public String path() {
        return folder.toString();
    }

    /** Returns the names of all files in the folder, in no particular order. */
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    /** Renames a file atomically, replacing any file named {@code to}. */
    public void rename(String from, String to) throws IOException {
        Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes a file if it exists. */
    public void delete(String name) throws IOException {
        Files.deleteIfExists(resolve(name));
    }

    /** Makes all file creations, renames and deletions so far durable. */
    public void force() throws IOException {
        force(folder);
    }

    /** Returns the free space on the disk that this process can use. */
    public long usableBytes() throws IOException {
        // A FileStore is found by its mount point, which a process may not see. Unknown free space counts as unlimited.
        File file = folder.toFile();
        return file.getTotalSpace() == 0 ? Long.MAX_VALUE : file.getUsableSpace();
    }

    @Override
    public synchronized void close() throws IOException {
        FolderLock held = lock;
        lock = null;
        if (held != null) {
            held.close();
        }
    }
}
