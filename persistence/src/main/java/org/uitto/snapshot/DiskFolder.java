package org.uitto.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.uitto.folder.LocalFolder;

/** A {@link Folder} on a local POSIX file system. */
final class DiskFolder extends LocalFolder implements Folder {

    DiskFolder(Path folder) throws IOException {
        this(folder, "uitto.snapshot-store.directory");
    }

    /**
     * Creates the folder and its parents if they are missing.
     *
     * @param setting the setting that names the folder, for messages
     */
    DiskFolder(Path folder, String setting) throws IOException {
        super(folder, setting);
    }

    @Override
    public void lock() throws IOException {
        lockAs("snapshot store", SnapshotRefusedException::new);
    }

    @Override
    public void checkHeld() throws IOException {
        if (!isLockHeld()) {
            throw new IOException("another process has taken the folder over: stop one of the two");
        }
    }

    @Override
    public NewFile create(String name) throws IOException {
        FileChannel channel = FileChannel.open(
                resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        return new WrittenChannel(channel);
    }

    @Override
    public StoredFile open(String name) throws IOException {
        return new ReadChannel(name, FileChannel.open(resolve(name), StandardOpenOption.READ));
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
