package org.uitto.replicated.internal.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.uitto.log.EntryBatch;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.state.OpenedSnapshot;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;

/**
 * Holds Raft's notices, in order, while a {@link StateStore} opens the snapshot or loads the entities that the first of
 * them needs, and until an old group is raised. To the replica this looks like a late delivery. Not thread-safe.
 */
final class NoticeQueue<State> {
    /** Committed entries are loaded in portions of about this size. */
    private static final int PORTION_BYTES = 64 << 10;

    final ReplacementCheck<State> replacement;
    private final ReplicaContext<?, ?, State> replica;
    private final Deque<StateMachineNotification> notices = new ArrayDeque<>();

    /** The events of the first notice, if they are decoded. */
    private @Nullable List<?> events;

    private @Nullable CompletableFuture<OpenedSnapshot> opened;
    private boolean isLoading;

    NoticeQueue(ReplicaContext<?, ?, State> replica) {
        this.replica = replica;
        this.replacement = new ReplacementCheck<>(replica);
    }

    void add(StateMachineNotification notice) {
        notices.add(notice);
    }

    /** Puts notices before all others. Only a phase without a state, or the handler of a notice, may do that. */
    void addFirst(List<? extends StateMachineNotification> earlier) {
        for (int i = earlier.size() - 1; i >= 0; i--) {
            notices.addFirst(earlier.get(i));
        }
    }

    boolean isOpening() {
        return opened != null;
    }

    /** Returns whether parts of a shared log are starting, for which the later notices wait. */
    boolean awaitsParts() {
        StateStore<State> store = replica.machine.store();
        return store != null && store.isOpening();
    }

    /** Removes and returns the next notice; null if there is none, or if it must wait. */
    @Nullable
    StateMachineNotification poll(Replica<?, ?, ?> phase) {
        if (replica.setup.version().oldData().awaitsRaise()) {
            if (!(notices.peekLast() instanceof StateMachineNotification.ParticipationEnded)) {
                return null;
            }
            notices.removeIf(notice -> !(notice instanceof StateMachineNotification.ParticipationEnded));
        }
        replica.release.beforeNotice();
        StateStore<State> store = replica.machine.store();
        if (store != null
                && !notices.isEmpty()
                && phase instanceof Applying<?, ?, ?> applying
                && !isReady(store, applying)) {
            return null;
        }
        events = null;
        return notices.poll();
    }

    private boolean isReady(StateStore<State> store, Applying<?, ?, ?> phase) {
        StateMachineNotification first = notices.element();
        State state = replica.applied.state();
        if (isLoading || store.isOpening()) {
            return false;
        } else if (first instanceof SnapshotRestored restored) {
            return isOpen(store, restored);
        } else if (first instanceof StateReplaced replaced) {
            return isOpen(store, replaced.restored());
        } else if (!store.usesDisk() || replica.setup.isStateless().getAsBoolean()) {
            return true;
        } else if (events == null
                && first instanceof Committed committed
                && !committed.batches().stream().allMatch(phase::hasHandled)) {
            events = replica.applied.decodeAhead(firstPortion().stream()
                    .filter(batch -> !phase.hasHandled(batch))
                    .toList());
        }
        if (events == null || store.isLoaded(state, events)) {
            return true;
        }
        isLoading = true;
        store.load(state, events, () -> isLoading = false);
        return false;
    }

    /** Joins or divides the first commits, so that a replica that is behind needs few loads, each of bounded size. */
    private List<EntryBatch> firstPortion() {
        List<EntryBatch> portion = new ArrayList<>();
        long lengthBytes = 0;
        while (lengthBytes < PORTION_BYTES && notices.peek() instanceof Committed committed) {
            notices.remove();
            List<EntryBatch> batches = committed.batches();
            int count = 0;
            while (count < batches.size() && lengthBytes < PORTION_BYTES) {
                lengthBytes += batches.get(count++).lengthBytes();
            }
            portion.addAll(batches.subList(0, count));
            if (count < batches.size()) {
                notices.addFirst(new Committed(batches.subList(count, batches.size())));
            }
        }
        notices.addFirst(new Committed(portion));
        return portion;
    }

    private boolean isOpen(StateStore<State> store, SnapshotRestored restored) {
        if (opened == null && !replica.setup.isStateless().getAsBoolean()) {
            opened = OpenedSnapshot.open(
                    restored.bytes(), replica.applied, store, replica.setup.folders(), replica.memory::requireRoom);
            if (opened != null) {
                replica.restorer.onOpening();
                if (notices.peek() instanceof StateReplaced && replica.applied.isComparable()) {
                    opened = opened.thenCombine(replacement.start(), (snapshot, _) -> snapshot);
                }
                var _ = opened.whenComplete((_, _) -> replica.execute(() -> {}));
            }
        }
        return opened == null || opened.isDone();
    }

    /** Restores the snapshot of the notice that was polled last. */
    void restore(SnapshotRestored restored) throws CodecException {
        CompletableFuture<OpenedSnapshot> result = opened;
        opened = null;
        if (result == null) {
            replica.restorer.restore(restored.position(), restored.bytes());
        } else {
            replica.restorer.restore(restored.position(), result.join());
        }
        replica.snapshots.onRestored(restored);
        if (result != null && result.join().isConverted()) {
            replica.snapshots.makeDue();
        }
    }

    /** Returns whether another snapshot follows, for which Raft may have deleted the files of an earlier one. */
    boolean hasSnapshot() {
        return notices.stream()
                .anyMatch(notice -> notice instanceof SnapshotRestored || notice instanceof StateReplaced);
    }
}
