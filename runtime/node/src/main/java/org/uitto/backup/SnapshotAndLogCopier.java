package org.uitto.backup;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.BackupSourceSelector.Source;
import org.uitto.backup.BackupSummary.Ending;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.backup.KeeperMessage.GetExtent;
import org.uitto.backup.KeeperMessage.GetPiece;
import org.uitto.backup.KeeperMessage.Piece;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.platform.Platform;
import org.uitto.store.internal.snapshot.SnapshotManifest;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/**
 * Copies one replica's current snapshot and the committed entries after it from its disk. A backup therefore needs no
 * new snapshot, and no node holds a second copy of a large state in memory. Blocks its thread.
 */
final class SnapshotAndLogCopier {
    static final int MAX_ATTEMPTS = 5;
    private static final int MAX_REQUEST_ATTEMPTS = 2;

    /**
     * The interval at which the snapshot is read to keep it from being overwritten. Shorter than the time for which
     * {@link org.uitto.log.store.SnapshotStorage} retains it.
     */
    private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(3).toNanos();

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    /** The copy is throttled only for this long, because the node's log grows while its snapshot is being read. */
    private static final long THROTTLE_DURATION_NANOS = Duration.ofSeconds(60).toNanos();

    private final BackupCluster cluster;
    private final Platform platform;
    private final GroupId group;
    private final Duration timeout;
    private final Set<String> unresponsive;
    private final Map<Source, Long> erasureIndexes = new HashMap<>();
    private long lastKeepAliveNanos;

    /** The addresses that have not replied to this copier. */
    final Set<String> silent = ConcurrentHashMap.newKeySet();

    /** The conditions under which a section has a snapshot although the log reaches back to its base. */
    enum SnapshotPolicy {
        NEVER,
        /** If the base's snapshot or later entries have erased data, which a last copy would keep. */
        IF_PURGED,
        IF_NEWER,
        /** For a further section in the same backup. */
        ALWAYS
    }

    /** The intact replicas that replied when the source was chosen. */
    private List<Source> intact = List.of();

    /** The node whose snapshot has fields that the first source has removed. */
    private Optional<String> moreComplete = Optional.empty();

    private volatile Optional<String> refusal = Optional.empty();

    /**
     * Creates a copy of one group.
     *
     * @param unresponsive the addresses that recently did not reply; with many groups, waiting for them each time would
     *     take hours
     */
    SnapshotAndLogCopier(
            Platform platform, BackupCluster cluster, GroupId group, Duration timeout, Set<String> unresponsive) {
        this.platform = platform;
        this.unresponsive = Set.copyOf(unresponsive);
        this.cluster = cluster;
        this.group = group;
        this.timeout = timeout;
    }

    /**
     * Returns a replica that has everything acknowledged before this call. Prefers a follower, which is less busy than
     * the leader.
     *
     * @param needsSnapshot whether the log alone is not enough, because the group did not start with an empty state
     * @param preferred the node whose snapshot files the base backup has
     */
    Source source(boolean needsSnapshot, Optional<String> preferred) throws IOException {
        long committed;
        try {
            committed = platform.join(cluster.committedIndex(group));
        } catch (CompletionException e) {
            throw new UnusableBackupException(
                    "Group " + group + " has no leader, so its commit index is unknown: " + String.valueOf(e.getCause())
                            + ". If a majority of its nodes is lost, see \"recover\".",
                    e);
        }
        long preferredUntilNanos = platform.nanoTime() + timeout.toNanos() / 2;
        Predicate<Source> isPreferred = reply -> reply.extent().sound()
                && moreComplete
                        .or(() -> preferred)
                        .equals(Optional.of(reply.extent().node()));
        long deadlineNanos = platform.nanoTime() + timeout.toNanos();
        while (true) {
            List<Source> replies = replies();
            List<Source> current = BackupSourceSelector.among(group, replies);
            Optional<Source> best = current.stream()
                    .filter(reply -> reply.extent().sound() && reply.extent().commitIndex() >= committed)
                    .filter(reply -> !needsSnapshot || reply.snapshot().isPresent())
                    .max(Comparator.<Source, Boolean>comparing(isPreferred::test)
                            .thenComparing(reply -> !reply.extent().leads())
                            .thenComparingLong(reply -> reply.extent().commitIndex()));
            boolean awaitsPreferred = platform.nanoTime() < preferredUntilNanos
                    && current.stream().anyMatch(isPreferred);
            if (best.isPresent() && (isPreferred.test(best.get()) || !awaitsPreferred)) {
                intact =
                        current.stream().filter(reply -> reply.extent().sound()).toList();
                return best.get();
            } else if (refusal.isPresent()) {
                throw new UnusableBackupException(refusal.get() + ".");
            } else if (platform.nanoTime() > deadlineNanos
                    && !current.isEmpty()
                    && current.stream().noneMatch(reply -> reply.extent().sound())) {
                throw new UnusableBackupException("No replica of " + group
                        + " that replies has a complete state. Its release may skip or refuse stored data, as after a rollback. See \"status "
                        + group + "\" and the warnings in the nodes' logs.");
            } else if (platform.nanoTime() > deadlineNanos) {
                throw new UnusableBackupException(
                        replies.isEmpty()
                                ? "No node of " + group + " at " + addresses()
                                        + " replies to backup requests. Nodes of version 0.1 do not support backups: update one."
                                : "No replica of " + group + " has " + (needsSnapshot ? "a snapshot and " : "")
                                        + "all committed entries up to index " + committed + ". See \"status " + group
                                        + "\".");
            }
            platform.sleep(RETRY_INTERVAL);
        }
    }

    private List<String> addresses() {
        List<String> all = cluster.sourcesOf(group).stream()
                .map(contact -> contact.replaceFirst("~.*", "")) // The suffix identifies an incarnation.
                .distinct()
                .toList();
        return unresponsive.containsAll(all)
                ? all
                : all.stream()
                        .filter(contact -> !unresponsive.contains(contact))
                        .toList();
    }

    /** A busy replica replaces its snapshot while the request to a silent one times out, so it is then asked again. */
    private List<Source> replies() {
        List<String> addresses = addresses();
        List<Source> first = replies(addresses);
        if (first.size() == addresses.size()) {
            return first;
        }
        List<Source> second = replies(first.stream().map(Source::contact).toList());
        return second.size() == first.size() ? second : first;
    }

    private List<Source> replies(List<String> addresses) {
        List<CompletableFuture<Optional<Source>>> asked = new ArrayList<>();
        for (String contact : addresses) {
            asked.add(cluster.<Extent>ask(contact, reply -> new GetExtent(group, reply), timeout)
                    .thenApply(extent -> new Source(
                            contact,
                            extent,
                            Optional.of(extent.snapshot())
                                    .filter(bytes -> bytes.length > 0)
                                    .map(BackupLayout::toSnapshot)))
                    .handle((source, failure) -> {
                        OperatorRefusedException.reasonIn(failure).ifPresent(reason -> refusal = Optional.of(reason));
                        if (source == null) {
                            silent.add(contact);
                        }
                        return Optional.ofNullable(source);
                    })
                    .toCompletableFuture());
        }
        return asked.stream().flatMap(reply -> platform.join(reply).stream()).toList();
    }

    private <T> T request(Source source, Function<ActorRef<T>, KeeperMessage> message) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return platform.join(cluster.<T>ask(source.contact(), message, timeout));
            } catch (CompletionException e) {
                boolean isTimeout = e.getCause() instanceof TimeoutException;
                if (isTimeout && attempt < MAX_REQUEST_ATTEMPTS) {
                    continue; // The message may have been lost.
                }
                throw new UnusableBackupException(
                        "The node at " + source.contact() + ", from which " + group + " was being copied, "
                                + (isTimeout ? "did not reply in time" : "failed: " + e.getCause()) + ". Try again.",
                        e);
            }
        }
    }

    /**
     * Returns whether the log of {@code source} has all entries after {@code last}, the end of the base backup. The
     * storage ids are compared to make sure that the base backup is of the same group, and not of an earlier one with
     * the same name.
     */
    private boolean reachesBackTo(Source source, LogPosition last, Configuration baseConfiguration) throws IOException {
        Extent extent = source.extent();
        boolean isSameGroup = BackupSourceSelector.shareStorage(baseConfiguration, source.configuration());
        if (!isSameGroup || last.index() < extent.base().index() || last.index() > extent.commitIndex()) {
            return false;
        } else if (last.index() == extent.base().index()) {
            return last.equals(extent.base());
        }
        Entries found = request(source, replyTo -> new GetEntries(group, last.index(), last.index(), replyTo));
        List<EntryBatch> batches = BackupLayout.toBatches(found.batches());
        return found.firstIndex() == last.index()
                && !batches.isEmpty()
                && batches.getFirst().first().equals(last);
    }

    /**
     * Writes a section with what the group's {@code earlier} ones lack. Returns false if the log was compacted or the snapshot replaced during the
     * copy, or if another replica is the better source.
     */
    boolean write(BackupWriter writer, Source source, Optional<Ending> earlier, SnapshotPolicy policy)
            throws IOException {
        if (earlier.isEmpty() || mayHaveMoreFields(source, earlier.get().fingerprint())) {
            return writeWithSnapshot(writer, source, SectionBase.NONE, LogFingerprint.NONE);
        }
        LogPosition last = earlier.get().last();
        Optional<SectionBase> base = earlier.get().baseFor(source.configuration());
        long snapshotIndex =
                source.snapshot().map(info -> info.position().index()).orElse(0L);
        boolean isNewer = snapshotIndex > base.map(SectionBase::snapshotIndex).orElse(0L);
        LogFingerprint chain = earlier.get().fingerprint();
        LogComparison comparison = comparisonWith(source);
        boolean isSameBackup = policy == SnapshotPolicy.ALWAYS;
        boolean reachesBack = reachesBackTo(source, last, earlier.get().configuration())
                && (isSameBackup || comparison.hasSameCommands(chain, last.index()));
        boolean wantsSnapshot = switch (policy) {
            case NEVER -> false;
            case IF_PURGED -> snapshotIndex > chain.snapshotIndex() && erasureIndex(source) > chain.snapshotIndex();
            case IF_NEWER -> isNewer;
            case ALWAYS -> true;
        };
        if (reachesBack && !wantsSnapshot) {
            return writeIncrement(writer, source, earlier.get());
        }
        // Without kept events, a snapshot beyond the base needs nothing from it.
        boolean continues = base.isPresent()
                && isNewer
                && BackupSourceSelector.shareStorage(earlier.get().configuration(), source.configuration())
                && (snapshotIndex > last.index()
                        ? (reachesBack
                                        || (isSameBackup
                                                ? isCompacted(source, last.index())
                                                : comparison.hasSameEvents(
                                                        chain,
                                                        last.index(),
                                                        base.get().historyIndex())))
                                && historyPage(source, snapshotIndex).isPresent()
                        : reachesBack);
        return (continues && !losesErasure(source, base.orElseThrow()))
                ? writeWithSnapshot(writer, source, base.orElseThrow(), chain)
                : writeWithSnapshot(writer, source, SectionBase.NONE, LogFingerprint.NONE);
    }

    /** Returns whether the source may have a field that the chain's snapshot lacks, as after the rollback of a canary. No log entry has those values. */
    private boolean mayHaveMoreFields(Source source, LogFingerprint chain) throws IOException {
        return !chain.removedFields().isEmpty()
                && !chain.hasSnapshot(source.snapshot())
                && !snapshotOf(source).removedFields().orElse(List.of()).containsAll(chain.removedFields());
    }

    /** Returns whether the next attempt gets a source with some of the {@code removed} fields. The source is changed at most once. */
    private boolean selectMoreComplete(Source source, List<Integer> removed) throws IOException {
        if (removed.isEmpty() || moreComplete.isPresent()) {
            return false;
        }
        for (Source other : intact) {
            List<Integer> fields = other.equals(source)
                    ? removed
                    : snapshotOf(other).removedFields().orElse(removed);
            if (removed.containsAll(fields) && !fields.containsAll(removed)) {
                moreComplete = Optional.of(other.extent().node());
                return true;
            }
        }
        return false;
    }

    /** The result has no bytes if the source has no snapshot. */
    private RemoteSnapshot snapshotOf(Source source) {
        return new RemoteSnapshot(
                source.snapshot().map(SnapshotInfo::lengthBytes).orElse(0L),
                offset -> fetchChunk(source, source.extent().snapshot(), offset).bytes());
    }

    private LogComparison comparisonWith(Source source) {
        return new LogComparison(
                source,
                (first, last) -> request(source, replyTo -> new GetEntries(group, first, last, replyTo)),
                this::historyPage);
    }

    /** Returns an upper bound of the index of the last erasure in the source's snapshot. */
    private long erasureIndex(Source source) {
        long snapshotIndex =
                source.snapshot().map(info -> info.position().index()).orElse(0L);
        return snapshotIndex == 0
                ? 0
                : requireNonNullElse(
                        erasureIndexes.computeIfAbsent(source, _ -> askErasureIndex(source.contact(), snapshotIndex)),
                        snapshotIndex);
    }

    /** Returns null if the replica does not reply. */
    private @Nullable Long askErasureIndex(String contact, long lastIndex) {
        try {
            return platform.join(cluster.erasureIndex(group, contact, lastIndex, timeout));
        } catch (CompletionException _) {
            silent.add(contact);
            return null;
        }
    }

    /** Returns false if a replica confirms that the log has no erasure after {@code afterIndex}, up to {@code lastIndex}. */
    boolean mayHaveErasure(long afterIndex, long lastIndex) {
        return afterIndex < lastIndex
                && addresses().stream()
                        .allMatch(contact ->
                                requireNonNullElse(askErasureIndex(contact, lastIndex), lastIndex) > afterIndex);
    }

    /** Returns whether the event of an erasure may no longer be kept, without which a last copy cannot filter the pages of {@code base}. */
    private boolean losesErasure(Source source, SectionBase base) throws IOException {
        long next = base.historyIndex() + 1;
        return next > 1
                && erasureIndex(source) >= next
                && historyPage(source, next)
                        .filter(page -> page.firstIndex() <= next)
                        .isEmpty();
    }

    private boolean isCompacted(Source source, long index) throws IOException {
        return this.<Entries>request(source, replyTo -> new GetEntries(group, index, index, replyTo))
                        .firstIndex()
                > index;
    }

    private GroupSectionHeader headerOf(Source source, LogPosition after) {
        return new GroupSectionHeader(group, new NodeId(source.extent().node()), after, source.configuration());
    }

    private boolean writeIncrement(BackupWriter writer, Source source, Ending earlier) throws IOException {
        LogPosition after = earlier.last();
        Optional<SectionBase> base = earlier.baseFor(source.configuration());
        GroupSectionHeader header = headerOf(source, after);
        writer.startGroup(header, base.orElse(SectionBase.NONE));
        Optional<LogPosition> last = writeEntries(writer, source, after, Optional.empty());
        if (last.isPresent()) {
            writer.endGroup(last.get(), earlier.fingerprint());
            writer.setEnd(header, last.get(), base);
        }
        return last.isPresent();
    }

    private boolean writeWithSnapshot(BackupWriter writer, Source source, SectionBase base, LogFingerprint chain)
            throws IOException {
        GroupSectionHeader header = headerOf(source, LogPosition.ZERO);
        writer.startGroup(header, base);
        Optional<SnapshotInfo> snapshot = source.snapshot();
        SectionBase next =
                snapshot.map(info -> base.withSnapshot(info.position())).orElse(base);
        lastKeepAliveNanos = 0;
        if (snapshot.isPresent()) {
            writer.record(BackupFormat.SNAPSHOT, BackupLayout.ofSnapshot(snapshot.get()));
        }
        Optional<LogPosition> last = writeEntries(writer, source, next.last(), snapshot);
        RemoteSnapshot content = snapshotOf(source);
        if (last.isEmpty() || (snapshot.isPresent() && !writeSnapshot(writer, source, snapshot.get(), content))) {
            return false;
        }
        Optional<List<Integer>> removedFields = content.removedFields();
        if (removedFields.isEmpty() || selectMoreComplete(source, removedFields.get())) {
            return false;
        }
        writer.endGroup(
                last.get(),
                comparisonWith(source)
                        .fingerprint(chain, next.last().index())
                        .withErasure(erasureIndex(source))
                        .withRemovedFields(removedFields.get()));
        writer.setEnd(header, last.get(), Optional.of(next));
        List<Source> sources =
                Stream.concat(Stream.of(source), intact.stream()).distinct().toList();
        new EventHistoryCopier(this::historyPage, sources)
                .copy(base.historyIndex() + 1, next.snapshotIndex(), page -> writer.history(header, page, base));
        return true;
    }

    /**
     * Appends the committed entries after {@code end}, at most up to {@code lastIndex}. Any replica that still has them can serve them.
     *
     * @return false if they are compacted
     */
    boolean extend(BackupWriter writer, GroupSectionHeader end, long lastIndex) throws IOException {
        Source best = source(false, Optional.empty());
        long target = Math.min(lastIndex, best.extent().commitIndex());
        Source source = Stream.concat(Stream.of(best), intact.stream())
                .filter(replica -> replica.extent().commitIndex() >= target
                        && replica.extent().base().index() <= end.after().index())
                .findFirst()
                .orElse(best);
        boolean isSameLog = reachesBackTo(source, end.after(), end.configuration());
        for (LogPosition reached = end.after(); reached.index() < target; ) {
            long next = reached.index() + 1;
            Entries found = request(source, replyTo -> new GetEntries(group, next, target, replyTo));
            List<EntryBatch> batches = BackupLayout.toBatches(found.batches());
            if (!isSameLog || found.firstIndex() != next || batches.isEmpty()) {
                return false;
            }
            GroupSectionHeader header = new GroupSectionHeader(group, end.source(), reached, source.configuration());
            reached = batches.getLast().last();
            writer.tail(header, found.batches(), reached);
        }
        return true;
    }

    private Optional<EventPage> historyPage(Source source, long index) throws IOException {
        Entries reply = request(source, replyTo -> new GetEntries(group, index, GetEntries.EVENT_HISTORY, replyTo));
        return Optional.of(reply.batches()).filter(bytes -> bytes.length > 0).map(EventPage::ofBytes);
    }

    private Optional<LogPosition> writeEntries(
            BackupWriter writer, Source source, LogPosition before, Optional<SnapshotInfo> snapshot)
            throws IOException {
        long lastIndex = source.extent().commitIndex();
        LogPosition reached = before;
        while (reached.index() < lastIndex) {
            if (snapshot.isPresent() && !keepSnapshotAlive(source, snapshot.get())) {
                return Optional.empty();
            }
            long next = reached.index() + 1;
            Entries found = request(source, replyTo -> new GetEntries(group, next, lastIndex, replyTo));
            List<EntryBatch> batches = BackupLayout.toBatches(found.batches());
            if (found.firstIndex() != next || batches.isEmpty()) {
                return Optional.empty();
            }
            writer.record(BackupFormat.ENTRIES, found.batches());
            reached = batches.getLast().last();
        }
        return Optional.of(reached);
    }

    private boolean keepSnapshotAlive(Source source, SnapshotInfo snapshot) throws IOException {
        long now = platform.nanoTime();
        if (snapshot.lengthBytes() == 0 || (lastKeepAliveNanos != 0 && now - lastKeepAliveNanos < KEEP_ALIVE_NANOS)) {
            return true;
        }
        lastKeepAliveNanos = now;
        return fetchChunk(source, BackupLayout.ofSnapshot(snapshot), 0).bytes().length > 0;
    }

    private Piece fetchChunk(Source source, byte[] snapshot, long offset) throws IOException {
        return request(source, replyTo -> new GetPiece(group, snapshot, offset, replyTo));
    }

    /** Pauses for as long as the last step took, to leave capacity for the cluster's clients. */
    private void throttle(long startNanos) {
        platform.sleep(Duration.ofNanos(Math.min(platform.nanoTime() - startNanos, MAX_PAUSE_NANOS)));
    }

    private boolean writeSnapshot(BackupWriter writer, Source source, SnapshotInfo snapshot, RemoteSnapshot content)
            throws IOException {
        ManifestPrefix prefix = new ManifestPrefix();
        long offset = 0;
        long throttleUntilNanos = platform.nanoTime() + THROTTLE_DURATION_NANOS;
        while (offset < snapshot.lengthBytes()) {
            long startNanos = platform.nanoTime();
            byte[] bytes = content.fetch(offset);
            if (bytes.length == 0) {
                return false;
            }
            writer.record(BackupFormat.CHUNK, bytes);
            prefix.add(ByteString.fromArrayUnsafe(bytes));
            offset += bytes.length;
            if (platform.nanoTime() - throttleUntilNanos < 0) {
                throttle(startNanos);
            }
        }
        return prefix.manifest().isEmpty()
                || leaseFiles(
                        writer,
                        source,
                        snapshot,
                        SnapshotManifest.ofBytes(prefix.manifest().get()));
    }

    /** Returns false if the files are gone, because the snapshot was replaced before its first byte was read. */
    private boolean leaseFiles(BackupWriter writer, Source source, SnapshotInfo snapshot, SnapshotManifest manifest)
            throws IOException {
        writer.addFileOwner(new SnapshotFileCopier.Owner(group, source.contact(), snapshot, manifest));
        long lastOffset = snapshot.lengthBytes() + manifest.sizeBytes() - 1;
        return fetchChunk(source, BackupLayout.ofSnapshot(snapshot), lastOffset).bytes().length > 0;
    }
}
