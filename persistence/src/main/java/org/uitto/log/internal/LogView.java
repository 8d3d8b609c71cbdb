package org.uitto.log.internal;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogPosition;
import org.uitto.log.StoredSnapshot;

/**
 * A read-only view of a log. Indexes are 1-based and bounds inclusive; terms never decrease along the log. A compacted
 * log starts after its {@link #base()}, up to which everything is committed.
 */
public interface LogView {
    /** The position of the last entry, durable or not; {@link #base()} if there is none. */
    LogPosition last();

    /**
     * The position before the first entry: that of the last compacted entry, or {@link LogPosition#ZERO} if there is
     * none.
     */
    LogPosition base();

    /** The snapshot that covers the compacted entries; present if there are any. */
    Optional<StoredSnapshot> snapshot();

    /**
     * Returns the newest configuration at or before {@code index} in the entries or the snapshot; empty if the log has
     * none yet.
     *
     * @param index at least the index of the snapshot
     */
    Optional<Configuration> configurationAt(long index);

    /**
     * Returns the group identity of the newest entry at or before {@code index} that has one. Empty if there is none or
     * it was compacted, in which case {@code StorageRecord.group()} has it.
     */
    Optional<GroupIdentity> identityAt(long index);

    /** Returns the configurations of the snapshot and the entries after it, oldest first. */
    Stream<Configuration> configurations();

    /**
     * Returns the index of the newest configuration: 0 if there is none, and the snapshot's index if it is in the
     * snapshot.
     */
    long configurationIndex();

    /**
     * The term of the entry at {@code index}, or of the {@link #base()}; 0 for index 0 of a log that was never compacted.
     *
     * @throws IndexOutOfBoundsException if the log holds no entry there
     */
    long termAt(long index);

    /**
     * Returns the largest index, from the base up to {@code maxIndex}, whose term is at most {@code maxTerm}; 0 if
     * there is none. Conflict hints use it to skip a whole conflicting term at once (paper §5.3).
     *
     * @param maxIndex at most the index of the last entry
     */
    long lastIndexUpTo(long maxIndex, long maxTerm);

    /**
     * Returns the entries from {@code firstIndex} to {@code lastIndex}, limited to {@code maxBytes} but at least one.
     * Empty if {@code firstIndex} is beyond {@code lastIndex}.
     */
    List<EntryBatch> read(long firstIndex, long lastIndex, long maxBytes);

    /**
     * Returns the index up to which to compact so that at least {@code keptBytes} of entries up to {@code lastIndex}
     * remain, if there are that many. Never less than the base.
     */
    long indexBeforeBytes(long lastIndex, long keptBytes);

    /** Returns the position at {@code index}, which must be that of an entry or of the base. */
    default LogPosition positionAt(long index) {
        return index == 0 ? LogPosition.ZERO : new LogPosition(termAt(index), index);
    }

    /**
     * Returns whether {@code position} is that of an entry or of the base, which implies that the whole prefix matches.
     * False for positions before the base, which cannot be checked.
     */
    default boolean contains(LogPosition position) {
        return position.index() >= base().index()
                && position.index() <= last().index()
                && termAt(position.index()) == position.term();
    }

    /** Returns the size of the retained entries, including headers. */
    long lengthBytes();
}
