package org.uitto.internal.hosting;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.uitto.damage.DamagedEvents;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.Tombstone;
import org.uitto.log.store.LogMutations;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.internal.LogJournalActor;
import org.uitto.log.store.internal.PartMarker;

/** Finds out whether the journal has events of a persistence id, and stops. */
final class JournalProbe extends LogJournalActor {
    enum Contents {
        NEVER_WRITTEN,
        DELETED,
        /** It has a {@link PartMarker}, and no entries. Only {@link #ofLog} reports this. */
        PART,
        /** It has events, or cannot be read. */
        EVENTS
    }

    /** Bounds the cost of {@link #ofLog}. A log without entries grows only by a few events at each start. */
    private static final int MAX_EVENTS = 1_000;

    private final String persistenceId;
    private final boolean needsEntries;
    private final CompletableFuture<Contents> result;
    private final IntConsumer onVersion;
    private boolean hasEvents;
    private boolean isPart;
    private int eventCount;

    private JournalProbe(
            String persistenceId, boolean needsEntries, CompletableFuture<Contents> result, IntConsumer onVersion) {
        this.onVersion = onVersion;
        this.persistenceId = persistenceId;
        this.needsEntries = needsEntries;
        this.result = result;
    }

    static Props props(String persistenceId, CompletableFuture<Contents> result) {
        return Props.create(JournalProbe.class, () -> new JournalProbe(persistenceId, false, result, _ -> {}));
    }

    /**
     * Probes this node's log of a group. One without entries, or with only a completed {@link Tombstone}, counts as deleted.
     *
     * @param onVersion receives the protocol version of each configuration at the start of the log
     */
    static CompletionStage<Contents> ofLog(NodeEnvironment environment, GroupId group, IntConsumer onVersion) {
        return ofLog(environment, group, 1, onVersion);
    }

    /** Later generations of a log take precedence. */
    private static CompletionStage<Contents> ofLog(
            NodeEnvironment environment, GroupId group, int generation, IntConsumer onVersion) {
        String logId =
                LogStore.persistenceId(group, environment.settings().node().orElseThrow(), generation);
        CompletableFuture<Contents> probed = new CompletableFuture<>();
        environment.spawn(
                Props.create(JournalProbe.class, () -> new JournalProbe(logId, true, probed, onVersion)),
                "uitto-probe-" + environment.nextIncarnation());
        return probed.thenCompose(contents -> contents == Contents.DELETED || contents == Contents.PART
                ? ofLog(environment, group, generation + 1, onVersion)
                        .thenApply(later -> later == Contents.EVENTS ? later : contents)
                : CompletableFuture.completedFuture(contents));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, needsEntries ? MAX_EVENTS : 1);
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, _ -> report())
                .matchAny(this::onEvent)
                .build();
    }

    private void onEvent(Object event) {
        if (needsEntries && event instanceof PartMarker) {
            isPart = true;
            return;
        }
        eventCount++;
        if (!needsEntries || eventCount == MAX_EVENTS || !(event instanceof LogMutations log)) {
            hasEvents = true;
            return;
        }
        for (LogMutation mutation : log.mutations()) {
            if (mutation instanceof LogMutation.EntriesAppended appended) {
                hasEvents = !appended.last().equals(Tombstone.DELETED);
                appended.batches().stream()
                        .map(EntryBatch::payloads)
                        .filter(entries -> entries.isSingle(EntryKind.CONFIGURATION))
                        .forEach(entry -> onVersion.accept(
                                Configuration.ofBytes(entry.firstBody()).version()));
            } else if (mutation instanceof LogMutation.PrefixCompacted compacted) {
                onSnapshot(compacted.snapshot());
            } else if (mutation instanceof LogMutation.SnapshotInstalled installed) {
                onSnapshot(installed.snapshot());
            }
        }
    }

    private void onSnapshot(StoredSnapshot snapshot) {
        hasEvents = true;
        onVersion.accept(snapshot.info().configuration().version());
    }

    private void report() {
        result.complete(
                hasEvents
                        ? Contents.EVENTS
                        : isPart ? Contents.PART : lastSequenceNr() > 0 ? Contents.DELETED : Contents.NEVER_WRITTEN);
        getContext().stop(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        if (DamagedEvents.in(cause).isPresent() || event.isDefined()) {
            result.complete(Contents.EVENTS);
        } else {
            result.completeExceptionally(cause);
        }
    }
}
