package org.uitto.log.store;

import java.util.ArrayList;
import java.util.List;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.EntryBatch;

/** Divides what has gathered for a journal into events that {@code uitto.kryo.limits} let be written. */
final class MutationSplitter {
    /** What stands before entries, at most; and before the mutations of an event. */
    private static final int HEADER_BYTES = 64;

    /** What a mutation without entries takes, at most: a node on a storage, or a snapshot, of a group with many members. */
    private static final int OTHER_BYTES = 4 * 1024;

    private final long maxBytes;
    private final int maxCount;
    private final List<LogMutations> events = new ArrayList<>();
    private List<LogMutation> mutations = new ArrayList<>();
    private long bytes;

    private MutationSplitter(KryoLimits limits) {
        this.maxBytes = (long) limits.maxMessageBytes() - HEADER_BYTES;
        this.maxCount = limits.maxCollectionSize();
    }

    /** Events that hold {@code gathered} in its order; most often one. An entry that is too large for any stands in one by itself. */
    static List<LogMutations> of(List<LogMutation> gathered, KryoLimits limits) {
        MutationSplitter portions = new MutationSplitter(limits);
        for (LogMutation mutation : gathered) {
            if (mutation instanceof EntriesAppended appended && !portions.isSmallEnough(appended)) {
                portions.addDivided(appended);
            } else {
                portions.add(mutation);
            }
        }
        portions.end();
        return portions.events;
    }

    private static long bytesOf(LogMutation mutation) {
        if (!(mutation instanceof EntriesAppended appended)) {
            return OTHER_BYTES;
        }
        long bytes = 0;
        for (EntryBatch batch : appended.batches()) {
            bytes += HEADER_BYTES + batch.lengthBytes();
        }
        return bytes;
    }

    private boolean isSmallEnough(EntriesAppended appended) {
        return bytesOf(appended) <= maxBytes && appended.batches().size() <= maxCount;
    }

    /** As if the entries had come little by little. */
    private void addDivided(EntriesAppended appended) {
        LogPosition prev = appended.prev();
        for (EntryBatch batch : appended.batches()) {
            while (prev.index() < batch.lastIndex()) {
                EntryBatch rest = batch.from(prev.index() + 1);
                int fitting = rest.payloads().countWithin(maxBytes - HEADER_BYTES);
                EntryBatch part = rest.upTo(rest.firstIndex() + fitting - 1);
                add(new EntriesAppended(prev, List.of(part)));
                prev = part.last();
            }
        }
    }

    private void add(LogMutation mutation) {
        long more = bytesOf(mutation);
        if (!mutations.isEmpty() && (bytes + more > maxBytes || mutations.size() == maxCount)) {
            end();
        }
        mutations.add(mutation);
        bytes += more;
    }

    private void end() {
        events.add(new LogMutations(mutations));
        mutations = new ArrayList<>();
        bytes = 0;
    }
}
