package org.uitto.journal.segment;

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
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.FolderInUseException;
import org.uitto.folder.FolderLock;

/** A {@link Directory} on a local POSIX file system. */
@InternalApi
public final class FileDirectory implements Directory {
    static final String LOCK_FILE = FolderLock.FILE;
    /** New files are synced incrementally, so that the log's own fsync never queues behind a whole segment of zeros. */
    private static final int FORCE_EVERY_BYTES = 1 << 20;

    private final Path folder;
    private final String setting;
    private @Nullable FolderLock lock;

    /** Creates the folder and its parents if they are missing. */
    public FileDirectory(Path folder) throws IOException {
        this(folder, "uitto.journal.directory");
    }

    /**
     * Creates the folder and its parents if they are missing.
     *
     * @param setting the setting that names the folder, for messages
     */
    public FileDirectory(Path folder, String setting) throws IOException {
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
            throw new JournalRefusedException(e.sentence("journal", folder, setting));
        }
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public DataFile create(String name, long sizeBytes, BooleanSupplier hurry) throws IOException {
        FileChannel channel = FileChannel.open(
                folder.resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        ChannelFile file = new ChannelFile(name, channel);
        try {
            fill(file, sizeBytes, hurry);
            return file;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static void fill(ChannelFile file, long sizeBytes, BooleanSupplier hurry) throws IOException {
        long unforcedBytes = 0;
        long offset = 0;
        while (offset < sizeBytes && !hurry.getAsBoolean()) {
            ByteBuffer zeros = ZeroFiller.chunk(sizeBytes - offset);
            file.write(zeros, offset);
            offset += zeros.limit();
            unforcedBytes += zeros.limit();
            if (unforcedBytes >= FORCE_EVERY_BYTES) {
                file.channel.force(true);
                unforcedBytes = 0;
            }
        }
        if (offset < sizeBytes) {
            file.write(ZeroFiller.chunk(1), sizeBytes - 1);
        }
        file.channel.force(true);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new ChannelFile(
                name, FileChannel.open(folder.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE));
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

    record ChannelFile(String name, FileChannel channel) implements DataFile {
        /** The JDK copies a heap buffer to a direct buffer of the same size, which each thread caches. */
        private static final int CHUNK_BYTES = 128 << 10;

        @Override
        public long sizeBytes() throws IOException {
            return channel.size();
        }

        @Override
        public void read(ByteBuffer target, long offset) throws IOException {
            long position = offset;
            while (target.hasRemaining()) {
                ByteBuffer chunk = chunk(target);
                int count = channel.read(chunk, position);
                if (count < 0) {
                    throw new EOFException(name + " ends at " + position + ", " + target.remaining()
                            + " bytes before the end of a read from offset " + offset);
                }
                target.position(chunk.position());
                position += count;
            }
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            long position = offset;
            while (source.hasRemaining()) {
                ByteBuffer chunk = chunk(source);
                position += channel.write(chunk, position);
                source.position(chunk.position());
            }
        }

        private static ByteBuffer chunk(ByteBuffer whole) {
            boolean isWhole = whole.isDirect() || whole.remaining() <= CHUNK_BYTES;
            return isWhole ? whole : whole.duplicate().limit(whole.position() + CHUNK_BYTES);
        }

        @Override
        public void force() throws IOException {
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
