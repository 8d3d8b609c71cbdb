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
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LogRewriter;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.platform.Platform;

/**
 * Computes the changes to a surviving node's data that recover its group. The group gets a new identity, which the lost
 * nodes recognize as the successor of theirs: if they ever come back, they stop. See {@link GroupIdentity#succeeds}.
 *
 * <p>The changes are one atomic write. The embedded journal rejects it above 512 MiB, and the data is then unchanged.
 */
record ForcedReconfiguration(Recovered current, NodeId self, Platform platform) {

    private Optional<GroupIdentity> identity() {
        return current.storage().group().or(() -> current.log().identityAt(Long.MAX_VALUE));
    }

    /**
     * Bootstraps the new group from this node's data. This node is the only voter until the other survivors have caught
     * up.
     */
    GroupIdentity bootstrap(
            LogPosition expected,
            long commitIndex,
            SortedMap<NodeId, String> survivors,
            Consumer<List<LogMutation>> disk) {
        InMemoryLog log = current.log();
        if (!log.last().equals(expected)) {
            throw new IllegalStateException("The log of " + self + " now ends with entry " + log.last() + ", not with "
                    + expected + ": it has changed since the plan was made. Plan the recovery again");
        }
        GroupIdentity successor = identity()
                .map(former -> former.successor(platform.randomLong()))
                .orElseGet(() -> GroupIdentity.fromRandom(platform.randomLong()));
        StorageId storage = newStorageIn(successor);
        SortedMap<NodeId, Member> members = new TreeMap<>();
        survivors.forEach((node, contact) -> members.put(node, Member.at(contact)));
        int version =
                log.configurationAt(Long.MAX_VALUE).map(Configuration::version).orElse(ProtocolVersion.FIRST);
        Configuration configuration =
                LogRewriter.initialConfiguration(self, storage, members).speaking(version);

        List<LogMutation> changes = new ArrayList<>();
        LogPosition base = log.base();
        if (log.snapshot().isPresent()) {
            StoredSnapshot snapshot = log.snapshot().get();
            base = snapshot.position();
            // The version of a snapshot selects how its data is checked.
            Configuration ofSnapshot =
                    configuration.speaking(snapshot.info().configuration().version());
            changes.add(new PrefixCompacted(withConfiguration(ofSnapshot, snapshot), base));
        }
        cleaned(log, base).ifPresent(changes::add);
        long nowMillis = platform.currentTimeMillis();
        long term = LogRewriter.termAfter(
                Math.max(log.last().term(), current.saved().term()), nowMillis);
        int skippedCount = LogRewriter.indexesToSkip(log.last());
        EntriesAppended start = LogRewriter.historyStart(
                log.last(),
                Math.max(base.index(), Math.min(commitIndex, log.last().index())),
                term,
                successor,
                skippedCount,
                nowMillis);
        EntriesAppended skipped = LogRewriter.noOps(start.last(), term, skippedCount - 1);
        changes.add(start);
        changes.add(skipped);
        changes.add(LogRewriter.configurationEntry(skipped.last(), term, configuration));
        changes.add(new TermAndVoteSaved(new TermAndVote(term, Optional.of(self))));
        changes.add(new StorageSaved(StorageRecord.initial(storage)
                .withAdmission(StorageRecord.Admission.BY_THE_LOG)
                .withGroup(successor)
                .withFenced(formerStorages())));
        disk.accept(changes);
        return successor;
    }

    /** Returns a survivor's new storage id. It is derived like a successor's identity, so that {@link #isNewStorageIn} recognizes it. */
    private StorageId newStorageIn(GroupIdentity recovered) {
        return new StorageId(recovered.successor(platform.randomLong()).value());
    }

    private static boolean isNewStorageIn(GroupIdentity recovered, StorageId storage) {
        return new GroupIdentity(storage.value()).succeeds(recovered);
    }

    /** Returns the storage ids of the former members. The survivors get new ones, so theirs are included. */
    private Set<StorageId> formerStorages() {
        Set<StorageId> former = current.log()
                .configurations()
                .flatMap(configuration -> configuration.members().values().stream())
                .flatMap(member -> member.storage().stream())
                .collect(Collectors.toSet());
        former.addAll(
                current.storage().peers().values()); // The storages of the initial members are recorded only here.
        // The cluster from whose backup this group was restored is another group, and may be running.
        former.removeIf(storage ->
                current.storage().isLost(storage) && !current.storage().isFenced(storage));
        return former;
    }

    /**
     * Omits the new storages of the survivors that have already recovered, which this node may know from their hellos. Fencing one would halt it.
     *
     * <p>Releases up to 0.5 choose ids that cannot be recognized. An announced storage is therefore also omitted if the log names another one for that peer.
     */
    private Set<StorageId> formerStoragesOfJoiner(GroupIdentity successor) {
        Set<StorageId> former = formerStorages();
        former.removeIf(storage -> isNewStorageIn(successor, storage));
        current.storage().peers().forEach((peer, announced) -> {
            List<StorageId> named = current.log()
                    .configurations()
                    .flatMap(configuration -> configuration.storageOf(peer).stream())
                    .toList();
            if (!named.isEmpty() && !named.contains(announced)) {
                former.remove(announced);
            }
        });
        return former;
    }

    private static StoredSnapshot withConfiguration(Configuration configuration, StoredSnapshot snapshot) {
        SnapshotInfo info = snapshot.info();
        return new StoredSnapshot(
                new SnapshotInfo(info.position(), configuration, info.lengthBytes(), info.checksum()),
                snapshot.slot(),
                snapshot.partBytes());
    }

    /**
     * Returns the rewritten entries, from the first that carries data specific to the former group; empty if none does.
     */
    private static Optional<EntriesAppended> cleaned(InMemoryLog log, LogPosition base) {
        if (log.last().index() == base.index()) {
            return Optional.empty();
        }
        List<EntryBatch> clean = new ArrayList<>();
        LogPosition prev = base;
        for (EntryBatch batch : log.read(base.index() + 1, log.last().index(), Long.MAX_VALUE)) {
            EntryBatch cleaned = LogRewriter.cleaned(batch);
            if (!clean.isEmpty() || !cleaned.equals(batch)) {
                clean.add(cleaned);
            } else {
                prev = batch.last();
            }
        }
        return clean.isEmpty() ? Optional.empty() : Optional.of(new EntriesAppended(prev, clean));
    }

    /** Returns the identity of the group that the data belongs to. */
    GroupIdentity requireIdentity() {
        return identity()
                .orElseThrow(() -> new IllegalStateException(
                        "The stored data has no group identity, because no forced recovery has assigned one"));
    }

    /**
     * Discards this node's data so that it can join {@code successor}, which was bootstrapped from another node's data.
     */
    GroupIdentity discardAndJoin(GroupIdentity successor, Consumer<List<LogMutation>> disk) {
        boolean isEmpty = current.log().last().index() == 0 && identity().isEmpty();
        if (isEmpty || identity().filter(successor::equals).isPresent()) {
            return successor; // The node is empty anyway, or has already joined.
        }
        if (identity().filter(successor::succeeds).isEmpty()) {
            throw new IllegalStateException("The recovered group is not a successor of the group that " + self
                    + " has data of. The data is left unchanged");
        }
        disk.accept(List.of(
                new LogDiscarded(),
                new TermAndVoteSaved(TermAndVote.INITIAL),
                new StorageSaved(StorageRecord.initial(newStorageIn(successor))
                        .withGroup(successor)
                        .withFenced(formerStoragesOfJoiner(successor)))));
        return successor;
    }
}
