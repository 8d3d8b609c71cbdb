package org.uitto.recovery.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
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
import org.uitto.log.internal.LogWindow;
import org.uitto.log.internal.ProtocolVersion;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.StorageRecord;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.internal.TermAndVote;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.platform.Platform;

/**
 * What has to be changed in the data of a surviving node for its group to begin again. The group gets another identity, which its lost nodes
 * know for that of its successor: should they ever come back, they end, see {@link GroupIdentity#succeeds}.
 */
final class ForcedReconfiguration {
    private final Platform platform;
    private final Recovered present;
    private final NodeId self;

    ForcedReconfiguration(Recovered present, NodeId self, Platform platform) {
        this.platform = platform;
        this.present = present;
        this.self = self;
    }

    private Optional<GroupIdentity> identity() {
        return present.storage().group().or(() -> present.log().identityAt(Long.MAX_VALUE));
    }

    /** The group goes on with these data: this node decides alone until the other survivors have them. */
    GroupIdentity with(
            LogPosition expected,
            long commitIndex,
            SortedMap<NodeId, String> survivors,
            Consumer<List<LogMutation>> disk) {
        LogWindow log = present.log();
        if (!log.last().equals(expected)) {
            throw new IllegalStateException("The log of " + self + " ends with entry " + log.last()
                    + " by now, not with " + expected + ": somebody was there in between. Look at it anew");
        }
        StorageId storage = StorageId.drawn(platform.randomLong());
        GroupIdentity successor = identity()
                .map(former -> former.successor(platform.randomLong()))
                .orElseGet(() -> GroupIdentity.drawn(platform.randomLong()));
        SortedMap<NodeId, Member> members = new TreeMap<>();
        survivors.forEach((node, contact) -> members.put(node, Member.at(contact)));
        int version =
                log.configurationAt(Long.MAX_VALUE).map(Configuration::version).orElse(ProtocolVersion.FIRST);
        Configuration configuration =
                LogRewriter.beginningWith(self, storage, members).speaking(version);

        List<LogMutation> changes = new ArrayList<>();
        LogPosition begin = log.base();
        if (log.snapshot().isPresent()) {
            StoredSnapshot snapshot = log.snapshot().get();
            begin = snapshot.position();
            changes.add(new PrefixCompacted(decidedBy(configuration, snapshot), begin));
        }
        cleaned(log, begin).ifPresent(changes::add);
        long nowMillis = platform.currentTimeMillis();
        long term = LogRewriter.termBehind(
                Math.max(log.last().term(), present.saved().term()), nowMillis);
        int skippedCount = LogRewriter.indexesToSkip(log.last());
        EntriesAppended start = LogRewriter.starting(
                log.last(),
                Math.max(begin.index(), Math.min(commitIndex, log.last().index())),
                term,
                successor,
                skippedCount,
                nowMillis);
        EntriesAppended skipped = LogRewriter.skipping(start.last(), term, skippedCount - 1);
        changes.add(start);
        changes.add(skipped);
        changes.add(LogRewriter.deciding(skipped.last(), term, configuration));
        changes.add(new TermAndVoteSaved(new TermAndVote(term, Optional.of(self))));
        changes.add(new StorageSaved(StorageRecord.begun(storage)
                .as(StorageRecord.Admission.BY_THE_LOG)
                .of(successor)
                .fencing(formerStorages())));
        disk.accept(changes);
        return successor;
    }

    /** Where the members had their data: also those that are left have them elsewhere from now on. */
    private Set<StorageId> formerStorages() {
        Set<StorageId> former = present.log()
                .configurations()
                .flatMap(configuration -> configuration.members().values().stream())
                .flatMap(member -> member.storage().stream())
                .collect(Collectors.toSet());
        former.addAll(present.storage().peers().values()); // Who has always been there is named nowhere else.
        // The cluster from whose backup this group was restored is another group, and may be running.
        former.removeIf(storage ->
                present.storage().hasGivenUp(storage) && !present.storage().hasFenced(storage));
        return former;
    }

    /**
     * Omits a storage that this node knows only from a greeting while its log names another one for that peer. It may be the new storage of
     * the survivor that has already recovered, which must not be fenced.
     */
    private Set<StorageId> formerStoragesOfJoiner() {
        Set<StorageId> former = formerStorages();
        present.storage().peers().forEach((peer, greeted) -> {
            List<StorageId> named = present.log()
                    .configurations()
                    .flatMap(configuration -> configuration.storageOf(peer).stream())
                    .toList();
            if (!named.isEmpty() && !named.contains(greeted)) {
                former.remove(greeted);
            }
        });
        return former;
    }

    private static StoredSnapshot decidedBy(Configuration configuration, StoredSnapshot snapshot) {
        SnapshotInfo info = snapshot.info();
        return new StoredSnapshot(
                new SnapshotInfo(info.position(), configuration, info.lengthBytes(), info.checksum()),
                snapshot.slot(),
                snapshot.partBytes());
    }

    /** The entries from the first on that has something of the former group's own; empty if none has. */
    private static Optional<EntriesAppended> cleaned(LogWindow log, LogPosition begin) {
        if (log.last().index() == begin.index()) {
            return Optional.empty();
        }
        List<EntryBatch> clean = new ArrayList<>();
        LogPosition prev = begin;
        for (EntryBatch batch : log.read(begin.index() + 1, log.last().index(), Long.MAX_VALUE)) {
            EntryBatch cleaned = LogRewriter.cleaned(batch);
            if (!clean.isEmpty() || !cleaned.equals(batch)) {
                clean.add(cleaned);
            } else {
                prev = batch.last();
            }
        }
        return clean.isEmpty() ? Optional.empty() : Optional.of(new EntriesAppended(prev, clean));
    }

    /** Of which group the data are; nothing is changed. */
    GroupIdentity asItIs() {
        return identity()
                .orElseThrow(() -> new IllegalStateException("The group has no identity: it was never recovered"));
    }

    /** These data are given up, for the group has begun again with those of another node, as {@code successor}. */
    GroupIdentity without(GroupIdentity successor, Consumer<List<LogMutation>> disk) {
        boolean hasNothing = present.log().last().index() == 0 && identity().isEmpty();
        if (hasNothing || identity().filter(successor::equals).isPresent()) {
            return successor; // It gets all from the others anyway, or was told before.
        }
        if (identity().filter(successor::succeeds).isEmpty()) {
            throw new IllegalStateException("The group that has begun again is not that of which " + self
                    + " has data. They are left as they are");
        }
        disk.accept(List.of(
                new LogDiscarded(),
                new TermAndVoteSaved(TermAndVote.INITIAL),
                new StorageSaved(StorageRecord.begun(StorageId.drawn(platform.randomLong()))
                        .of(successor)
                        .fencing(formerStoragesOfJoiner()))));
        return successor;
    }
}
