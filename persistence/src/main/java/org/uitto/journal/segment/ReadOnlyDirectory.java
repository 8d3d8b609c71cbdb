package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.FolderInUseException;
import org.uitto.folder.FolderLock;

/**
 * A read-only {@link Directory} on a local file system, for {@link JournalInspection}. Every modification fails. Its
 * lock is shared with other readers and excludes a running journal.
 */
@InternalApi
public final class ReadOnlyDirectory implements Directory {
    private final Path folder;
    private @Nullable FolderLock lock;

    /**
     * Opens an existing folder.
     *
     * @throws JournalRefusedException if the folder does not exist
     */
    public ReadOnlyDirectory(Path folder) {
        this.folder = folder.toAbsolutePath().normalize();
        if (!Files.isDirectory(this.folder)) {
            throw new JournalRefusedException(this.folder
                    + " is not a folder. Specify the folder that the node's `uitto.journal.directory` names.");
        }
    }

    @Override
    public String path() {
        return folder.toString();
    }

    /** Takes a shared lock. A missing lock file means that no journal has the folder open, and is not created. */
    @Override
    public synchronized void lock() throws IOException {
        try {
            lock = FolderLock.toRead(folder);
        } catch (FolderInUseException e) {
            throw new JournalRefusedException("The journal in " + folder + " is " + e.getMessage()
                    + ". Stop it first, or inspect a copy of the folder.");
        }
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new FileDirectory.ChannelFile(name, FileChannel.open(folder.resolve(name), StandardOpenOption.READ));
    }

    @Override
    public DataFile create(String name, long sizeBytes, BooleanSupplier hurry) {
        throw readOnly(name);
    }

    @Override
    public void rename(String from, String to) {
        throw readOnly(from);
    }

    @Override
    public void delete(String name) {
        throw readOnly(name);
    }

    @Override
    public void force() {
        throw readOnly("");
    }

    private UnsupportedOperationException readOnly(String name) {
        return new UnsupportedOperationException(folder + "/" + name + " is read-only");
    }

    @Override
    public long usableBytes() {
        return 0;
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
