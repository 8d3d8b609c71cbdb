package org.uitto.log;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * A change to a replica's persistent state, stored as a journal event. A Pekko journal can only append, replay and
 * delete a prefix, so truncating a suffix of the log is an event too.
 */
@InternalApi
public sealed interface LogMutation {
    /** Calls the method of {@code handler} for this mutation. */
    void accept(Handler handler);

    /** A visitor with one method per mutation, so that an unhandled mutation is a compile error. */
    interface Handler {
        void onStarted(Started started);

        void onStorageSaved(StorageSaved saved);

        void onTermAndVoteSaved(TermAndVoteSaved saved);

        void onEntriesAppended(EntriesAppended appended);

        void onPrefixCompacted(PrefixCompacted compacted);

        void onSnapshotInstalled(SnapshotInstalled installed);

        void onLogDiscarded(LogDiscarded discarded);
    }

    /**
     * The node has started. Each start increments the incarnation, so that peers can recognize messages from earlier
     * ones.
     *
     * @param incarnation 1 for the first start on this data
     * @param nonce a random number for this start
     */
    record Started(long incarnation, int nonce) implements LogMutation {
        public Started {
            if (incarnation < 1) {
                throw new IllegalArgumentException("The incarnation number must be at least 1, not " + incarnation);
            }
        }

        @Override
        public void accept(Handler handler) {
            handler.onStarted(this);
        }
    }

    /** The node's record of its own and its peers' storage ids has changed. */
    record StorageSaved(StorageRecord value) implements LogMutation {
        @Override
        public void accept(Handler handler) {
            handler.onStorageSaved(this);
        }
    }

    /** Term or vote changed (paper Figure 2, persistent state). */
    record TermAndVoteSaved(TermAndVote value) implements LogMutation {
        @Override
        public void accept(Handler handler) {
            handler.onTermAndVoteSaved(this);
        }
    }

    /**
     * The log was truncated after {@code prev}, and {@code batches} were appended.
     *
     * @param prev the last position that is kept; {@link LogPosition#ZERO} to replace the whole log
     * @param batches contiguous from {@code prev.index() + 1}; at least one
     */
    record EntriesAppended(LogPosition prev, List<EntryBatch> batches) implements LogMutation {
        public EntriesAppended {
            batches = List.copyOf(batches);
            if (batches.isEmpty()) {
                throw new IllegalArgumentException("Invalid log append after " + prev + ": it has no entries");
            }
            LogPosition last = prev;
            for (EntryBatch batch : batches) {
                if (batch.firstIndex() != last.index() + 1 || batch.term() < last.term()) {
                    throw new IllegalArgumentException("Invalid log append: entries " + batch + " cannot follow " + last
                            + ", because the index is not the next one or the term is lower");
                }
                last = batch.last();
            }
        }

        /** Returns the position of the log's last entry after this mutation. */
        public LogPosition last() {
            return batches.getLast().last();
        }

        @Override
        public void accept(Handler handler) {
            handler.onEntriesAppended(this);
        }
    }

    /**
     * The log was compacted up to and including {@code base}, which {@code snapshot} covers (paper §7).
     *
     * @param snapshot completely stored before this mutation; the log contains its last entry
     * @param base at most the snapshot's position; later entries are kept for lagging followers
     */
    record PrefixCompacted(StoredSnapshot snapshot, LogPosition base) implements LogMutation {
        public PrefixCompacted {
            if (base.index() > snapshot.position().index()) {
                throw new IllegalArgumentException(
                        "Cannot compact the log up to " + base + ", which is beyond " + snapshot);
            }
        }

        @Override
        public void accept(Handler handler) {
            handler.onPrefixCompacted(this);
        }
    }

    /**
     * The whole log was replaced by a snapshot from the leader, whose last entry it did not contain (paper Figure 13,
     * rule 7).
     *
     * @param snapshot completely stored before this mutation
     */
    record SnapshotInstalled(StoredSnapshot snapshot) implements LogMutation {
        @Override
        public void accept(Handler handler) {
            handler.onSnapshotInstalled(this);
        }
    }

    /** The whole log was discarded because the snapshot that it builds on is corrupt. It restarts empty. */
    record LogDiscarded() implements LogMutation {
        @Override
        public void accept(Handler handler) {
            handler.onLogDiscarded(this);
        }
    }
}
