package org.uitto.log.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.log.Configuration;
import org.uitto.log.Lineage.History;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;

/**
 * Makes the log of one group the beginning of another's, with the same state at the same indexes. What only the former group can go by is
 * taken out: whose log it was, who took part, and by what its replicas were compared. What the state is made of stays as it is.
 */
public final class LogRewriter {
    /** A margin for elections that the inherited log does not record, in case the clock is behind. */
    private static final long SKIPPED_TERMS = 1_000;

    private static final int[] INHERITED_REMARKS = {
        EntryMetadata.GROUP_IDENTITY,
        EntryMetadata.FORMER_IDENTITY,
        EntryMetadata.HISTORY_START,
        EntryMetadata.CLASS_SCHEMAS,
        EntryMetadata.TIME_SET_BACK
    };

    private static final int FEWEST_SKIPPED = 10_000;
    private static final int MOST_SKIPPED = 1_000_000;
    private static final int SKIPPED_TOGETHER = 10_000;
    private static final byte[] NOTHING = new byte[0];

    private LogRewriter() {}

    /** The same entries without what was the former group's own; the very batch if there is nothing of that. */
    public static EntryBatch cleaned(EntryBatch batch) {
        Cleaning cleaning = new Cleaning();
        batch.payloads().forEach(cleaning::add);
        return cleaning.changes ? new EntryBatch(batch.first(), cleaning.entries.build()) : batch;
    }

    private static final class Cleaning {
        final Payloads.Builder entries = new Payloads.Builder();
        boolean changes;

        void add(EntryKind kind, byte[] array, int offset, int length) {
            if (kind == EntryKind.CONFIGURATION) {
                changes = true;
                entries.add(EntryKind.NO_OP, NOTHING);
            } else if (kind == EntryKind.NO_OP && length > 0) {
                byte[] kept = inherited(array, offset, length);
                changes |= !Arrays.equals(kept, 0, kept.length, array, offset, offset + length);
                entries.add(kind, kept);
            } else {
                entries.add(kind, array, offset, length);
            }
        }

        /** Keeps the class shapes, which a replica needs to read the events, the lineage and corrections of the time. */
        private static byte[] inherited(byte[] array, int offset, int length) {
            try {
                EntryMetadata all = EntryMetadata.ofBytes(array, offset, length);
                EntryMetadata kept = EntryMetadata.NONE;
                for (int tag : INHERITED_REMARKS) {
                    Optional<byte[]> content = all.get(tag);
                    if (content.isPresent()) {
                        kept = kept.with(
                                tag == EntryMetadata.GROUP_IDENTITY ? EntryMetadata.FORMER_IDENTITY : tag,
                                content.get());
                    }
                }
                return kept.toBytes();
            } catch (IllegalArgumentException e) {
                return NOTHING; // Of a version that put something else there: it changes no state.
            }
        }
    }

    /**
     * Who takes part in a group that begins with one node's data: that node alone decides until the others have it all, and then all of
     * them do, by themselves.
     *
     * @param first whose data it is
     * @param storage where they are
     * @param all who is to take part, {@code first} among them, and where each is reached
     */
    public static Configuration beginningWith(NodeId first, StorageId storage, SortedMap<NodeId, Member> all) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        all.forEach((node, member) -> members.put(node, new Member(member.contact(), Optional.empty())));
        TreeSet<NodeId> voters = new TreeSet<>(List.of(first));
        TreeSet<NodeId> target = all.size() == 1 ? new TreeSet<>() : new TreeSet<>(all.keySet());
        return new Configuration(voters, new TreeSet<>(), target, members).with(first, storage);
    }

    /**
     * Returns the first term of a history that follows a log whose latest known term is {@code latest}. It is the time of day unless the
     * clock is behind, so that it also exceeds the terms of every earlier restore of the same backup, which no log here records.
     */
    public static long termBehind(long latest, long nowMillis) {
        return Math.max(latest + SKIPPED_TERMS, nowMillis);
    }

    /**
     * Returns the first entry of a history that follows a log that ends with {@code last}.
     *
     * @param skippedCount how many indexes the history leaves unused, including this entry's; at least 1
     */
    public static EntriesAppended starting(
            LogPosition last, long term, GroupIdentity identity, int skippedCount, long nowMillis) {
        return starting(last, last.index(), term, identity, skippedCount, nowMillis);
    }

    /** The same for a log that is known to be committed only up to {@code commitIndex}. */
    public static EntriesAppended starting(
            LogPosition last, long commitIndex, long term, GroupIdentity identity, int skippedCount, long nowMillis) {
        LogPosition first = new LogPosition(term, last.index() + 1);
        byte[] body = LineageFormat.firstEntry(
                new History(LineageFormat.idOf(identity), first, skippedCount, nowMillis, last.index() - commitIndex));
        return new EntriesAppended(last, List.of(new EntryBatch(first, Payloads.single(EntryKind.NO_OP, body))));
    }

    /**
     * How many indexes to leave out behind a log that ends with {@code last}, so that none comes again that the former group may have given to a
     * session or an event: as many as it has given out in all its time, within bounds. Each costs five bytes until the next snapshot.
     */
    public static int indexesToSkip(LogPosition last) {
        return (int) Math.max(FEWEST_SKIPPED, Math.min(MOST_SKIPPED, last.index()));
    }

    /** Puts {@code count} entries of {@code term} that change nothing behind a log that ends with {@code last}. */
    public static EntriesAppended skipping(LogPosition last, long term, int count) {
        Payloads.Builder empty = new Payloads.Builder();
        for (int i = 0; i < Math.min(count, SKIPPED_TOGETHER); i++) {
            empty.add(EntryKind.NO_OP, NOTHING);
        }
        Payloads together = empty.build();
        List<EntryBatch> batches = new ArrayList<>();
        for (int done = 0; done < count; done += SKIPPED_TOGETHER) {
            batches.add(new EntryBatch(
                    new LogPosition(term, last.index() + 1 + done),
                    together.first(Math.min(SKIPPED_TOGETHER, count - done))));
        }
        return new EntriesAppended(last, batches);
    }

    /** Puts {@code configuration} behind a log that ends with {@code last}, as a leader of {@code term} would. */
    public static EntriesAppended deciding(LogPosition last, long term, Configuration configuration) {
        Payloads entry = Payloads.single(EntryKind.CONFIGURATION, configuration.toBytes());
        return new EntriesAppended(last, List.of(new EntryBatch(new LogPosition(term, last.index() + 1), entry)));
    }
}
