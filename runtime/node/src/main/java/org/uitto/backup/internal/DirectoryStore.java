package org.uitto.backup.internal;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.folder.internal.PrivateFolders;

/**
 * Objects as the files of a directory, which only their owner can read.
 *
 * @param reserveBytes the space to keep free, because a node may have its data on the same disk
 */
record DirectoryStore(Path folder, long reserveBytes) implements ObjectStore {
    private static final String INCOMPLETE = ".uitto-upload";
    private static final int PART_BYTES = 8 << 20;

    @Override
    public SortedMap<String, Long> list(String after) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        for (Path file : files()) {
            String name = String.valueOf(file.getFileName());
            try {
                if (name.compareTo(after) > 0) {
                    sizes.put(name, Files.size(file));
                }
            } catch (NoSuchFileException _) {
                // It was deleted meanwhile.
            }
        }
        return sizes;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    @Override
    public void create(String name, Path content) throws IOException {
        create(name, content, () -> {});
    }

    @Override
    public void create(String name, Path content, Runnable onProgress) throws IOException {
        PrivateFolders.create(folder);
        BackupSettings.requireFree(folder, reserveBytes + Files.size(content));
        Path temporary = Files.createTempFile(folder, name, INCOMPLETE);
        try {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
                    FileChannel source = FileChannel.open(content)) {
                for (long offset = 0; offset < source.size(); ) {
                    offset += source.transferTo(offset, PART_BYTES, channel);
                    channel.force(true);
                    onProgress.run();
                }
            }
            publish(temporary, folder.resolve(name));
        } catch (FileAlreadyExistsException _) {
            // The existing object stays.
        } finally {
            Files.deleteIfExists(temporary);
        }
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Only a hard link fails atomically if the target exists, but some network file systems have none. */
    private static void publish(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException _) {
            Files.move(file, target);
        }
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        try (FileChannel channel = FileChannel.open(folder.resolve(name))) {
            return Channels.newInputStream(channel.position(offset)).readNBytes(length);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }

    @Override
    public void deleteIncomplete(Instant time) throws IOException {
        for (Path file : files()) {
            if (file.toString().endsWith(INCOMPLETE)
                    && Files.getLastModifiedTime(file).toInstant().isBefore(time)) {
                Files.deleteIfExists(file);
            }
        }
    }
}
