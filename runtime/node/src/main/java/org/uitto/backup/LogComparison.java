package org.uitto.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.uitto.backup.BackupSourceSelector.Source;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.replicated.internal.events.CommandDigest;

/**
 * Checks that a replica has the log that a chain of backups has. After a rollback of all its disks, a group uses the chain's indexes and terms
 * again, so the Log Matching Property (paper §5.3) does not apply. In doubt, the logs count as different. Blocks its thread.
 *
 * <p>The source must have the chain's last command. If that is compacted, it needs the same snapshot, or its last kept
 * event within the chain's indexes must be among those of the fingerprint. Two logs count as one if these commands have
 * the same index, time and bytes, or if their checksums collide.
 */
record LogComparison(Source source, Log log, EventHistoryCopier.Replicas history) {
    /** Limits the search for a command, because a restore appends up to millions of no-op entries. */
    private static final int MAX_DISTANCE = 1024;

    /** Reads the first entries of an inclusive range from the source. */
    interface Log {
        Entries read(long firstIndex, long lastIndex) throws IOException;
    }

    /** Returns {@code known} with the source's snapshot, and its last commands up to {@code lastIndex}. */
    LogFingerprint fingerprint(LogFingerprint known, long lastIndex) throws IOException {
        LogFingerprint found = source.snapshot().map(known::withSnapshot).orElse(known);
        return found.with(lastCommand(lastIndex, 1).orElse(known.command()), lastEvents(found.snapshotIndex()));
    }

    /** Returns whether the source has the commands of a chain that ends at {@code lastIndex}. Its log must reach back to that index. */
    boolean hasSameCommands(LogFingerprint chain, long lastIndex) throws IOException {
        long index = chain.command().index();
        Optional<CommandDigest> own = lastCommand(lastIndex, index == 0 ? 1 : lastIndex - index + 1);
        if (index >= firstSearchedIndex(lastIndex)
                || own.filter(found -> found.index() > chain.snapshotIndex()).isPresent()) {
            return own.equals(Optional.of(chain.command()));
        }
        return chain.hasSnapshot(source.snapshot()) || hasSameEvents(chain, lastIndex, lastIndex);
    }

    /**
     * Returns whether the source's last kept event up to {@code lastIndex} is in the chain. The chain's later events are erased or were rolled
     * back, so none may be at or before {@code restoredIndex}, up to which a restore takes all events of the chain.
     */
    boolean hasSameEvents(LogFingerprint chain, long lastIndex, long restoredIndex) throws IOException {
        List<CommandDigest> own = lastEvents(lastIndex);
        int at = own.isEmpty() ? -1 : chain.events().indexOf(own.getLast());
        return at >= 0 && chain.events().stream().skip(at + 1L).allMatch(later -> later.index() > restoredIndex);
    }

    private long firstSearchedIndex(long lastIndex) {
        return Math.max(source.extent().base().index(), lastIndex - MAX_DISTANCE) + 1;
    }

    /** Searches backwards in ranges that double, starting with {@code firstCount} entries. */
    private Optional<CommandDigest> lastCommand(long lastIndex, long firstCount) throws IOException {
        long limit = firstSearchedIndex(lastIndex);
        Optional<CommandDigest> found = Optional.empty();
        for (long end = lastIndex, count = Math.max(1, firstCount);
                found.isEmpty() && end >= limit;
                end -= count, count *= 2) {
            for (long next = Math.max(limit, end - count + 1); next <= end; ) {
                Entries reply = log.read(next, end);
                List<EntryBatch> batches = BackupLayout.toBatches(reply.batches());
                if (reply.firstIndex() != next || batches.isEmpty()) {
                    return Optional.empty();
                }
                Optional<CommandDigest> later = CommandDigest.ofLastEntry(batches);
                found = later.isPresent() ? later : found;
                next = batches.getLast().lastIndex() + 1;
            }
        }
        return found;
    }

    /** Returns some of the last kept events up to {@code lastIndex}, in order. */
    private List<CommandDigest> lastEvents(long lastIndex) throws IOException {
        List<CommandDigest> found = new ArrayList<>();
        for (long end = lastIndex, count = LogFingerprint.EVENT_COUNT;
                found.isEmpty() && end > 0;
                end -= count, count *= 2) {
            for (long next = Math.max(1, end - count + 1); next <= end; ) {
                Optional<EventPage> page = history.read(source, next);
                if (page.isEmpty()
                        || page.get().lastIndex() < next
                        || page.get().firstIndex() > end) {
                    return List.of();
                }
                found.addAll(CommandDigest.ofEvents(page.get().upTo(end)));
                next = page.get().lastIndex() + 1;
            }
        }
        return Collections.unmodifiableList(found);
    }
}
