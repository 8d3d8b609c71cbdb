package org.uitto.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.log.GroupId;
import org.uitto.log.SnapshotInfo;
import org.uitto.platform.Platform;
import org.uitto.store.internal.snapshot.FileChecksum;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Copies the files that the snapshots in a backup own. They come after all groups, so that the logs are copied within a short time: a node
 * keeps files for as long as they are requested, but compacts its log. Blocks its thread.
 */
final class SnapshotFileCopier {
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(3);
    private static final int MAX_REQUESTS_IN_FLIGHT = 4;
    private static final int MAX_REQUEST_ATTEMPTS = 3;

    /** A snapshot whose own bytes are in the backup, and the address of its node. */
    record Owner(GroupId group, String contact, SnapshotInfo snapshot, SnapshotManifest manifest) {}

    private final Platform platform;
    private final BackupCluster cluster;
    private final Duration timeout;
    private final ChainFiles base;

    SnapshotFileCopier(Platform platform, BackupCluster cluster, Duration timeout, ChainFiles base) {
        this.platform = platform;
        this.cluster = cluster;
        this.timeout = timeout;
        this.base = base;
    }

    /** Keeps the nodes from deleting the files that {@code writer} needs, until the result is canceled. */
    Cancellable renewLeases(ActorSystem<?> system, BackupWriter writer) {
        return system.scheduler()
                .scheduleWithFixedDelay(
                        RENEWAL_INTERVAL,
                        RENEWAL_INTERVAL,
                        () -> writer.fileOwners().forEach(owner -> request(owner, Long.MAX_VALUE, 1)),
                        system.executionContext());
    }

    /** Writes the files that the base backups lack, and returns the names of the groups that reuse some of theirs. */
    Set<String> copyAll(BackupWriter writer) throws IOException {
        Set<String> reusing = new HashSet<>();
        for (Owner owner : writer.fileOwners()) {
            for (SnapshotManifest.Located located : owner.manifest().locate(owner.snapshot())) {
                GroupFile file = new GroupFile(owner.group(), located.file());
                if (base.contains(file)) {
                    reusing.add(owner.group().value());
                } else {
                    writer.record(BackupFormat.FILE, file.toBytes());
                    copy(writer, owner, located);
                }
            }
        }
        return reusing;
    }

    private void copy(BackupWriter writer, Owner owner, SnapshotManifest.Located located) throws IOException {
        FileChecksum sum = new FileChecksum(located.file());
        Map<Long, CompletionStage<KeeperMessage.Piece>> inFlight = new HashMap<>();
        int chunkBytes = 0; // The node chooses it.
        while (sum.isPartial()) {
            long offset = located.start() + sum.lengthBytes();
            for (long i = 0; i < MAX_REQUESTS_IN_FLIGHT && offset + i * chunkBytes < located.end(); i++) {
                inFlight.computeIfAbsent(offset + i * chunkBytes, next -> request(owner, next, MAX_REQUEST_ATTEMPTS));
            }
            byte[] bytes = await(owner, Objects.requireNonNull(inFlight.remove(offset)));
            if (bytes.length == 0) {
                throw failure(owner, "cannot read " + located.file().name() + " any more; see its log");
            }
            chunkBytes = bytes.length;
            sum.add(bytes);
            writer.record(BackupFormat.FILE_CHUNK, bytes);
        }
        if (!sum.matches()) {
            throw failure(owner, "sent " + located.file().name() + " with a wrong checksum");
        }
    }

    private CompletionStage<KeeperMessage.Piece> request(Owner owner, long offset, int attempts) {
        byte[] snapshot = BackupLayout.ofSnapshot(owner.snapshot());
        CompletionStage<KeeperMessage.Piece> reply = cluster.ask(
                owner.contact(),
                replyTo -> new KeeperMessage.GetPiece(owner.group(), snapshot, offset, replyTo),
                timeout);
        return attempts == 1 ? reply : reply.exceptionallyCompose(_ -> request(owner, offset, attempts - 1));
    }

    private byte[] await(Owner owner, CompletionStage<KeeperMessage.Piece> reply) throws UnusableBackupException {
        try {
            return platform.join(reply).bytes();
        } catch (CompletionException e) {
            throw failure(owner, "did not reply: " + e.getCause());
        }
    }

    private static UnusableBackupException failure(Owner owner, String problem) {
        return new UnusableBackupException("The node at " + owner.contact() + ", from which the files of "
                + owner.group() + " were being copied, " + problem + ". Try again.");
    }
}
