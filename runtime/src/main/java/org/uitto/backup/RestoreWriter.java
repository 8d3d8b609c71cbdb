package org.uitto.backup;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.internal.LogRewriter;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.StorageRecord;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.internal.TermAndVote;
import org.uitto.log.store.DataAtRest;
import org.uitto.platform.Platform;

/**
 * Writes what a backup has of a group as the data of a node, with which another group begins: of another identity, and with other members.
 * Blocks its thread.
 */
final class RestoreWriter {
    /** So many bytes of entries are one event of the journal. */
    private static final int EVENT_BYTES = 4 << 20;

    /** Less than that. */
    private static final int SKIPPED_IN_EVENT = 500_000;

    private final Platform platform;
    private final DataAtRest data;
    private final NodeId self;
    private final int partBytes;
    private Configuration members;
    private final Set<StorageId> former = new HashSet<>();
    private List<EntryBatch> gathered = new ArrayList<>();
    private long gatheredBytes;
    private LogPosition reached = LogPosition.ZERO;
    private DataAtRest.@Nullable StateSaving state;

    RestoreWriter(DataAtRest data, NodeId self, SortedMap<NodeId, Member> members, int partBytes, Platform platform) {
        this.platform = platform;
        this.data = data;
        this.self = self;
        this.partBytes = partBytes;
        this.members =
                LogRewriter.beginningWith(self, data.recovered().storage().own(), members);
    }

    /**
     * Who was in the former group. Nothing that comes from where they have their data is to be believed; and what they had agreed to write is
     * in the backup.
     */
    void former(Configuration configuration) {
        members = members.speaking(Math.max(members.version(), configuration.version()));
        configuration.members().values().forEach(member -> member.storage().ifPresent(former::add));
    }

    void entries(List<EntryBatch> batches) {
        for (EntryBatch batch : batches) {
            gathered.add(LogRewriter.cleaned(batch));
            gatheredBytes += batch.lengthBytes();
            if (gatheredBytes >= EVENT_BYTES) {
                writeGathered();
            }
        }
    }

    private void writeGathered() {
        if (!gathered.isEmpty()) {
            EntriesAppended appended = new EntriesAppended(reached, gathered);
            data.write(List.of(appended));
            reached = appended.last();
            gathered = new ArrayList<>();
            gatheredBytes = 0;
        }
    }

    /** The state's bytes come behind the entries that follow it. */
    void snapshot(SnapshotInfo info) {
        reached = info.position();
        state = data.save(info.position(), members, partBytes);
    }

    void piece(byte[] bytes) {
        writeGathered();
        Objects.requireNonNull(state, "a piece of no snapshot").add(bytes);
    }

    /** All that one file has of the group was shown. */
    void endOfFile() {
        writeGathered();
        if (state != null) {
            StoredSnapshot snapshot = state.finish();
            data.write(List.of(new PrefixCompacted(snapshot, snapshot.position())));
            state = null;
        }
    }

    /**
     * All is there: from now on the data are those of a group of their own.
     *
     * @param skipped how many indexes are left out, that nobody gets one who had it in the former group; empty for what is usual
     */
    void finish(OptionalInt skipped) {
        long nowMillis = platform.currentTimeMillis();
        long term = LogRewriter.termBehind(reached.term(), nowMillis);
        GroupIdentity identity = GroupIdentity.drawn(platform.randomLong());
        int skippedCount = Math.max(1, skipped.orElse(LogRewriter.indexesToSkip(reached)));
        EntriesAppended start = LogRewriter.starting(reached, term, identity, skippedCount, nowMillis);
        data.write(List.of(start));
        reached = start.last();
        for (int left = skippedCount - 1; left > 0; left -= SKIPPED_IN_EVENT) {
            EntriesAppended skipping = LogRewriter.skipping(reached, term, Math.min(left, SKIPPED_IN_EVENT));
            data.write(List.of(skipping));
            reached = skipping.last();
        }
        data.write(List.of(
                LogRewriter.deciding(reached, term, members),
                new TermAndVoteSaved(new TermAndVote(term, Optional.of(self))),
                new StorageSaved(StorageRecord.begun(data.recovered().storage().own())
                        .as(StorageRecord.Admission.BY_THE_LOG)
                        .of(identity)
                        .givingUp(former))));
        data.close();
    }
}
