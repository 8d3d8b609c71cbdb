package org.uitto.backup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.SegmentJournal;
import org.uitto.snapshot.FileSnapshotStore;

/**
 * The folders of a node's embedded journal and snapshot store, which get their names once all is in them: so a node never starts with half of
 * what it was to get. Other stores have no folders that could be renamed.
 */
final class NodeFolders {
    private static final String UNFINISHED = ".restoring";

    /** The final folders, by the settings that name them; snapshots first, for without a log they are of no effect. */
    private final Map<String, Path> folders = new LinkedHashMap<>();

    private final List<Path> renamed = new ArrayList<>();

    NodeFolders(Config node) {
        add(node, "uitto.log.snapshot-store", FileSnapshotStore.class);
        add(node, "uitto.log.journal", SegmentJournal.class);
    }

    private void add(Config node, String setting, Class<?> embedded) {
        String plugin = node.getString(setting);
        if (!plugin.isEmpty()
                && node.hasPath(plugin + ".class")
                && node.getString(plugin + ".class").equals(embedded.getName())) {
            String name = plugin + ".directory";
            folders.put(name, Path.of(node.getString(name)).toAbsolutePath().normalize());
        }
    }

    /** Where the data come to be. */
    List<Path> paths() {
        return List.copyOf(folders.values());
    }

    /** What can't be renamed to would fail at the very end. */
    private static void requireRenamable(String setting, Path folder) throws IOException {
        Path above = folder.getParent();
        if (Files.isSymbolicLink(folder)
                || above == null
                || (Files.exists(folder) && !Files.getFileStore(folder).equals(Files.getFileStore(above)))) {
            throw new UnusableBackupException(
                    folder + " (" + setting
                            + ") is a link or a disk of its own, and can't be replaced by a folder with the backup. Name a folder in it instead.");
        }
    }

    /** Refuses to write over anything, and makes room. */
    void prepare() throws IOException {
        deleteHalf();
        for (Map.Entry<String, Path> folder : folders.entrySet()) {
            requireRenamable(folder.getKey(), folder.getValue());
            if (Files.exists(folder.getValue()) && !isEmpty(folder.getValue())) {
                throw new UnusableBackupException(
                        "There are data in " + folder.getValue() + " (" + folder.getKey()
                                + "), and a backup is restored to a new node only. If they are not needed, move that folder away.");
            }
            requireRemovable(folder.getKey(), folder.getValue());
        }
        for (Path folder : folders.values()) {
            delete(unfinished(folder));
            Files.createDirectories(unfinished(folder));
        }
    }

    /** A bind mount of the same disk looks like any other folder. Only an attempt to remove the empty folder shows the difference. */
    private static void requireRemovable(String setting, Path empty) throws IOException {
        boolean existed;
        try {
            existed = Files.deleteIfExists(empty);
        } catch (FileSystemException e) {
            throw new UnusableBackupException(
                    empty + " (" + setting + ") can't be replaced by a folder with the backup: it is a mount point, or"
                            + " its parent is not writable. Name a folder in it instead.",
                    e);
        }
        if (existed) {
            Files.createDirectory(empty);
        }
    }

    private static boolean isEmpty(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.findAny().isEmpty();
        }
    }

    private static Path unfinished(Path folder) {
        return folder.resolveSibling(folder.getFileName() + UNFINISHED);
    }

    /** The settings that name the folders as they are called until all is there. */
    Config settings() {
        Config settings = ConfigFactory.empty();
        for (Map.Entry<String, Path> folder : folders.entrySet()) {
            settings = settings.withValue(
                    folder.getKey(),
                    ConfigValueFactory.fromAnyRef(unfinished(folder.getValue()).toString()));
        }
        return settings;
    }

    /** All is there. */
    void finish() throws IOException {
        List<Path> all = paths();
        if (all.isEmpty()) {
            return;
        }
        Path mark = mark();
        Files.write(mark, new byte[0]);
        forceAbove(mark);
        for (Path folder : all) {
            Files.deleteIfExists(folder);
            Files.move(unfinished(folder), folder, StandardCopyOption.ATOMIC_MOVE);
            renamed.add(folder);
            forceAbove(folder);
        }
        renamed.clear(); // It is the node's from now on.
        Files.delete(mark);
    }

    /** Is there while the folders get their names, beside the last of them. */
    private Path mark() {
        Path last = paths().get(folders.size() - 1);
        return last.resolveSibling(last.getFileName() + ".renaming");
    }

    /** A restore that was ended while the folders got their names has left some, and not the last. */
    private void deleteHalf() throws IOException {
        List<Path> all = paths();
        if (!all.isEmpty() && Files.exists(mark())) {
            if (!Files.exists(all.get(all.size() - 1))) {
                for (Path folder : all) {
                    delete(folder);
                }
            }
            Files.delete(mark());
        }
    }

    /** Folders above may be as new. */
    private static void forceAbove(Path path) throws IOException {
        for (Path above = path.getParent(); above != null && Files.isWritable(above); above = above.getParent()) {
            try (FileChannel channel = FileChannel.open(above, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /** Something went wrong: nothing is left of what was written. */
    void giveUp() throws IOException {
        for (Path folder : renamed) {
            delete(folder);
        }
        for (Path folder : folders.values()) {
            delete(unfinished(folder));
        }
        if (!folders.isEmpty()) {
            Files.deleteIfExists(mark());
        }
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
