package org.uitto.store.internal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.uitto.folder.internal.PrivateFolders;

/** Checkpoint folders on a local file system that has hard links. Needs no native library, so that offline tools can use it. */
public final class LocalStoreFiles implements StoreFiles {
    private interface Operation<T> {
        T apply(Path path) throws IOException;
    }

    private final Path root;

    public LocalStoreFiles(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    /** Returns the location of a file or folder. Names may come from a peer or a backup, and must not lead elsewhere. */
    public Path resolve(String path) {
        Path resolved = root.resolve(path);
        if (!resolved.startsWith(root) || !resolved.equals(resolved.normalize())) {
            throw new StoreException(StoreException.Kind.CORRUPT, "Invalid file name " + path + " for " + root, null);
        }
        return resolved;
    }

    @Override
    public List<String> list(String folder) {
        return run("list", folder, LocalStoreFiles::names);
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    @Override
    public long size(String folder, String name) {
        return run("read", folder + "/" + name, file -> Files.notExists(file) ? -1 : Files.size(file));
    }

    @Override
    public byte[] read(String folder, String name, long offset, int length) {
        return run("read", folder + "/" + name, file -> {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            try (FileChannel channel = FileChannel.open(file)) {
                while (bytes.hasRemaining()) {
                    if (channel.read(bytes, offset + bytes.position()) < 0) {
                        throw new EOFException("the file is shorter than " + (offset + length) + " bytes");
                    }
                }
            }
            return bytes.array();
        });
    }

    @Override
    public void append(String folder, String name, byte[] bytes) {
        run("create", folder, PrivateFolders::create);
        run(
                "write",
                folder + "/" + name,
                file -> Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    }

    @Override
    public void link(String fromFolder, String name, String toFolder, String toName) {
        run("create", toFolder, PrivateFolders::create);
        run("link", fromFolder + "/" + name, file -> Files.createLink(resolve(toFolder + "/" + toName), file));
    }

    @Override
    public void sync(String folder) {
        if (Files.notExists(resolve(folder))) {
            return;
        }
        list(folder).forEach(name -> run("fsync", folder + "/" + name, LocalStoreFiles::force));
        syncEntries(folder);
    }

    @Override
    public void syncEntries(String folder) {
        run("fsync", folder, path -> {
            Path next = path;
            while (next != null && force(next).startsWith(root)) {
                next = next.getParent();
            }
            return path;
        });
    }

    private static Path force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
        return path;
    }

    @Override
    public void delete(String path) {
        run("delete", path, LocalStoreFiles::deleteTree);
    }

    @Override
    public long usableBytes() {
        return root.toFile().getTotalSpace() == 0
                ? Long.MAX_VALUE
                : root.toFile().getUsableSpace();
    }

    private static boolean deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (String name : names(path)) {
                deleteTree(path.resolve(name));
            }
        }
        return Files.deleteIfExists(path);
    }

    private <T> T run(String verb, String name, Operation<T> operation) {
        Path path = resolve(name);
        try {
            return operation.apply(path);
        } catch (IOException e) {
            boolean isLost = e instanceof NoSuchFileException || e instanceof EOFException;
            throw new StoreException(
                    isLost ? StoreException.Kind.CORRUPT : StoreException.Kind.IO,
                    "Cannot " + verb + " " + path + ": " + e,
                    e);
        }
    }
}
