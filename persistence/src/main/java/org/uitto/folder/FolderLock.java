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
import org.jspecify.annotations.Nullable;

/**
 * Keeps a folder for one user, by three means that make up for each other:
 *
 * <ol>
 *   <li>a list of the folders that this process has, for a file lock is the process's and can't tell two users in it apart;
 *   <li>the operating system's lock on the file {@code lock}. POSIX takes it away when the process closes <em>any</em>
 *       handle on that file, as it does when it copies the folder;
 *   <li>so the file also says who has it, and as long as that process lives, nobody else gets the folder.
 * </ol>
 *
 * <p>Where the third can't be told either, as between two containers that don't see each other's processes, {@link #isHeld}
 * tells the holder that it has lost the folder.
 */
public final class FolderLock implements Closeable {
    /** The name of the file. */
    public static final String FILE = "lock";

    /** The folders that this process has, by what the file system knows them by, and the setting each was named by. */
    private static final Map<Object, String> HELD = new ConcurrentHashMap<>();

    private final Path file;
    private final @Nullable Object held;
    private @Nullable FileChannel channel;
    private @Nullable LockOwner claim;

    private FolderLock(Path file, @Nullable Object held) {
        this.file = file;
        this.held = held;
    }

    /**
     * Takes the folder, until {@link #close}.
     *
     * @param setting what names the folder, for whoever wants it too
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

    /** Whether this process has the folder, by {@code setting}. */
    public static boolean isTakenBy(Path folder, String setting) throws IOException {
        return setting.equals(HELD.get(keyOf(folder)));
    }

    /** Keeps others from taking the folder, but not from reading it too. Changes nothing in it. */
    public static FolderLock toRead(Path folder) throws IOException, FolderInUseException {
        String holder = HELD.get(keyOf(folder)); // Asked first: closing a handle on the lock file gives the lock away.
        if (holder != null) {
            throw FolderInUseException.byThisProcess(holder);
        }
        FolderLock lock = new FolderLock(folder.resolve(FILE), null);
        boolean isTaken = false;
        try {
            FileChannel opened = FileChannel.open(lock.file, StandardOpenOption.READ);
            lock.channel = opened;
            lock.refuseIfTaken(opened, true);
            isTaken = true;
        } catch (NoSuchFileException e) {
            isTaken = true; // Nobody has ever taken it.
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
        refuseIfTaken(opened, false);
        LockOwner own = LockOwner.own(keyOfFile());
        own.write(opened);
        claim = own;
    }

    private void refuseIfTaken(FileChannel opened, boolean isShared) throws IOException, FolderInUseException {
        FileLock lock;
        try {
            lock = opened.tryLock(0, Long.MAX_VALUE, isShared);
        } catch (OverlappingFileLockException e) {
            throw FolderInUseException.byThisProcess(""); // To read it, or by classes that were loaded a second time.
        }
        String key = keyOfFile();
        boolean isClaimed = lock != null
                && LockOwner.of(opened)
                        .filter(found -> found.isOfALivingOther(key))
                        .isPresent();
        if (lock == null || isClaimed) {
            throw FolderInUseException.byAnother(LockOwner.pidIn(opened));
        }
    }

    /** What the file system tells the folder by, be it reached by a link or mounted twice. */
    private static Object keyOf(Path folder) throws IOException {
        Object key = Files.readAttributes(folder, BasicFileAttributes.class).fileKey();
        return key == null ? folder.toRealPath() : key;
    }

    /** The same of the lock file; empty where the file system has no such thing. */
    private String keyOfFile() throws IOException {
        return Optional.ofNullable(
                        Files.readAttributes(file, BasicFileAttributes.class).fileKey())
                .map(Object::toString)
                .orElse("");
    }

    /** Whether the folder is this user's still: nobody has taken the lock file over or put another in its place. */
    public synchronized boolean isHeld() throws IOException {
        try {
            return channel != null
                    && claim != null
                    && claim.isIn(channel)
                    && claim.key().equals(keyOfFile());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Gives the folder free. */
    @Override
    public synchronized void close() throws IOException {
        try (FileChannel closing = channel) {
            if (closing != null && claim != null && claim.isIn(closing)) {
                closing.truncate(0);
            }
        } finally {
            channel = null;
            claim = null;
            if (held != null) {
                HELD.remove(held);
            }
        }
    }
}
