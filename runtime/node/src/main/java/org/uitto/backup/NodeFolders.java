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
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.journal.SegmentJournal;
import org.uitto.snapshot.FileSnapshotStore;

/**
 * The folders of a node's embedded journal and snapshot store during a restore. They get their final names only when
 * complete, so a node never starts with a partial restore. Other stores have no folders to rename.
 */
final class NodeFolders {
    private static final String TEMPORARY_SUFFIX = ".restoring";

    /** The final folders, keyed by setting. Snapshots come first, because they have no effect without a log. */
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

    /** Returns the final paths of the folders. */
    List<Path> paths() {
        return List.copyOf(folders.values());
    }

    /** Fails early if the final rename would fail. */
    private static void requireRenamable(String setting, Path folder) throws IOException {
        Path parent = folder.getParent();
        if (Files.isSymbolicLink(folder)
                || parent == null
                || (Files.exists(folder) && !Files.getFileStore(folder).equals(Files.getFileStore(parent)))) {
            throw new UnusableBackupException(
                    folder + " (" + setting
                            + ") is a symbolic link or a mount point, and cannot be replaced by the restored folder. Configure a folder inside it instead.");
        }
    }

    /** Checks that nothing would be overwritten, and creates the temporary folders. */
    void prepare() throws IOException {
        deleteInterruptedRestore();
        for (Map.Entry<String, Path> folder : folders.entrySet()) {
            requireRenamable(folder.getKey(), folder.getValue());
            if (Files.exists(folder.getValue()) && !isEmpty(folder.getValue())) {
                throw new UnusableBackupException(
                        "Folder " + folder.getValue() + " (" + folder.getKey()
                                + ") is not empty, and a backup can only be restored to a new node. If its data is not needed, stop the node, and move its whole data directory away.");
            }
            requireRemovable(folder.getKey(), folder.getValue());
        }
        for (Path folder : folders.values()) {
            delete(temporary(folder));
            PrivateFolders.create(temporary(folder));
        }
    }

    /** A bind mount of the same disk looks like any other folder. Only an attempt to remove the empty folder shows the difference. */
    private static void requireRemovable(String setting, Path empty) throws IOException {
        boolean existed;
        try {
            existed = Files.deleteIfExists(empty);
        } catch (FileSystemException e) {
            throw new UnusableBackupException(
                    empty + " (" + setting
                            + ") cannot be replaced by the restored folder: it is a mount point, or its parent is not writable. Configure a folder inside it instead.",
                    e);
        }
        if (existed) {
            PrivateFolders.create(empty);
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

    private static Path temporary(Path folder) {
        return folder.resolveSibling(folder.getFileName() + TEMPORARY_SUFFIX);
    }

    /** Returns settings that point to the temporary folders. */
    Config settings() {
        Config settings = ConfigFactory.empty();
        for (Map.Entry<String, Path> folder : folders.entrySet()) {
            settings = settings.withValue(
                    folder.getKey(),
                    ConfigValueFactory.fromAnyRef(temporary(folder.getValue()).toString()));
        }
        return settings;
    }

    /** Gives the folders their final names. */
    void finish() throws IOException {
        List<Path> all = paths();
        if (all.isEmpty()) {
            return;
        }
        Path markerFile = markerFile();
        Files.write(markerFile, new byte[0]);
        syncAncestors(markerFile);
        for (Path folder : all) {
            Files.deleteIfExists(folder);
            Files.move(temporary(folder), folder, StandardCopyOption.ATOMIC_MOVE);
            renamed.add(folder);
            syncAncestors(folder);
        }
        renamed.clear(); // The folders now belong to the node, and must survive an abort.
        Files.delete(markerFile);
    }

    /** Returns the marker file that exists next to the last folder while the folders are being renamed. */
    private Path markerFile() {
        Path last = paths().get(folders.size() - 1);
        return last.resolveSibling(last.getFileName() + ".renaming");
    }

    /** Cleans up after a restore that was interrupted before it renamed the last folder. */
    private void deleteInterruptedRestore() throws IOException {
        List<Path> all = paths();
        if (!all.isEmpty() && Files.exists(markerFile())) {
            Path last = all.getLast();
            if (!Files.exists(last) || isEmpty(last)) {
                for (Path folder : all) {
                    delete(folder);
                }
            }
            Files.delete(markerFile());
        }
    }

    /** Fsyncs all writable ancestors, which may have been created by the restore too. */
    private static void syncAncestors(Path path) throws IOException {
        for (Path parent = path.getParent(); parent != null && Files.isWritable(parent); parent = parent.getParent()) {
            try (FileChannel channel = FileChannel.open(parent, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /** Deletes everything that the restore has written. */
    void abort() throws IOException {
        for (Path folder : renamed) {
            delete(folder);
        }
        for (Path folder : folders.values()) {
            delete(temporary(folder));
        }
        if (!folders.isEmpty()) {
            Files.deleteIfExists(markerFile());
        }
    }

    static void delete(Path folder) throws IOException {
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
