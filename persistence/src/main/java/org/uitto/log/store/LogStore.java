package org.uitto.log.store;

import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.damage.DamagedEvents;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.log.store.internal.LogJournalActor;
import org.uitto.log.store.internal.PartMarker;

/**
 * Persists one replica's log. Term, vote and entries share one persistence id, so they are totally ordered: if a write
 * is durable, so are all earlier ones.
 *
 * <p>One journal write is in flight at a time, except for a {@link Rewrite}. The writes that arrive meanwhile form the next event, or several events
 * that are stored atomically if one would exceed {@code uitto.kryo.limits}. Nothing is retried: after a failure the
 * state of the disk is unknown, so the store sends {@link LogFailed} and stops.
 *
 * <p>After a compaction, the events that are no longer needed are deleted from the journal. The state that must outlive
 * them (term, vote, incarnation and storage record) is rewritten together with the compaction.
 */
@InternalApi
public final class LogStore extends LogJournalActor {
    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    /** The setting that names the journal plugin. */
    public static final String JOURNAL_SETTING = "uitto.log.journal";

    /**
     * Requests that mutations be made durable, after all earlier writes.
     *
     * @param number increases with each write, from 1
     */
    public record Write(long number, List<LogMutation> mutations) implements NoSerializationVerificationNeeded {
        public Write {
            mutations = List.copyOf(mutations);
        }
    }

    /**
     * Requests that the journal keep no bytes of the entries up to the base of {@code compaction}, after all earlier
     * writes. A journal event may hold entries from both sides of the base, so the later ones are written again. The
     * owner gets no notice, because the log stays the same.
     *
     * @param tail all entries after the base
     * @param deleted completes when the earlier journal events are deleted
     */
    public record Rewrite(PrefixCompacted compaction, List<EntryBatch> tail, CompletableFuture<Void> deleted)
            implements NoSerializationVerificationNeeded {}

    private final String persistenceId;
    private final LongSupplier random;
    private final ActorRef<? super LogNotice> owner;
    private final KryoLimits limits;
    private final UnaryOperator<Logger> log;

    // During recovery: the log so far, and the last event replayed.
    private final Replay replay = new Replay();
    private InMemoryLog recovering = new InMemoryLog();
    private long replayedTo;
    private boolean isRetired;

    // The durable state.
    private final JournalRetention retention = new JournalRetention();
    private final LogMetadata durable = new LogMetadata();

    // The mutations that accumulate while a write is in flight.
    private List<LogMutation> pending = new ArrayList<>();
    private long pendingNumber;
    private LogMetadata newest = new LogMetadata();
    private long deletedTo;
    private int eventsInFlight;

    /** The rewrite whose journal events are written or whose predecessors are being deleted. */
    private @Nullable Rewrite rewrite;

    /** The sequence number up to which events must be deleted for {@link #rewrite}. */
    private long rewriteDeletesTo = Long.MAX_VALUE;

    private LogStore(
            String persistenceId, LongSupplier random, ActorRef<? super LogNotice> owner, UnaryOperator<Logger> log) {
        this.persistenceId = persistenceId;
        this.random = random;
        this.owner = owner;
        this.limits = KryoCodec.get(getContext().getSystem()).limits();
        this.log = log;
    }

    /**
     * Returns the props of a log store.
     *
     * @param persistenceId see {@link #persistenceId(GroupId, NodeId, int)}
     * @param random generates 64-bit numbers for the id of a new storage and the nonce of this start
     * @param owner receives the notices
     */
    public static Props props(String persistenceId, LongSupplier random, ActorRef<? super LogNotice> owner) {
        return props(persistenceId, random, owner, UnaryOperator.identity());
    }

    /**
     * Returns the props of a log store with a custom logger.
     *
     * @param log maps the store's own logger to the one to use
     */
    public static Props props(
            String persistenceId, LongSupplier random, ActorRef<? super LogNotice> owner, UnaryOperator<Logger> log) {
        return Props.create(LogStore.class, () -> new LogStore(persistenceId, random, owner, log));
    }

    /**
     * Returns the persistence id of {@code node}'s log of {@code group}.
     *
     * @param generation 1, plus one for each corrupt log that was abandoned
     */
    public static String persistenceId(GroupId group, NodeId node, int generation) {
        return generation == 1
                ? "uitto/" + group + "/" + node
                : "uitto/" + group + "/generation-" + generation + "/" + node;
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(LogMutations.class, this::replay)
                .match(PartMarker.class, _ -> replay(new LogMutations(List.of())))
                .matchEquals(RETIREMENT_MARKER, _ -> isRetired = true)
                .match(RecoveryCompleted.class, _ -> start())
                .build();
    }

    private void replay(LogMutations event) {
        checkNoGapBefore(lastSequenceNr());
        replayedTo = lastSequenceNr();
        for (LogMutation mutation : event.mutations()) {
            mutation.accept(replay);
            onDurable(mutation);
        }
    }

    /** Applies replayed mutations to the log that is being recovered. */
    private final class Replay implements LogMutation.Handler {
        @Override
        public void onStarted(Started started) {} // Does not affect the entries, nor do the next two.

        @Override
        public void onStorageSaved(StorageSaved changed) {}

        @Override
        public void onTermAndVoteSaved(TermAndVoteSaved changed) {}

        @Override
        public void onEntriesAppended(EntriesAppended appended) {
            skipCompactedTo(appended.prev());
            restartIfTruncatedAt(appended.prev());
            recovering.apply(appended);
        }

        @Override
        public void onPrefixCompacted(PrefixCompacted compacted) {
            skipCompactedTo(compacted.base());
            recovering.apply(compacted);
        }

        @Override
        public void onSnapshotInstalled(SnapshotInstalled installed) {
            recovering.apply(installed);
        }

        @Override
        public void onLogDiscarded(LogDiscarded discarded) {
            recovering.apply(discarded);
        }
    }

    /** Checks for gaps. A compaction deletes a prefix, but the remaining events are contiguous. */
    private void checkNoGapBefore(long sequenceNr) {
        if (replayedTo > 0 && sequenceNr != replayedTo + 1) {
            throw new MissingEventsException(
                    persistenceId, "sequence number " + replayedTo + " is followed by " + sequenceNr);
        }
    }

    /**
     * Restarts the log at {@code base} if it does not reach that far: the entries in between were compacted by a later
     * event, and their events deleted.
     */
    private void skipCompactedTo(LogPosition base) {
        if (base.index() > recovering.last().index()) {
            recovering = new InMemoryLog(base);
        }
    }

    /**
     * Restarts the log at {@code prev} if that is before its base: the new entries truncate everything replayed so far.
     * Their event was retained, while the events before it were not.
     */
    private void restartIfTruncatedAt(LogPosition prev) {
        if (prev.index() < recovering.base().index() && recovering.snapshot().isEmpty()) {
            recovering = new InMemoryLog(prev);
        }
    }

    /**
     * Persists the new incarnation before reporting the recovered log, so that peers can distinguish this start from
     * all earlier ones.
     */
    private void start() {
        long snapshotIndex = recovering
                .snapshot()
                .map(StoredSnapshot::position)
                .orElse(LogPosition.ZERO)
                .index();
        if (isRetired) {
            String reason = "The Raft log " + persistenceId + " cannot be used, because \"retire\" was interrupted and"
                    + " may have deleted a part of its entity type or actor. Deploy a release without that, and repeat"
                    + " \"retire\" until it succeeds; see docs/operate/restarts.md.";
            owner.tell(new LogFailed(reason, new IllegalStateException(reason), false));
            getContext().stop(getSelf());
            return;
        } else if (replayedTo > 0 && lastSequenceNr() > replayedTo) {
            failRecovery("it ends with sequence number " + replayedTo + ", but " + lastSequenceNr() + " was written");
            return;
        } else if (snapshotIndex < recovering.base().index()) {
            failRecovery("it starts after " + recovering.base() + ", but no snapshot reaches further than index "
                    + snapshotIndex);
            return;
        }
        StorageRecord known = durable.storage();
        StorageRecord own = known == null ? StorageRecord.initial(StorageId.drawn(random.getAsLong())) : known;
        NodeIncarnation start = new NodeIncarnation(own.own(), incarnation() + 1, (int) random.getAsLong());
        List<LogMutation> mutations = new ArrayList<>(List.of(new Started(start.incarnation(), start.nonce())));
        if (known == null) {
            mutations.add(new StorageSaved(own));
        }
        persistAsync(new LogMutations(mutations), event -> {
            event.mutations().forEach(this::onDurable);
            newest = durable.copy();
            InMemoryLog log = recovering;
            recovering = new InMemoryLog();
            owner.tell(new Recovered(log, durable.saved(), own, start));
        });
    }

    private long incarnation() {
        Started before = durable.start();
        return before == null ? 0 : before.incarnation();
    }

    private void failRecovery(String what) {
        reportFailure("cannot be recovered", new MissingEventsException(persistenceId, what));
        getContext().stop(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Write.class, this::write)
                .match(Rewrite.class, this::rewrite)
                .match(DeleteMessagesSuccess.class, this::onDeleted)
                .match(DeleteMessagesFailure.class, this::onDeleteFailure)
                .build();
    }

    private void onDeleted(DeleteMessagesSuccess deleted) {
        if (rewrite != null && deleted.toSequenceNr() >= rewriteDeletesTo) {
            rewrite.deleted().complete(null);
            rewrite = null;
        }
    }

    private void onDeleteFailure(DeleteMessagesFailure failure) {
        failRewrite(failure.cause());
        log.apply(LOG)
                .warn(
                        "The journal {} failed to delete the compacted events of log {}, up to sequence number {}; the next"
                                + " compaction will retry.",
                        journalPluginId(),
                        persistenceId,
                        failure.toSequenceNr(),
                        failure.cause());
    }

    private void write(Write write) {
        for (LogMutation mutation : write.mutations()) {
            pending.add(mutation);
            mutation.accept(newest);
            if (mutation instanceof PrefixCompacted || mutation instanceof SnapshotInstalled) {
                rewriteMetadata();
            }
        }
        pendingNumber = write.number();
        if (eventsInFlight == 0) {
            writePending();
        }
    }

    private void rewrite(Rewrite request) {
        failRewrite(new IllegalStateException(
                "The rewrite of the Raft log that removes compacted entries from the journal was canceled,"
                        + " because a newer one has started"));
        rewrite = request;
        rewriteDeletesTo = Long.MAX_VALUE;
        if (!pending.isEmpty()) {
            writePending(); // Separately, because a journal may keep an atomic write until all of it is deleted.
        }
        if (!request.tail().isEmpty()) {
            pending.add(new EntriesAppended(request.compaction().base(), request.tail()));
        }
        pending.add(request.compaction());
        rewriteMetadata();
        persistPending(() -> {
            if (request.equals(rewrite)) {
                rewriteDeletesTo = retention.deletableTo();
                deletedTo = Math.max(deletedTo, rewriteDeletesTo);
                deleteMessages(rewriteDeletesTo);
            }
        });
    }

    private void failRewrite(Throwable cause) {
        if (rewrite != null) {
            rewrite.deleted().completeExceptionally(cause);
            rewrite = null;
        }
    }

    /** Rewrites the state, other than entries, of the events that the compaction allows to delete. */
    private void rewriteMetadata() {
        pending.add(new TermAndVoteSaved(newest.saved()));
        pending.add(Objects.requireNonNull(newest.start()));
        pending.add(new StorageSaved(Objects.requireNonNull(newest.storage())));
    }

    private void writePending() {
        long number = pendingNumber;
        persistPending(() -> {
            owner.tell(new Persisted(number, durable.last(), durable.saved()));
            deleteCompacted();
        });
    }

    /** Writes the pending mutations atomically. */
    private void persistPending(Runnable onWritten) {
        List<LogMutations> events = MutationSplitter.of(pending, limits);
        pending = new ArrayList<>();
        eventsInFlight += events.size();
        int[] remaining = {events.size()};
        persistAllAsync(events, written -> {
            written.mutations().forEach(this::onDurable);
            eventsInFlight--;
            if (--remaining[0] == 0) {
                onWritten.run();
            }
            if (eventsInFlight == 0 && !pending.isEmpty()) {
                writePending();
            }
        });
    }

    private void onDurable(LogMutation mutation) {
        retention.onStored(lastSequenceNr(), mutation);
        mutation.accept(durable);
    }

    /** Deletes the events that are no longer needed, asynchronously. */
    private void deleteCompacted() {
        long deletableTo = retention.deletableTo();
        if (deletableTo > deletedTo) {
            deletedTo = deletableTo;
            deleteMessages(deletableTo);
        }
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        reportFailure("cannot be recovered", cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        reportFailure("cannot be written, at sequence number " + seqNr, cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        reportFailure("was refused by the journal, at sequence number " + seqNr, cause);
        getContext().stop(getSelf());
    }

    private void reportFailure(String what, Throwable cause) {
        String reason = "Storage failure: the Raft log " + persistenceId + " in journal " + journalPluginId() + " "
                + what + ": "
                + (cause instanceof FileSystemException
                        ? cause
                        : cause.getMessage()); // Its message is only the file name.
        boolean isDamaged = DamagedEvents.in(cause)
                .flatMap(DamagedEvents::persistenceId)
                .filter(persistenceId::equals)
                .isPresent();
        owner.tell(new LogFailed(reason, cause, isDamaged));
    }
}
