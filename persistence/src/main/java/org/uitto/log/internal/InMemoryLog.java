package org.uitto.log.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.log.StoredSnapshot;

/**
 * The in-memory log of one replica: all entries that are not compacted, durable or not. Owned by one actor; not
 * thread-safe. The batches that it returns are immutable and may be shared.
 *
 * <p>The newest entries are kept as they arrived, because they are about to be sent and applied. Older ones are moved
 * to a {@link PooledLogEntryStorage}, and copied when they are read.
 */
public final class InMemoryLog implements LogView {
    private static final int FRESH_BYTES = 1024 * 1024;

    /** Up to this many small batches are joined, once as many newer ones follow them. */
    private static final int MERGED_COUNT = 32;

    private static final int MAX_MERGEABLE_BYTES = 512;

    /** Contiguous after {@link #base}; terms never decrease. */
    private final List<EntryBatch> batches = new ArrayList<>();

    /** The configurations after the snapshot's, by entry index. */
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();

    /** The group identities in the entries, by entry index. */
    private final NavigableMap<Long, GroupIdentity> identities = new TreeMap<>();

    private final PooledLogEntryStorage arena;
    private final long freshBytes;

    private LogPosition base;
    private LogPosition last;
    private @Nullable StoredSnapshot snapshot;
    private long lengthBytes;

    /** The last index that has been moved to the arena. A batch is moved as a whole. */
    private long arenaLastIndex;

    /** The size of the entries in the arena. */
    private long arenaBytes;

    /** The number of batches at the end that were not yet considered for merging. Too high after a truncation, which is harmless. */
    private int unmergedCount;

    /** Creates an empty log that was never compacted. */
    public InMemoryLog() {
        this(LogPosition.ZERO);
    }

    /** Creates an empty log that is compacted up to {@code base}. Its snapshot is set by a later mutation. */
    public InMemoryLog(LogPosition base) {
        this(base, new PooledLogEntryStorage(), FRESH_BYTES);
    }

    /** Creates a log that keeps at least {@code freshBytes} of its newest entries outside the arena. */
    InMemoryLog(LogPosition base, PooledLogEntryStorage arena, long freshBytes) {
        this.base = base;
        this.last = base;
        this.arena = arena;
        this.freshBytes = freshBytes;
        this.arenaLastIndex = base.index();
    }

    @Override
    public LogPosition last() {
        return last;
    }

    @Override
    public LogPosition base() {
        return base;
    }

    @Override
    public Optional<StoredSnapshot> snapshot() {
        return Optional.ofNullable(snapshot);
    }

    @Override
    public long lengthBytes() {
        return lengthBytes;
    }

    /** Truncates the log after the mutation's {@code prev}, and appends its entries. */
    public void apply(EntriesAppended mutation) {
        if (!contains(mutation.prev())) {
            throw new IllegalStateException("Cannot append entries after " + mutation.prev()
                    + ": the log does not contain that entry, and ends with " + last);
        }
        if (mutation.prev().index() < last.index()) {
            truncateAfter(mutation.prev().index());
        }
        for (EntryBatch batch : mutation.batches()) {
            batches.add(batch);
            lengthBytes += batch.lengthBytes();
            if (batch.payloads().isSingle(EntryKind.CONFIGURATION)) {
                configurations.put(
                        batch.firstIndex(),
                        Configuration.ofBytes(batch.payloads().firstBody()));
            } else if (batch.payloads().isSingle(EntryKind.NO_OP)) {
                GroupIdentity.ofEntry(batch.payloads().firstBody())
                        .ifPresent(identity -> identities.put(batch.firstIndex(), identity));
            }
        }
        last = mutation.last();
        unmergedCount += mutation.batches().size();
        if (unmergedCount >= 2 * MERGED_COUNT) {
            int end = Math.max(0, batches.size() - MERGED_COUNT);
            merge(batches.subList(Math.max(0, batches.size() - unmergedCount), end));
            unmergedCount = MERGED_COUNT;
        }
        moveToArena();
    }

    /** Joins adjacent small batches. Each has four objects, which the garbage collector would copy in several pauses. */
    private void merge(List<EntryBatch> part) {
        List<EntryBatch> merged = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= part.size(); to++) {
            if (to == part.size() || to - from == MERGED_COUNT || !canMerge(part.get(from), part.get(to))) {
                merged.add(to - from == 1 ? part.get(from) : joined(part.subList(from, to)));
                from = to;
            }
        }
        part.clear();
        part.addAll(merged);
    }

    private boolean canMerge(EntryBatch first, EntryBatch later) {
        return first.term() == later.term() && isMergeable(first) && isMergeable(later);
    }

    /** Readers recognize a configuration or a group identity only in a batch of its own. */
    private boolean isMergeable(EntryBatch batch) {
        return batch.lengthBytes() <= MAX_MERGEABLE_BYTES
                && !isInArena(batch)
                && !batch.payloads().isSingle(EntryKind.CONFIGURATION)
                && !batch.payloads().isSingle(EntryKind.NO_OP);
    }

    private static EntryBatch joined(List<EntryBatch> adjacent) {
        byte[] bytes = new byte[Math.toIntExact(EntryBatch.lengthBytesOf(adjacent))];
        int offset = 0;
        int count = 0;
        for (EntryBatch batch : adjacent) {
            batch.payloads().copyTo(bytes, offset);
            offset += batch.lengthBytes();
            count += batch.payloads().count();
        }
        return new EntryBatch(adjacent.getFirst().first(), Payloads.of(count, bytes));
    }

    private void moveToArena() {
        if (lengthBytes - arenaBytes <= 2 * freshBytes) {
            return; // Move many at a time, since each move starts with a search.
        }
        for (int at = batchOf(arenaLastIndex + 1); lengthBytes - arenaBytes > freshBytes; at++) {
            EntryBatch batch = batches.get(at);
            batches.set(at, arena.store(batch));
            arenaLastIndex = batch.lastIndex();
            arenaBytes += batch.lengthBytes();
        }
    }

    /** Compacts the log up to the mutation's base, unless it already is. */
    public void apply(PrefixCompacted mutation) {
        if (mutation.snapshot().position().index() >= base.index()) {
            setSnapshot(mutation.snapshot());
        } // An old mutation is ignored: a recovered log may start after the base of an earlier compaction.
        if (mutation.base().index() > base.index()) {
            compactUpTo(mutation.base().index());
        }
    }

    /** Discards all entries and restarts the log after the snapshot. */
    public void apply(SnapshotInstalled mutation) {
        clear(mutation.snapshot().position());
        setSnapshot(mutation.snapshot());
    }

    /** Discards all entries and the snapshot. */
    public void apply(LogDiscarded mutation) {
        clear(LogPosition.ZERO);
        snapshot = null;
    }

    private void clear(LogPosition newBase) {
        batches.clear();
        configurations.clear();
        identities.clear();
        lengthBytes = 0;
        base = newBase;
        last = base;
        arenaLastIndex = base.index();
        arenaBytes = 0;
        arena.releaseUpTo(Long.MAX_VALUE);
    }

    private void setSnapshot(StoredSnapshot newSnapshot) {
        snapshot = newSnapshot;
        configurations.headMap(newSnapshot.position().index(), true).clear(); // The snapshot has the newest of them.
    }

    private void compactUpTo(long index) {
        LogPosition newBase = positionAt(index);
        int dead = index < last.index() ? batchOf(index + 1) : batches.size();
        List<EntryBatch> prefix = batches.subList(0, dead);
        prefix.forEach(this::subtractSize);
        prefix.clear();
        if (!batches.isEmpty() && batches.getFirst().firstIndex() <= index) {
            EntryBatch first = batches.getFirst();
            subtractSize(first.upTo(index));
            batches.set(0, first.from(index + 1));
        }
        base = newBase;
        identities.headMap(index, true).clear();
        arenaLastIndex = Math.max(arenaLastIndex, index);
        arena.releaseUpTo(index);
    }

    private void subtractSize(EntryBatch batch) {
        lengthBytes -= batch.lengthBytes();
        if (isInArena(batch)) {
            arenaBytes -= batch.lengthBytes();
        }
    }

    private boolean isInArena(EntryBatch batch) {
        return batch.firstIndex() <= arenaLastIndex;
    }

    private void truncateAfter(long index) {
        configurations.tailMap(index, false).clear();
        identities.tailMap(index, false).clear();
        while (last.index() > index) {
            EntryBatch tail = batches.removeLast();
            if (tail.firstIndex() <= index) {
                batches.add(tail.upTo(index));
                subtractSize(tail.from(index + 1));
            } else {
                subtractSize(tail);
            }
            last = batches.isEmpty() ? base : batches.getLast().last();
        }
        arenaLastIndex = Math.min(arenaLastIndex, index);
    }

    @Override
    public Optional<Configuration> configurationAt(long index) {
        Map.Entry<Long, Configuration> newest = configurations.floorEntry(index);
        return newest != null
                ? Optional.of(newest.getValue())
                : snapshot().map(kept -> kept.info().configuration());
    }

    @Override
    public Optional<GroupIdentity> identityAt(long index) {
        return Optional.ofNullable(identities.floorEntry(index)).map(Map.Entry::getValue);
    }

    @Override
    public Stream<Configuration> configurations() {
        return Stream.concat(
                snapshot().map(kept -> kept.info().configuration()).stream(), configurations.values().stream());
    }

    @Override
    public long configurationIndex() {
        return configurations.isEmpty()
                ? snapshot().map(kept -> kept.position().index()).orElse(0L)
                : configurations.lastKey();
    }

    @Override
    public long termAt(long index) {
        if (index == last.index()) {
            return last.term();
        }
        return index == base.index() ? base.term() : batches.get(batchOf(index)).term();
    }

    @Override
    public long lastIndexUpTo(long maxIndex, long maxTerm) {
        if (maxIndex >= 0 && maxIndex <= base.index()) {
            return maxIndex == base.index() && base.term() <= maxTerm ? maxIndex : 0;
        }
        int at = batchOf(maxIndex);
        if (batches.get(at).term() <= maxTerm) {
            return maxIndex;
        }
        while (at >= 0 && batches.get(at).term() > maxTerm) {
            at--;
        }
        if (at < 0) {
            return base.term() <= maxTerm ? base.index() : 0;
        }
        return batches.get(at).lastIndex();
    }

    @Override
    public long indexBeforeBytes(long lastIndex, long keptBytes) {
        long index = lastIndex;
        long bytes = 0;
        for (int at = index <= base.index() ? -1 : batchOf(index); at >= 0 && bytes < keptBytes; at--) {
            bytes += batches.get(at).upTo(index).lengthBytes();
            index = batches.get(at).firstIndex() - 1;
        }
        return index;
    }

    @Override
    public List<EntryBatch> read(long firstIndex, long lastIndex, long maxBytes) {
        List<EntryBatch> found = new ArrayList<>();
        long remainingBytes = maxBytes;
        long next = firstIndex;
        for (int at = next > lastIndex ? batches.size() : batchOf(next);
                at < batches.size() && next <= lastIndex;
                at++) {
            EntryBatch wanted = batches.get(at)
                    .from(next)
                    .upTo(Math.min(lastIndex, batches.get(at).lastIndex()));
            if (wanted.lengthBytes() > remainingBytes) {
                if (found.isEmpty() || remainingBytes > 0) {
                    addFirstThatFit(found, wanted, remainingBytes);
                }
                break;
            }
            found.add(wanted);
            remainingBytes -= wanted.lengthBytes();
            next = wanted.lastIndex() + 1;
        }
        found.replaceAll(this::detach);
        return found;
    }

    /** Copies a batch out of the arena, whose space may be reused. */
    private EntryBatch detach(EntryBatch batch) {
        return isInArena(batch) ? new EntryBatch(batch.first(), batch.payloads().copy()) : batch;
    }

    private static void addFirstThatFit(List<EntryBatch> found, EntryBatch wanted, long remainingBytes) {
        int fitting = wanted.payloads().countWithin(remainingBytes);
        if (found.isEmpty() || wanted.payloads().first(fitting).lengthBytes() <= remainingBytes) {
            found.add(wanted.upTo(wanted.firstIndex() + fitting - 1));
        }
    }

    /** Returns the position in {@link #batches} of the entry at {@code index}. */
    private int batchOf(long index) {
        if (index <= base.index() || index > last.index()) {
            throw new IndexOutOfBoundsException(
                    "No entry at " + index + " in a log with base " + base + " and last entry " + last);
        }
        int high = batches.size() - 1;
        int low = high;
        // Exponential search from the end: nearly all lookups are there, and older batches are not in the CPU cache.
        for (int step = 1; batches.get(low).firstIndex() > index; step *= 2) {
            high = low - 1;
            low = Math.max(0, low - step);
        }
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (batches.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Drops the arrays that the logs of this process keep for reuse, which a measurement of the heap would count as live. */
    public static void dropPooledArrays() {
        PooledLogEntryStorage.dropReleased();
    }
}
