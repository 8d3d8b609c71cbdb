package org.uitto.folder;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a folder. It combines three mechanisms:
 * <ol>
 * <li>a registry of the folders that this process holds, because a file lock belongs to the process and does not
 *     distinguish its users;
 * <li>the operating system's lock on the file {@code lock}. POSIX releases it when the process closes <em>any</em>
 *     handle on that file, for example by copying the folder;
 * <li>the owner's pid in that file: while that process is alive, no other gets the folder.
 * </ol>
 *
 * <p>If the third fails too, as between containers that cannot see each other's processes, {@link #isHeld} lets the
 * holder detect that it has lost the lock.
 */
@InternalApi
public final class FolderLock implements Closeable {
    /** The name of the lock file. */
    public static final String FILE = "lock";

    /** Maps the file key of each folder that this process holds to the setting that named it. */
    private static final Map<Object, String> HELD = new ConcurrentHashMap<>();

    private final Path file;
    private final @Nullable Object held;
    private @Nullable FileChannel channel;
    private @Nullable LockOwner owner;

    private FolderLock(Path file, @Nullable Object held) {
        this.file = file;
        this.held = held;
    }

    /**
     * Locks the folder until {@link #close}.
     *
     * @param setting the setting that names the folder, for the error message of a later attempt
     */
    public static FolderLock take(Path folder, String setting) throws IOException, FolderInUseException {
        Object key = keyOf(folder);
        String other = HELD.putIfAbsent(key, setting);
        if (other != null) {
            throw FolderInUseException.byThisProcess(other);
        }
        FolderLock lock = new FolderLock(folder.resolve(FILE), key);
        boolean isTaken = false;
        try {
            lock.lock();
            isTaken = true;
            return lock;
        } finally {
            if (!isTaken) {
                lock.close();
            }
        }
    }

    /** Returns whether this process holds the folder for {@code setting}. */
    public static boolean isTakenBy(Path folder, String setting) throws IOException {
        return setting.equals(HELD.get(keyOf(folder)));
    }

    /** Takes a shared lock, which excludes writers but not other readers. Changes nothing in the folder. */
    public static FolderLock toRead(Path folder) throws IOException, FolderInUseException {
        String holder =
                HELD.get(keyOf(folder)); // Checked first, because closing a handle on the lock file releases the lock.
        if (holder != null) {
            throw FolderInUseException.byThisProcess(holder);
        }
        FolderLock lock = new FolderLock(folder.resolve(FILE), null);
        boolean isTaken = false;
        try {
            FileChannel opened = FileChannel.open(lock.file, StandardOpenOption.READ);
            lock.channel = opened;
            lock.failIfLocked(opened, true);
            isTaken = true;
        } catch (NoSuchFileException _) {
            isTaken = true; // The folder has never been locked.
        } finally {
            if (!isTaken) {
                lock.close();
            }
        }
        return lock;
    }

    private void lock() throws IOException, FolderInUseException {
        FileChannel opened =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        channel = opened;
        failIfLocked(opened, false);
        LockOwner own = LockOwner.own(lockFileKey());
        own.write(opened);
        owner = own;
    }

    private void failIfLocked(FileChannel opened, boolean isShared) throws IOException, FolderInUseException {
        FileLock lock;
        try {
            lock = opened.tryLock(0, Long.MAX_VALUE, isShared);
        } catch (OverlappingFileLockException _) {
            throw FolderInUseException.byThisProcess(""); // Held by a reader, or through another class loader.
        }
        String key = lockFileKey();
        boolean isClaimed = lock != null
                && LockOwner.of(opened)
                        .filter(found -> found.isOtherLiveProcess(key))
                        .isPresent();
        if (lock == null || isClaimed) {
            throw FolderInUseException.byAnotherProcess(LockOwner.pidIn(opened));
        }
    }

    /** Returns the file system's identity of the folder, which is the same through links and bind mounts. */
    private static Object keyOf(Path folder) throws IOException {
        Object key = Files.readAttributes(folder, BasicFileAttributes.class).fileKey();
        return key == null ? folder.toRealPath() : key;
    }

    /** Returns the file key of the lock file; empty if the file system has no file keys. */
    private String lockFileKey() throws IOException {
        return Optional.ofNullable(
                        Files.readAttributes(file, BasicFileAttributes.class).fileKey())
                .map(Object::toString)
                .orElse("");
    }

    /** Returns whether the lock is still held: no other process has taken over or replaced the lock file. */
    public synchronized boolean isHeld() throws IOException {
        try {
            return channel != null
                    && owner != null
                    && owner.isIn(channel)
                    && owner.key().equals(lockFileKey());
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Releases the lock. */
    @Override
    public synchronized void close() throws IOException {
        try (FileChannel closing = channel) {
            if (closing != null && owner != null && owner.isIn(closing)) {
                closing.truncate(0);
            }
        } finally {
            channel = null;
            owner = null;
            if (held != null) {
                HELD.remove(held);
            }
        }
    }
}
