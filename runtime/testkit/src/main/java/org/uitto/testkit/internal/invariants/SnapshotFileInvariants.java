package org.uitto.testkit.internal.invariants;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.util.ByteString;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.role.internal.RoleObserver;
import org.uitto.store.internal.snapshot.FileChecksum;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.store.internal.snapshot.SnapshotManifest;
import org.uitto.testkit.internal.support.SimulatedStoreFiles;
import org.uitto.testkit.internal.world.World;

/** Checks that a log adopts a snapshot only when its files are durable, and that they exist until the next snapshot is. Observes one start of a replica. */
public final class SnapshotFileInvariants implements RoleObserver {
    private final World world;
    private final NodeId node;
    private final GroupId group;
    private final BooleanSupplier isAlive;

    /** The folders that a restart might need, by the number of the write that adopted the snapshot; empty for one without files. */
    private final NavigableMap<Long, Optional<String>> needed = new TreeMap<>();

    private long writeNumber;

    public SnapshotFileInvariants(World world, NodeId node, GroupId group, BooleanSupplier isAlive) {
        this.isAlive = isAlive;
        this.world = world;
        this.node = node;
        this.group = group;
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        needed.put(
                0L,
                log.snapshot().flatMap(this::manifestOf).filter(this::isDurable).map(this::pathOf));
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        writeNumber += transition.writes().isEmpty() ? 0 : 1;
        for (LogMutation write : transition.writes()) {
            if (write instanceof LogMutation.SnapshotInstalled || write instanceof LogMutation.PrefixCompacted) {
                Optional<SnapshotManifest> manifest = log.snapshot().flatMap(this::manifestOf);
                if (manifest.isPresent() && !isDurable(manifest.get())) {
                    fail("adopts a snapshot whose files are not durable: " + manifest.get());
                }
                needed.put(writeNumber, manifest.map(this::pathOf));
            }
        }
    }

    @Override
    public void onDurable(Persisted persisted) {
        for (Optional<String> folder : needed.values()) {
            folder.filter(path -> files().list(path).isEmpty())
                    .ifPresent(path -> fail("has deleted " + path + ", which its log needs"));
        }
        needed.headMap(Objects.requireNonNull(needed.floorKey(persisted.writeNumber())))
                .clear();
    }

    private Optional<SnapshotManifest> manifestOf(StoredSnapshot snapshot) {
        ManifestPrefix prefix = new ManifestPrefix();
        world.disks()
                .of(node)
                .snapshots()
                .getOrDefault(
                        "uitto/" + group + "/snapshot-" + snapshot.slot() + "/" + node, Collections.emptyNavigableMap())
                .values()
                .forEach(part -> prefix.add(ByteString.fromArrayUnsafe((byte[]) part.snapshot())));
        return prefix.manifest().map(SnapshotManifest::ofBytes);
    }

    private boolean isDurable(SnapshotManifest manifest) {
        return files().isSynced(pathOf(manifest))
                && manifest.files().stream()
                        .allMatch(file -> FileChecksum.read(files(), pathOf(manifest), file)
                                .matches());
    }

    private String pathOf(SnapshotManifest manifest) {
        return SnapshotFolders.rootOf(node, group) + "/" + manifest.folder();
    }

    private SimulatedStoreFiles files() {
        return world.disks().of(node).storeFiles();
    }

    private void fail(String violation) {
        if (isAlive.getAsBoolean()) {
            world.fail(new AssertionError(group + ": " + node + " " + violation));
        }
    }
}
