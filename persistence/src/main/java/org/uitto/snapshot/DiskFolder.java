package org.uitto.snapshot;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.FolderInUseException;
import org.uitto.folder.FolderLock;

/** A {@link Folder} on a local POSIX file system. */
final class DiskFolder implements Folder {
    private final Path folder;
    private final String setting;
    private @Nullable FolderLock lock;

    DiskFolder(Path folder) throws IOException {
        this(folder, "uitto.snapshot-store.directory");
    }

    /**
     * Creates the folder and its parents if they are missing.
     *
     * @param setting the setting that names the folder, for messages
     */
    DiskFolder(Path folder, String setting) throws IOException {
        this.folder = folder.toAbsolutePath().normalize();
        this.setting = setting;
        createDurably(this.folder);
    }

    private static void createDurably(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (Files.isDirectory(folder) || parent == null) {
            return;
        }
        createDurably(parent);
        Files.createDirectories(folder);
        forceFolder(parent);
    }

    private static void forceFolder(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public String path() {
        return folder.toString();
    }

    @Override
    public synchronized void lock() throws IOException {
        try {
            lock = FolderLock.take(folder, setting);
        } catch (FolderInUseException e) {
            throw new SnapshotRefusedException(e.sentence("snapshot store", folder, setting));
        }
    }

    @Override
    public synchronized void checkHeld() throws IOException {
        if (lock == null || !lock.isHeld()) {
            throw new IOException("another process has taken the folder over: stop one of the two");
        }
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public NewFile create(String name) throws IOException {
        FileChannel channel = FileChannel.open(
                folder.resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        return new WrittenChannel(channel);
    }

    @Override
    public StoredFile open(String name) throws IOException {
        return new ReadChannel(name, FileChannel.open(folder.resolve(name), StandardOpenOption.READ));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }

    @Override
    public void force() throws IOException {
        forceFolder(folder);
    }

    @Override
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

    private record WrittenChannel(FileChannel channel) implements NewFile {
        @Override
        public void write(ByteBuffer source) throws IOException {
            while (source.hasRemaining()) {
                channel.write(source);
            }
        }

        @Override
        public void force() throws IOException {
            channel.force(true);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private record ReadChannel(String name, FileChannel channel) implements StoredFile {
        @Override
        public long sizeBytes() throws IOException {
            return channel.size();
        }

        @Override
        public void read(ByteBuffer target) throws IOException {
            while (target.hasRemaining()) {
                if (channel.read(target) < 0) {
                    throw new EOFException(name + " ends " + target.remaining() + " bytes before the end of a read");
                }
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
