package org.uitto.log.store;

import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.damage.DamagedEvents;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoLimits;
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
import org.uitto.log.internal.LogWindow;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StorageRecord;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;

/**
 * Makes one node's log of one group durable. Term, vote and entries share one persistence id, so their order is total:
 * whoever knows a write to be durable knows it of all earlier ones.
 *
 * <p>One event is under way at a time; the writes that come meanwhile become the next, or several that are stored all or not at all
 * if one would be larger than {@code uitto.kryo.limits} allow. Nothing is ever tried again: after
 * a failure the state of the disk is unknown, and the store says {@link LogFailed} and stops.
 *
 * <p>When the log was compacted, the events that hold nothing else any more are deleted from the journal. What must outlive
 * them (term, vote, the number of this start) is written again with the compaction, in one event.
 */
@InternalApi
public final class LogStore extends AbstractPersistentActor {
    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    /** The setting that names the journal plugin. */
    public static final String JOURNAL_SETTING = "uitto.log.journal";

    /**
     * Asks for mutations to be made durable, behind all that was asked before.
     *
     * @param number counts up from 1 with each write
     */
    public record Write(long number, List<LogMutation> mutations) implements NoSerializationVerificationNeeded {
        public Write {
            mutations = List.copyOf(mutations);
        }
    }

    private final String persistenceId;
    private final LongSupplier chance;
    private final ActorRef<? super LogNotice> owner;
    private final KryoLimits limits;
    private final UnaryOperator<Logger> log;

    // While recovering: what is being recovered, and up to which event.
    private final Replay replay = new Replay();
    private LogWindow recovering = new LogWindow();
    private long replayedTo;

    // What is durable.
    private final JournalRetention extent = new JournalRetention();
    private final LogMetadata durable = new LogMetadata();

    // What gathers while a write is under way.
    private List<LogMutation> gathered = new ArrayList<>();
    private long gatheredNumber;
    private LogMetadata newest = new LogMetadata();
    private long deletedTo;
    private int eventsUnderWay;

    private LogStore(
            String persistenceId, LongSupplier chance, ActorRef<? super LogNotice> owner, UnaryOperator<Logger> log) {
        this.persistenceId = persistenceId;
        this.chance = chance;
        this.owner = owner;
        this.limits = KryoCodec.get(getContext().getSystem()).limits();
        this.log = log;
    }

    /**
     * How to make a store of a log.
     *
     * @param persistenceId as {@link #persistenceId(GroupId, NodeId, int)} says
     * @param chance draws numbers, any of 64 bits, to name a new storage and this start
     * @param owner gets the notices
     */
    public static Props props(String persistenceId, LongSupplier chance, ActorRef<? super LogNotice> owner) {
        return props(persistenceId, chance, owner, UnaryOperator.identity());
    }

    /**
     * The same for a store that says elsewhere what goes wrong.
     *
     * @param log where, given the log that is its own
     */
    public static Props props(
            String persistenceId, LongSupplier chance, ActorRef<? super LogNotice> owner, UnaryOperator<Logger> log) {
        return Props.create(LogStore.class, () -> new LogStore(persistenceId, chance, owner, log));
    }

    /**
     * The persistence id under which a journal keeps {@code node}'s log of {@code group}.
     *
     * @param generation 1, and one more for each log that was damaged and given up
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
    public String journalPluginId() {
        // Called by the superclass's constructor, when no field of this class is set yet.
        return getContext().getSystem().settings().config().getString(JOURNAL_SETTING);
    }

    @Override
    public String snapshotPluginId() {
        return "pekko.persistence.no-snapshot-store";
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none());
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(LogMutations.class, this::replay)
                .match(RecoveryCompleted.class, completed -> start())
                .build();
    }

    private void replay(LogMutations event) {
        checkNothingIsMissingBefore(lastSequenceNr());
        replayedTo = lastSequenceNr();
        for (LogMutation mutation : event.mutations()) {
            mutation.accept(replay);
            nowDurable(mutation);
        }
    }

    /** Does to the log that is being read back what was done to it. */
    private final class Replay implements LogMutation.Handler {
        @Override
        public void onStarted(Started started) {} // Nothing of the log, as the next two.

        @Override
        public void onStorageSaved(StorageSaved changed) {}

        @Override
        public void onTermAndVoteSaved(TermAndVoteSaved changed) {}

        @Override
        public void onEntriesAppended(EntriesAppended appended) {
            beginBehind(appended.prev());
            beginAgainBehind(appended.prev());
            recovering.apply(appended);
        }

        @Override
        public void onPrefixCompacted(PrefixCompacted compacted) {
            beginBehind(compacted.base());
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

    /** A prefix was deleted with a compaction; but from there on events have been written without a gap. */
    private void checkNothingIsMissingBefore(long sequenceNr) {
        if (replayedTo > 0 && sequenceNr != replayedTo + 1) {
            throw new MissingEventsException(
                    persistenceId, "behind sequence number " + replayedTo + " it goes on with " + sequenceNr);
        }
    }

    /**
     * If the log that was read so far does not reach to {@code base}, then what lies between was compacted by a later event,
     * and its events were deleted: the log begins there.
     */
    private void beginBehind(LogPosition base) {
        if (base.index() > recovering.last().index()) {
            recovering = new LogWindow(base);
        }
    }

    /**
     * If entries follow {@code prev} though the log that was read so far begins behind it, then all of that was cut off by them. Their
     * event was kept, and has it all; those before it were not.
     */
    private void beginAgainBehind(LogPosition prev) {
        if (prev.index() < recovering.base().index() && recovering.snapshot().isEmpty()) {
            recovering = new LogWindow(prev);
        }
    }

    /** A peer must be able to tell this start from all before it: it is counted on disk before anything else is said. */
    private void start() {
        long snapshotIndex = recovering
                .snapshot()
                .map(StoredSnapshot::position)
                .orElse(LogPosition.ZERO)
                .index();
        if (replayedTo > 0 && lastSequenceNr() > replayedTo) {
            refuse("it ends with sequence number " + replayedTo + ", though " + lastSequenceNr() + " was written");
            return;
        } else if (snapshotIndex < recovering.base().index()) {
            refuse("it begins behind " + recovering.base() + ", but no snapshot reaches further than index "
                    + snapshotIndex);
            return;
        }
        StorageRecord known = durable.storage();
        StorageRecord own = known == null ? StorageRecord.begun(StorageId.drawn(chance.getAsLong())) : known;
        NodeIncarnation start = new NodeIncarnation(own.own(), incarnation() + 1, (int) chance.getAsLong());
        List<LogMutation> mutations = new ArrayList<>(List.of(new Started(start.incarnation(), start.nonce())));
        if (known == null) {
            mutations.add(new StorageSaved(own));
        }
        persistAsync(new LogMutations(mutations), event -> {
            event.mutations().forEach(this::nowDurable);
            newest = durable.copy();
            LogWindow log = recovering;
            recovering = new LogWindow();
            owner.tell(new Recovered(log, durable.saved(), own, start));
        });
    }

    private long incarnation() {
        Started before = durable.start();
        return before == null ? 0 : before.incarnation();
    }

    private void refuse(String what) {
        failed("can't be read back", new MissingEventsException(persistenceId, what));
        getContext().stop(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Write.class, this::write)
                .match(DeleteMessagesSuccess.class, deleted -> {}) // Nothing waits for it.
                .match(DeleteMessagesFailure.class, this::notDeleted)
                .build();
    }

    private void notDeleted(DeleteMessagesFailure failure) {
        log.apply(LOG)
                .warn(
                        "The journal {} did not delete what the log {} no longer needs, up to sequence number {}; the next"
                                + " compaction deletes it with the rest.",
                        journalPluginId(),
                        persistenceId,
                        failure.toSequenceNr(),
                        failure.cause());
    }

    private void write(Write write) {
        for (LogMutation mutation : write.mutations()) {
            gathered.add(mutation);
            mutation.accept(newest);
            if (mutation instanceof PrefixCompacted || mutation instanceof SnapshotInstalled) {
                sayAgain();
            }
        }
        gatheredNumber = write.number();
        if (eventsUnderWay == 0) {
            writeGathered();
        }
    }

    /** What the events hold that may be deleted now, beside entries. */
    private void sayAgain() {
        gathered.add(new TermAndVoteSaved(newest.saved()));
        gathered.add(Objects.requireNonNull(newest.start()));
        gathered.add(new StorageSaved(Objects.requireNonNull(newest.storage())));
    }

    private void writeGathered() {
        long number = gatheredNumber;
        List<LogMutations> events = MutationSplitter.of(gathered, limits);
        gathered = new ArrayList<>();
        eventsUnderWay = events.size();
        persistAllAsync(events, written -> {
            written.mutations().forEach(this::nowDurable);
            eventsUnderWay--;
            if (eventsUnderWay == 0) {
                allWritten(number);
            }
        });
    }

    private void allWritten(long number) {
        owner.tell(new Persisted(number, durable.last(), durable.saved()));
        deleteCompacted();
        if (!gathered.isEmpty()) {
            writeGathered();
        }
    }

    private void nowDurable(LogMutation mutation) {
        extent.stored(lastSequenceNr(), mutation);
        mutation.accept(durable);
    }

    /** What the journal need not keep any longer goes; nothing waits for that. */
    private void deleteCompacted() {
        long deletableTo = extent.deletableTo();
        if (deletableTo > deletedTo) {
            deletedTo = deletableTo;
            deleteMessages(deletableTo);
        }
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        failed("can't be read back", cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        failed("can't be written, at sequence number " + seqNr, cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        failed("was refused by the journal, at sequence number " + seqNr, cause);
        getContext().stop(getSelf());
    }

    private void failed(String what, Throwable cause) {
        String reason = "The log " + persistenceId + " in journal " + journalPluginId() + " " + what + ": "
                + (cause instanceof FileSystemException ? cause : cause.getMessage()); // Its message is the file alone.
        boolean isDamaged = DamagedEvents.in(cause)
                .flatMap(DamagedEvents::persistenceId)
                .filter(persistenceId::equals)
                .isPresent();
        owner.tell(new LogFailed(reason, cause, isDamaged));
    }
}
