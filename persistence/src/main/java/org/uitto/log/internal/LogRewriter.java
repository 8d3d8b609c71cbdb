package org.uitto.log.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.GroupIdentity;
import org.uitto.log.Lineage.History;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;

/**
 * Rewrites the log of one group as the start of another's, with the same state at the same indexes. It removes what
 * applies only to the former group: its identity, its configurations and the data of its divergence check. The entries
 * that make up the state are unchanged.
 */
public final class LogRewriter {
    /** A margin for elections that the inherited log does not record, in case the clock is behind. */
    private static final long SKIPPED_TERMS = 1_000;

    private static final int[] INHERITED_TAGS = {
        EntryMetadata.GROUP_IDENTITY,
        EntryMetadata.FORMER_IDENTITY,
        EntryMetadata.HISTORY_START,
        EntryMetadata.CLASS_SCHEMAS,
        EntryMetadata.CLASS_VERSIONS,
        EntryMetadata.TIME_SET_BACK
    };

    private static final int MIN_SKIPPED = 10_000;
    private static final int MAX_SKIPPED = 1_000_000;
    private static final int SKIP_BATCH_SIZE = 10_000;
    private static final byte[] EMPTY = new byte[0];

    private LogRewriter() {}

    /** Returns the entries without the data of the former group; the same batch if it has none. */
    public static EntryBatch cleaned(EntryBatch batch) {
        BatchCleaner cleaner = new BatchCleaner();
        batch.payloads().forEach(cleaner::add);
        return cleaner.isChanged ? new EntryBatch(batch.first(), cleaner.entries.build()) : batch;
    }

    private static final class BatchCleaner {
        final Payloads.Builder entries = new Payloads.Builder();
        boolean isChanged;

        void add(EntryKind kind, byte[] array, int offset, int length) {
            if (kind == EntryKind.CONFIGURATION) {
                isChanged = true;
                entries.add(EntryKind.NO_OP, EMPTY);
            } else if (kind == EntryKind.NO_OP && length > 0) {
                byte[] kept = inherited(array, offset, length);
                isChanged |= !Arrays.equals(kept, 0, kept.length, array, offset, offset + length);
                entries.add(kind, kept);
            } else {
                entries.add(kind, array, offset, length);
            }
        }

        /**
         * Keeps the class schemas, which a replica needs to read the events, the lineage and corrections of the time.
         */
        private static byte[] inherited(byte[] array, int offset, int length) {
            try {
                EntryMetadata all = EntryMetadata.ofBytes(array, offset, length);
                EntryMetadata kept = EntryMetadata.NONE;
                for (int tag : INHERITED_TAGS) {
                    Optional<byte[]> content = all.get(tag);
                    if (content.isPresent()) {
                        kept = kept.with(
                                tag == EntryMetadata.GROUP_IDENTITY ? EntryMetadata.FORMER_IDENTITY : tag,
                                content.get());
                    }
                }
                return kept.toBytes();
            } catch (IllegalArgumentException _) {
                return EMPTY; // Written by a version with another format; it changes no state.
            }
        }
    }

    /**
     * Returns the first configuration of a group that starts from one node's data. That node is the only voter until
     * the others have caught up, and then they are promoted automatically.
     *
     * @param first the node that has the data
     * @param storage its storage id
     * @param all all members with their addresses, including {@code first}
     */
    public static Configuration initialConfiguration(NodeId first, StorageId storage, SortedMap<NodeId, Member> all) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        all.forEach((node, member) -> members.put(node, new Member(member.contact(), Optional.empty())));
        TreeSet<NodeId> voters = new TreeSet<>(List.of(first));
        TreeSet<NodeId> target = all.size() == 1 ? new TreeSet<>() : new TreeSet<>(all.keySet());
        return new Configuration(voters, new TreeSet<>(), target, members, ProtocolVersion.FIRST).with(first, storage);
    }

    /**
     * Returns the first term of a history that follows a log whose latest known term is {@code latest}. It is the time
     * of day unless the clock is behind, so that it also exceeds the terms of every earlier restore of the same backup,
     * which no log here records.
     */
    public static long termAfter(long latest, long nowMillis) {
        return Math.max(latest + SKIPPED_TERMS, nowMillis);
    }

    /**
     * Returns the first entry of a history that follows a log that ends with {@code last}.
     *
     * @param skippedCount how many indexes the history leaves unused, including this entry's; at least 1
     */
    public static EntriesAppended historyStart(
            LogPosition last, long term, GroupIdentity identity, int skippedCount, long nowMillis) {
        return historyStart(last, last.index(), term, identity, skippedCount, nowMillis);
    }

    /**
     * Returns the first entry of a history that follows a log that is known to be committed only up to
     * {@code commitIndex}.
     */
    public static EntriesAppended historyStart(
            LogPosition last, long commitIndex, long term, GroupIdentity identity, int skippedCount, long nowMillis) {
        LogPosition first = new LogPosition(term, last.index() + 1);
        byte[] body = LineageFormat.firstEntry(
                new History(LineageFormat.idOf(identity), first, skippedCount, nowMillis, last.index() - commitIndex));
        return new EntriesAppended(last, List.of(new EntryBatch(first, Payloads.single(EntryKind.NO_OP, body))));
    }

    /**
     * Returns how many indexes to skip after a log that ends with {@code last}, so that none is reused that the former
     * group may have assigned to a session or an event. That is the length of the log, within bounds. Each costs five
     * bytes until the next snapshot.
     */
    public static int indexesToSkip(LogPosition last) {
        return (int) Math.max(MIN_SKIPPED, Math.min(MAX_SKIPPED, last.index()));
    }

    /** Returns the append of {@code count} no-op entries of {@code term} to a log that ends with {@code last}. */
    public static EntriesAppended noOps(LogPosition last, long term, int count) {
        Payloads.Builder empty = new Payloads.Builder();
        for (int i = 0; i < Math.min(count, SKIP_BATCH_SIZE); i++) {
            empty.add(EntryKind.NO_OP, EMPTY);
        }
        Payloads fullBatch = empty.build();
        List<EntryBatch> batches = new ArrayList<>();
        for (int done = 0; done < count; done += SKIP_BATCH_SIZE) {
            batches.add(new EntryBatch(
                    new LogPosition(term, last.index() + 1 + done),
                    fullBatch.first(Math.min(SKIP_BATCH_SIZE, count - done))));
        }
        return new EntriesAppended(last, batches);
    }

    /**
     * Returns the append of {@code configuration} to a log that ends with {@code last}, as by a leader of {@code term}.
     */
    public static EntriesAppended configurationEntry(LogPosition last, long term, Configuration configuration) {
        Payloads entry = Payloads.single(EntryKind.CONFIGURATION, configuration.toBytes());
        return new EntriesAppended(last, List.of(new EntryBatch(new LogPosition(term, last.index() + 1), entry)));
    }
}
