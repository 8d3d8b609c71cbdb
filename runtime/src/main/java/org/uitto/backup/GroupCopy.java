package org.uitto.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.backup.KeeperMessage.GetExtent;
import org.uitto.backup.KeeperMessage.GetPiece;
import org.uitto.backup.KeeperMessage.Piece;
import org.uitto.backup.internal.BackupCluster;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.tls.internal.OperatorRefusedException;

/**
 * Copies what one replica has on its disk: the snapshot in use, and the committed entries behind it. So nothing has to be made for a backup, and no
 * node has a large state in memory once more. Blocks its thread.
 */
final class GroupCopy {
    static final int MAX_ATTEMPTS = 5;
    private static final int ATTEMPTS_TO_ASK = 2;

    /** How soon the snapshot is asked for again, lest it be written over: less than {@link org.uitto.log.store.SnapshotStorage} keeps it for. */
    private static final long TOUCH_NANOS = Duration.ofSeconds(3).toNanos();

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final long LONGEST_REST_NANOS = Duration.ofMillis(100).toNanos();

    /** Then a copy is made without rest: while a node's snapshot is read, its log grows. */
    private static final long RESTS_FOR_NANOS = Duration.ofSeconds(60).toNanos();

    /** Whose data are copied, and up to where they were committed. */
    record Source(String contact, Extent extent, Optional<SnapshotInfo> snapshot) {
        Configuration configuration() {
            return Configuration.ofBytes(extent.configuration());
        }
    }

    private final BackupCluster reach;
    private final GroupId group;
    private final Duration timeout;
    private final Set<String> silent;
    private long touchedNanos;

    /** The intact replicas that replied when the source was chosen. */
    private List<Source> intact = List.of();

    private volatile Optional<String> refusal = Optional.empty();

    /** @param silent where nobody has answered a moment ago: with many groups it would take hours to ask there for each */
    GroupCopy(BackupCluster reach, GroupId group, Duration timeout, Set<String> silent) {
        this.silent = Set.copyOf(silent);
        this.reach = reach;
        this.group = group;
        this.timeout = timeout;
    }

    /** A replica that has all that was acknowledged before this was called: one that does not lead, if there is one, for it has less to do. */
    Source source() throws IOException {
        long committed;
        try {
            committed = reach.committedIndex(group).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new UnusableBackupException(
                    "Nobody leads " + group + ", so nobody can tell what was acknowledged: "
                            + String.valueOf(e.getCause())
                            + ". If more than half of its nodes are lost, see \"recover\".",
                    e);
        }
        long untilNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<Source> answers = answers();
            List<Source> current = CurrentHistory.among(group, answers);
            Optional<Source> best = current.stream()
                    .filter(answer -> answer.extent().sound() && answer.extent().commitIndex() >= committed)
                    .max(Comparator.comparing(
                                    (Source answer) -> !answer.extent().leads())
                            .thenComparing(answer -> answer.extent().commitIndex()));
            if (best.isPresent()) {
                intact = current.stream()
                        .filter(answer -> answer.extent().sound())
                        .toList();
                return best.get();
            } else if (refusal.isPresent()) {
                throw new UnusableBackupException(refusal.get() + ".");
            } else if (System.nanoTime() > untilNanos) {
                throw new UnusableBackupException(
                        answers.isEmpty()
                                ? "No node of " + group + " at " + contacts()
                                        + " answers questions for a backup. Nodes of version 0.1 can't: update one."
                                : "No replica of " + group + " has all that is committed, up to index " + committed
                                        + ". See \"status " + group + "\".");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private List<String> contacts() {
        List<String> all = reach.contactsOf(group).stream()
                .map(contact -> contact.replaceFirst("~.*", "")) // What follows names a start.
                .distinct()
                .toList();
        return silent.containsAll(all)
                ? all
                : all.stream().filter(contact -> !silent.contains(contact)).toList();
    }

    private List<Source> answers() {
        List<CompletableFuture<Optional<Source>>> asked = new ArrayList<>();
        for (String contact : contacts()) {
            asked.add(reach.<Extent>ask(contact, answer -> new GetExtent(group, answer), timeout)
                    .thenApply(extent -> new Source(
                            contact,
                            extent,
                            Optional.of(extent.snapshot())
                                    .filter(bytes -> bytes.length > 0)
                                    .map(BackupLayout::toSnapshot)))
                    .handle((source, failure) -> {
                        OperatorRefusedException.reasonIn(failure).ifPresent(reason -> refusal = Optional.of(reason));
                        return Optional.ofNullable(source);
                    })
                    .toCompletableFuture());
        }
        return asked.stream().flatMap(answer -> answer.join().stream()).toList();
    }

    private <T> T answer(Source source, Function<ActorRef<T>, KeeperMessage> question) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return reach.<T>ask(source.contact(), question, timeout)
                        .toCompletableFuture()
                        .join();
            } catch (CompletionException e) {
                boolean isSilent = e.getCause() instanceof TimeoutException;
                if (isSilent && attempt < ATTEMPTS_TO_ASK) {
                    continue; // A message may get lost.
                }
                throw new UnusableBackupException(
                        "The node at " + source.contact() + ", from which " + group + " was copied, "
                                + (isSilent ? "did not answer in time" : "has failed: " + e.getCause())
                                + ". Try again.",
                        e);
            }
        }
    }

    /**
     * Whether the log of {@code source} has all that follows {@code last}, the end of an earlier backup. That must be of the same group, not of one
     * that had its name: so it is compared which storages took part.
     */
    boolean reachesBackTo(Source source, LogPosition last, Configuration then) throws IOException {
        Extent extent = source.extent();
        boolean isSameGroup = CurrentHistory.shareStorage(then, source.configuration());
        if (!isSameGroup || last.index() < extent.base().index() || last.index() > extent.commitIndex()) {
            return false;
        } else if (last.index() == extent.base().index()) {
            return last.equals(extent.base());
        }
        Entries found = answer(source, replyTo -> new GetEntries(group, last.index(), last.index(), replyTo));
        List<EntryBatch> batches = BackupLayout.toBatches(found.batches());
        return found.firstIndex() == last.index()
                && !batches.isEmpty()
                && batches.get(0).first().equals(last);
    }

    /** Writes all of the group, or what follows {@code after}; false if the log or the snapshot went away meanwhile. */
    boolean write(BackupWriter writer, Source source, LogPosition after) throws IOException {
        boolean isWhole = after.equals(LogPosition.ZERO);
        GroupLabel label = new GroupLabel(group, new NodeId(source.extent().node()), after, source.configuration());
        writer.record(BackupFormat.GROUP, label.toBytes());
        Optional<SnapshotInfo> snapshot = isWhole ? source.snapshot() : Optional.empty();
        LogPosition before = snapshot.map(SnapshotInfo::position).orElse(after);
        touchedNanos = 0;
        if (snapshot.isPresent()) {
            writer.record(BackupFormat.SNAPSHOT, BackupLayout.ofSnapshot(snapshot.get()));
        }
        Optional<LogPosition> last = writeEntries(writer, source, before, snapshot);
        if (last.isEmpty() || (snapshot.isPresent() && !writeSnapshot(writer, source, snapshot.get()))) {
            return false;
        }
        writer.endGroup(last.get());
        if (snapshot.isPresent()) {
            List<Source> sources =
                    Stream.concat(Stream.of(source), intact.stream()).distinct().toList();
            new HistoryCopy(this::historyPage, sources).copy(before.index(), page -> writer.history(label, page));
        }
        return true;
    }

    private Optional<EventPage> historyPage(Source source, long index) throws IOException {
        Entries reply = answer(source, replyTo -> new GetEntries(group, index, GetEntries.EVENT_HISTORY, replyTo));
        return Optional.of(reply.batches()).filter(bytes -> bytes.length > 0).map(EventPage::ofBytes);
    }

    private Optional<LogPosition> writeEntries(
            BackupWriter writer, Source source, LogPosition before, Optional<SnapshotInfo> snapshot)
            throws IOException {
        long lastIndex = source.extent().commitIndex();
        LogPosition reached = before;
        while (reached.index() < lastIndex) {
            if (snapshot.isPresent() && !isStillThere(source, snapshot.get())) {
                return Optional.empty();
            }
            long next = reached.index() + 1;
            Entries found = answer(source, replyTo -> new GetEntries(group, next, lastIndex, replyTo));
            List<EntryBatch> batches = BackupLayout.toBatches(found.batches());
            if (found.firstIndex() != next || batches.isEmpty()) {
                return Optional.empty();
            }
            writer.record(BackupFormat.ENTRIES, found.batches());
            reached = batches.get(batches.size() - 1).last();
        }
        return Optional.of(reached);
    }

    private boolean isStillThere(Source source, SnapshotInfo snapshot) throws IOException {
        long now = System.nanoTime();
        if (snapshot.lengthBytes() == 0 || (touchedNanos != 0 && now - touchedNanos < TOUCH_NANOS)) {
            return true;
        }
        touchedNanos = now;
        return piece(source, BackupLayout.ofSnapshot(snapshot), 0).bytes().length > 0;
    }

    private Piece piece(Source source, byte[] snapshot, long offset) throws IOException {
        return answer(source, replyTo -> new GetPiece(group, snapshot, offset, replyTo));
    }

    /** For as long as the last step took, since the cluster answers others meanwhile. */
    private static void rest(long begunNanos) {
        LockSupport.parkNanos(Math.min(System.nanoTime() - begunNanos, LONGEST_REST_NANOS));
    }

    private boolean writeSnapshot(BackupWriter writer, Source source, SnapshotInfo snapshot) throws IOException {
        byte[] name = BackupLayout.ofSnapshot(snapshot);
        long offset = 0;
        long restsUntilNanos = System.nanoTime() + RESTS_FOR_NANOS;
        while (offset < snapshot.lengthBytes()) {
            long begunNanos = System.nanoTime();
            byte[] bytes = piece(source, name, offset).bytes();
            if (bytes.length == 0) {
                return false;
            }
            writer.record(BackupFormat.PIECE, bytes);
            offset += bytes.length;
            if (System.nanoTime() - restsUntilNanos < 0) {
                rest(begunNanos);
            }
        }
        return true;
    }
}
