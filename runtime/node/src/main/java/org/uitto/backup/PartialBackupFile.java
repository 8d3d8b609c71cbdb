package org.uitto.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The file {@code NAME.part} that a backup is written to: accessible to its owner only, and locked until it is renamed or deleted.
 *
 * <p>On POSIX systems, closing any channel of a file releases all locks that the process holds on it. The file must therefore be read and
 * written through {@link #channel} only.
 */
final class PartialBackupFile implements Closeable {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    private static final Set<OpenOption> OPTIONS = Set.of(
            StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);

    /** The files that this process is writing. A second writer must be refused without opening the file. */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path target;
    private final Path path;
    private final FileChannel channel;
    private boolean renamed;

    private PartialBackupFile(Path target, Path path, FileChannel channel) {
        this.target = target;
        this.path = path;
        this.channel = channel;
    }

    /**
     * Creates and locks an empty file beside {@code target}, or takes over the one that an interrupted backup has left.
     *
     * @throws UnusableBackupException if {@code target} exists or is being written, or if its folder is missing
     */
    static PartialBackupFile create(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new UnusableBackupException(
                    target + " already exists, and a backup never overwrites a file. Choose another name.");
        }
        Path folder = target.toAbsolutePath().getParent();
        if (folder == null || !Files.isDirectory(folder)) {
            throw new UnusableBackupException(
                    "Folder " + folder + " for " + target + " does not exist. Create it first.");
        }
        Path path = folder.toRealPath().resolve(target.getFileName() + ".part");
        if (!OPEN.add(path)) {
            throw inUse(target);
        }
        try {
            return new PartialBackupFile(target, path, openLocked(target, path));
        } catch (IOException | RuntimeException e) {
            OPEN.remove(path);
            throw e;
        }
    }

    private static FileChannel openLocked(Path target, Path path) throws IOException {
        boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        boolean isLeftOver = Files.exists(path);
        FileChannel channel = isPosix
                ? FileChannel.open(path, OPTIONS, PosixFilePermissions.asFileAttribute(OWNER_ONLY))
                : FileChannel.open(path, OPTIONS);
        try {
            if (!tryLock(channel)) {
                throw inUse(target);
            }
            requireAbsent(target); // The previous holder of the lock may have finished it.
            if (isPosix && isLeftOver) {
                Files.setPosixFilePermissions(path, OWNER_ONLY);
            }
            return channel.truncate(0);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    private static UnusableBackupException inUse(Path target) {
        return new UnusableBackupException(target + " is being written by another command.");
    }

    private static void requireAbsent(Path target) throws UnusableBackupException {
        if (Files.exists(target)) {
            throw new UnusableBackupException(target + " was created in the meantime, and is left as it is.");
        }
    }

    Path path() {
        return path;
    }

    FileChannel channel() {
        return channel;
    }

    /** Gives the file its final name. */
    void rename() throws IOException {
        requireAbsent(target);
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        renamed = true;
    }

    /** Makes the final name durable. */
    void syncFolder() throws IOException {
        try (FileChannel folder = FileChannel.open(target.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            folder.force(true);
        }
    }

    /** Deletes the file unless it was renamed, and then releases the lock. */
    @Override
    public void close() throws IOException {
        try (channel) {
            if (!renamed) {
                Files.deleteIfExists(path);
            }
        } finally {
            OPEN.remove(path);
        }
    }
}
