package org.uitto.role.internal;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.slf4j.Logger;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.role.internal.RaftInput.ReplaceState;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;
import org.uitto.role.internal.StateMachineNotification.SnapshotInUse;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;

/**
 * Passes snapshots between a replica's state machine and its snapshot storage. Contains no Raft rules; not thread-safe.
 */
final class SnapshotCoordinator {
    private static final String SUPERSEDED = "a newer snapshot arrived from the leader meanwhile";

    /** The most log that a transfer of files may keep in memory. */
    private static final long MAX_TRANSFER_LOG_BYTES =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);

    private final RaftSetup setup;
    private final Supplier<Logger> logger;
    private final ActorRef storage;
    private final LogView log;

    /** The snapshots that were offered to replace the state. The storage ignores offers while it fetches files. */
    private final Set<SnapshotInfo> replacements = new HashSet<>();

    /** The number of times that the state was replaced. */
    private int generation;

    SnapshotCoordinator(RaftSetup setup, Supplier<Logger> logger, ActorRef storage, LogView log) {
        this.setup = setup;
        this.logger = logger;
        this.storage = storage;
        this.log = log;
    }

    void tell(SnapshotStorage.Request request) {
        storage.tell(request, ActorRef.noSender());
    }

    /** Stores a snapshot from the state machine, unless the log has been compacted beyond it, or its state was replaced. */
    void save(SnapshotTaken taken) {
        long index = taken.index();
        if (taken.generation() == generation
                && index > log.base().index()
                && index <= log.last().index()) {
            tell(new SnapshotStorage.Save(
                    log.positionAt(index), log.configurationAt(index).orElse(setup.configuration()), taken.draft()));
        } else {
            setup.stateMachine().tell(new SnapshotEnded(Optional.of(SUPERSEDED)));
        }
    }

    /** Completes the saving of this node's own snapshot, after the rules have adopted or ignored it. */
    void complete(Saved saved, CompletionStage<?> whenDurable) {
        boolean discarded = discardUnlessUsed(saved.snapshot());
        setup.stateMachine()
                .tell(new SnapshotEnded(discarded ? Optional.of(SUPERSEDED) : Optional.empty(), whenDurable));
    }

    /** Reports that this node's own snapshot was not stored. */
    void complete(NotSaved notSaved) {
        logger.get()
                .info(
                        "Node {} did not store a snapshot of group {} at {}: {}. It will retry later.",
                        setup.self(),
                        setup.group(),
                        notSaved.position(),
                        notSaved.reason());
        setup.stateMachine().tell(new SnapshotEnded(Optional.of(notSaved.reason())));
    }

    /** Returns the index after which a peer needs the log when its transfer of files ends, unless that is too much to keep. */
    long maxBaseIndex() {
        return setup.folders().servedIndexes().stream()
                .filter(index -> index >= log.indexBeforeBytes(log.last().index(), MAX_TRANSFER_LOG_BYTES))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns whether this node must accept no more entries: it fetches files for its state, and cannot compact its log until it has them. */
    boolean isLogFull() {
        return !replacements.isEmpty()
                && setup.folders().fetchedIndex()
                        < log.indexBeforeBytes(log.last().index(), MAX_TRANSFER_LOG_BYTES);
    }

    void reportCurrent() {
        setup.stateMachine().tell(new SnapshotInUse(log.snapshot().map(StoredSnapshot::info)));
    }

    /** Fetches a snapshot that this node needs for its state but not for its log. */
    void fetchState(ReplaceState request, Optional<NodeId> leader) {
        // A learner that inherits its state acknowledges nothing without a snapshot, so its leader sends no further
        // entries.
        boolean isFirstFromLeader = log.snapshot().isEmpty() && leader.equals(Optional.of(request.source()));
        if (!isFirstFromLeader && !log.contains(request.snapshot().position())) {
            return; // It could not be used. Entries or a snapshot from the leader come first.
        }

        replacements.add(request.snapshot());
        setup.folders().distrustLocalFiles();
        tell(new SnapshotStorage.Fetch(request.snapshot(), request.source(), false));
    }

    boolean isStateReplacement(StoredSnapshot snapshot) {
        return replacements.contains(snapshot.info());
    }

    /**
     * Completes the fetching of another node's snapshot, after the rules have adopted or ignored it.
     *
     * @param commitIndex the commit index before that decision, which the state machine already knows
     */
    void complete(Fetched fetched, long commitIndex) {
        boolean replaces = isStateReplacement(fetched.snapshot());
        if (replaces) {
            replacements.clear();
        }
        if (discardUnlessUsed(fetched.snapshot())) {
            return;
        }
        logger.get()
                .info(
                        "Node {} installs {} of group {} from another node",
                        setup.self(),
                        fetched.snapshot().info(),
                        setup.group());
        LogPosition position = fetched.snapshot().position();
        generation += replaces ? 1 : 0;
        SnapshotRestored restored = new SnapshotRestored(position, fetched.bytes(), generation);
        setup.stateMachine()
                .tell(
                        replaces
                                ? new StateReplaced(
                                        restored, log.read(position.index() + 1, commitIndex, Long.MAX_VALUE))
                                : restored);
    }

    private boolean discardUnlessUsed(StoredSnapshot snapshot) {
        boolean used = log.snapshot().filter(snapshot::equals).isPresent();
        if (!used) {
            tell(new SnapshotStorage.Discard(snapshot));
        }
        return !used;
    }
}
