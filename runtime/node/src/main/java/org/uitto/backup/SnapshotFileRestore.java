package org.uitto.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.StoreSettings;
import org.uitto.store.internal.snapshot.FileChecksum;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Writes the files of the restored snapshots. They have no effect without a log, so they are written
 * to their final place. Blocks its thread.
 */
final class SnapshotFileRestore {
    private final StoreFiles store;

    /** The folder of each file that has yet to be written. */
    private final Map<GroupFile, String> missing = new LinkedHashMap<>();

    SnapshotFileRestore(StoreFiles store) {
        this.store = store;
    }

    void restore(ChainIndex backup, NodeId self, Map<GroupId, SnapshotManifest> manifests) throws IOException {
        List<String> folders = new ArrayList<>();
        for (Map.Entry<GroupId, SnapshotManifest> owner : manifests.entrySet()) {
            folders.add(prepare(self, owner.getKey(), owner.getValue()));
        }
        List<String> created =
                folders.stream().filter(folder -> store.list(folder).isEmpty()).toList();
        try {
            for (Map.Entry<GroupFile, String> file : missing.entrySet()) {
                write(backup, file.getKey(), file.getValue());
            }
            folders.forEach(store::sync);
        } catch (IOException | RuntimeException e) {
            created.forEach(store::delete);
            throw e;
        }
    }

    /** Returns the folder for a group's files. It may exist, if a restore was interrupted. */
    private String prepare(NodeId self, GroupId group, SnapshotManifest manifest) throws UnusableBackupException {
        String root = SnapshotFolders.rootOf(self, group);
        if (!store.list(root).stream().allMatch(manifest.folder()::equals)) {
            throw new UnusableBackupException(
                    "The disk store (" + StoreSettings.DIRECTORY
                            + ", by default beside the journal) already has data of " + group
                            + ", and a backup can only be restored to a new node. If its data is not needed, stop the node, and move that folder and its data directory away.");
        }
        String folder = root + "/" + manifest.folder();
        manifest.files().stream()
                .filter(file -> file.sizeBytes() == 0
                        || !FileChecksum.read(store, folder, file).matches())
                .forEach(file -> missing.put(new GroupFile(group, file), folder));
        return folder;
    }

    private void write(ChainIndex backup, GroupFile file, String folder) throws IOException {
        String name = file.file().name();
        store.delete(folder + "/" + name);
        store.append(folder, name, new byte[0]);
        for (ChainIndex.StoredRecord chunk : backup.chunksOf(file)) {
            store.append(folder, name, chunk.body());
        }
    }
}
