package org.uitto.backup;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.LogRewriter;
import org.uitto.log.store.DataAtRest;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.platform.Platform;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Writes a group's backup as the data of one node, which bootstraps a new group with a new identity and new members.
 * Blocks its thread.
 */
final class RestoreWriter {
    /** The number of entry bytes per journal event. */
    private static final int EVENT_BYTES = 4 << 20;

    /** The number of skipped indexes per journal event; these take less than {@link #EVENT_BYTES}. */
    private static final int MAX_SKIPPED_PER_EVENT = 500_000;

    private final Platform platform;
    private final DataAtRest data;
    private final NodeId self;
    private final int partBytes;
    private Configuration members;
    private final Set<StorageId> formerStorages = new HashSet<>();
    private final ManifestPrefix prefix = new ManifestPrefix();
    private List<EntryBatch> buffered = new ArrayList<>();
    private long bufferedBytes;
    private LogPosition last = LogPosition.ZERO;
    private DataAtRest.@Nullable StateSaving state;

    RestoreWriter(DataAtRest data, NodeId self, SortedMap<NodeId, Member> members, int partBytes, Platform platform) {
        this.platform = platform;
        this.data = data;
        this.self = self;
        this.partBytes = partBytes;
        this.members = LogRewriter.initialConfiguration(
                self, data.recovered().storage().own(), members);
    }

    /**
     * Records a configuration of the original group. Its storages are no longer trusted, and its format version carries
     * over, because the backup is written in it.
     */
    void addFormerConfiguration(Configuration configuration) {
        members = members.speaking(Math.max(members.version(), configuration.version()));
        configuration.members().values().forEach(member -> member.storage().ifPresent(formerStorages::add));
    }

    void entries(List<EntryBatch> batches) {
        for (EntryBatch batch : batches) {
            buffered.add(LogRewriter.cleaned(batch));
            bufferedBytes += batch.lengthBytes();
            if (bufferedBytes >= EVENT_BYTES) {
                flush();
            }
        }
    }

    private void flush() {
        if (!buffered.isEmpty()) {
            EntriesAppended appended = new EntriesAppended(last, buffered);
            data.write(List.of(appended));
            last = appended.last();
            buffered = new ArrayList<>();
            bufferedBytes = 0;
        }
    }

    /** Starts a snapshot. */
    void snapshot(SnapshotInfo info) {
        last = info.position();
        state = data.save(info.position(), members, partBytes);
    }

    void chunk(byte[] bytes) {
        prefix.add(ByteString.fromArrayUnsafe(bytes));
        Objects.requireNonNull(state, "The backup has a snapshot chunk before the start of a snapshot")
                .add(bytes);
    }

    /** Returns the files that the snapshot owns, which the caller must restore. */
    Optional<SnapshotManifest> manifest() {
        return prefix.manifest().map(SnapshotManifest::ofBytes);
    }

    /** Stores the snapshot, if there is one. */
    void endOfSnapshot() {
        if (state != null) {
            StoredSnapshot snapshot = state.finish();
            data.write(List.of(new PrefixCompacted(snapshot, snapshot.position())));
            state = null;
        }
    }

    /**
     * Completes the restore by giving the group its new identity and configuration.
     *
     * @param skipped the number of indexes to skip, so that no index of the original group is reused; empty for the
     *     default
     */
    void finish(OptionalInt skipped) {
        flush();
        long nowMillis = platform.currentTimeMillis();
        long term = LogRewriter.termAfter(last.term(), nowMillis);
        GroupIdentity identity = GroupIdentity.fromRandom(platform.randomLong());
        int skippedCount = Math.max(1, skipped.orElse(LogRewriter.indexesToSkip(last)));
        EntriesAppended start = LogRewriter.historyStart(last, term, identity, skippedCount, nowMillis);
        data.write(List.of(start));
        last = start.last();
        for (int left = skippedCount - 1; left > 0; left -= MAX_SKIPPED_PER_EVENT) {
            EntriesAppended skipping = LogRewriter.noOps(last, term, Math.min(left, MAX_SKIPPED_PER_EVENT));
            data.write(List.of(skipping));
            last = skipping.last();
        }
        data.write(List.of(
                LogRewriter.configurationEntry(last, term, members),
                new TermAndVoteSaved(new TermAndVote(term, Optional.of(self))),
                new StorageSaved(
                        StorageRecord.initial(data.recovered().storage().own())
                                .withAdmission(StorageRecord.Admission.BY_THE_LOG)
                                .withGroup(identity)
                                .withLost(formerStorages))));
        data.close();
    }
}
