package org.uitto.role.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;

/**
 * Verifies on the leader that the event history survives a membership change that removes voters. Every new voter must have it, or one of the
 * remaining voters if there are no new ones.
 *
 * <p>The leader reads the history from these nodes like any reader, so it finds gaps too. A range that a node lacks is accepted only if no
 * present voter has events in it. The Raft actor calls all methods; the reading runs on an executor.
 */
public final class EventHistoryLossCheck implements RoleObserver {
    private static final Logger LOG = LoggerFactory.getLogger(EventHistoryLossCheck.class);
    private static final int CLEAN_ROUNDS = 3;
    private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();

    /** Reads events from one replica. */
    public interface Replicas {
        /** Returns the page of the replica at {@code contact} from {@code index} on, or its oldest later one; fails if it does not reply. */
        CompletionStage<EventPage> read(String contact, long index);
    }

    private final GroupId group;
    private final Replicas replicas;
    private final LongSupplier oldestKeptMillis;
    private final LongSupplier nanoClock;
    private final Executor executor;
    private @Nullable Move move;
    private volatile long commitIndex;

    /** @param oldestKeptMillis returns the time before which events have expired, in milliseconds since 1970; {@code Long.MIN_VALUE} if they never do */
    public EventHistoryLossCheck(
            GroupId group,
            Replicas replicas,
            LongSupplier oldestKeptMillis,
            LongSupplier nanoClock,
            Executor executor) {
        this.group = group;
        this.replicas = replicas;
        this.oldestKeptMillis = oldestKeptMillis;
        this.nanoClock = nanoClock;
        this.executor = executor;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        if (transition.next() instanceof RoleState.Leader) {
            onCommitted(transition.next().commitIndex());
            log.configurationAt(Long.MAX_VALUE).ifPresent(present -> check(present, log.configurationIndex()));
        } else {
            cancel();
        }
    }

    /** Starts or resumes the check for the newest configuration, if that removes voters. */
    void check(Configuration present, long index) {
        if (move != null && !move.configuration.equals(present)) {
            cancel();
        } else if (move != null) {
            move.index = index; // Once the entry is compacted, the log reports the index of each new snapshot instead.
        }
        if (move == null && !present.target().isEmpty() && !present.target().containsAll(present.voters())) {
            move = new Move(present, index);
        }
        if (move != null && !move.isComplete()) {
            move.scans.forEach(Scan::resume);
        }
    }

    void onCommitted(long index) {
        commitIndex = index;
    }

    private void cancel() {
        if (move != null) {
            move.isCancelled = true;
            move = null;
        }
    }

    /** Returns whether the change that the configuration at {@code index} describes may remove its voters. */
    public boolean isCopied(long index) {
        return move != null && move.index == index && move.isComplete();
    }

    /** One membership change; {@code index} is that of its configuration. */
    private final class Move {
        final Configuration configuration;
        long index;
        final boolean hasNewVoters;
        final List<Scan> scans = new ArrayList<>();
        volatile boolean isCancelled;

        Move(Configuration configuration, long index) {
            this.configuration = configuration;
            this.index = index;
            Set<NodeId> joining = new TreeSet<>(configuration.target());
            joining.removeAll(configuration.voters());
            this.hasNewVoters = !joining.isEmpty();
            for (NodeId node : hasNewVoters ? joining : configuration.target()) {
                scans.add(new Scan(this, node));
            }
        }

        boolean isComplete() {
            return hasNewVoters
                    ? scans.stream().allMatch(Scan::isComplete)
                    : scans.stream().anyMatch(Scan::isComplete);
        }

        /** Returns a node's page from {@code from} on; empty if the node does not reply. */
        CompletableFuture<Optional<EventPage>> read(NodeId node, long from) {
            return Optional.ofNullable(configuration.members().get(node))
                    .flatMap(member -> member.contact())
                    .map(contact -> replicas.read(contact, from)
                            .handle((page, _) -> Optional.ofNullable(page))
                            .toCompletableFuture())
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        }

        /** Returns the oldest page that any present voter has from {@code from} on; empty if none replies, or if only a silent one may have an older page that never expires. */
        CompletableFuture<Optional<EventPage>> readOldest(long from) {
            List<CompletableFuture<Optional<EventPage>>> pages = configuration.voters().stream()
                    .map(voter -> read(voter, from))
                    .toList();
            return CompletableFuture.allOf(pages.toArray(CompletableFuture[]::new))
                    .thenApply(_ -> pages.stream()
                            .flatMap(page -> page.join().stream())
                            .filter(page -> page.lastIndex() >= from)
                            .min(Comparator.comparingLong(EventPage::firstIndex))
                            .filter(oldest -> oldest.firstIndex() <= from
                                    || oldestKeptMillis.getAsLong() > Long.MIN_VALUE
                                    || pages.stream()
                                            .allMatch(page -> page.join().isPresent())));
        }
    }

    /**
     * Reads one node's history in order, and pauses where the node has yet to copy something.
     *
     * <p>A node that is still copying lets its own log be compacted, so it may also lack events that were committed during
     * the change. The scan therefore runs in rounds, each up to the commit index at its start, and is complete after
     * {@link #CLEAN_ROUNDS} consecutive rounds without a pause.
     */
    private final class Scan {
        private final Move change;
        private final NodeId node;

        /** The node has all events before this index that any voter has. */
        private volatile long nextIndex = 1;

        private volatile long roundEndIndex;
        private volatile int cleanRoundCount;
        private volatile boolean hasPaused;
        private volatile boolean isRunning;
        private long resumeAtNanos = nanoClock.getAsLong();
        private long logAtNanos = resumeAtNanos + LOG_INTERVAL_NANOS;

        Scan(Move change, NodeId node) {
            this.change = change;
            this.node = node;
            this.roundEndIndex = change.index;
        }

        boolean isComplete() {
            return cleanRoundCount >= CLEAN_ROUNDS;
        }

        void resume() {
            long now = nanoClock.getAsLong();
            if (now - logAtNanos >= 0 && !isComplete()) {
                logAtNanos = now + LOG_INTERVAL_NANOS;
                LOG.info(
                        "The membership change of group {} waits for the event history on node {}: the retained"
                                + " events are verified to be there before log index {} of {}",
                        group,
                        node,
                        nextIndex,
                        roundEndIndex);
            }
            if (!isRunning && now - resumeAtNanos >= 0) {
                resumeAtNanos = now + RETRY_NANOS;
                isRunning = true;
                executor.execute(this::step);
            }
        }

        private void step() {
            long from = nextIndex;
            while (from >= roundEndIndex && !isComplete()) {
                cleanRoundCount = hasPaused ? 0 : cleanRoundCount + 1;
                hasPaused = false;
                roundEndIndex = commitIndex;
            }
            if (isComplete() || change.isCancelled) {
                return;
            }
            var _ = change.read(node, from)
                    .thenCompose(page -> page.map(own -> nextAfter(own, from))
                            .orElseGet(() -> CompletableFuture.completedFuture(from)))
                    .whenCompleteAsync(
                            (next, failure) -> {
                                if (failure == null && next > from) {
                                    nextIndex = next;
                                    step();
                                } else {
                                    hasPaused = true;
                                    isRunning = false;
                                }
                            },
                            executor);
        }

        /** Returns where to continue, given the node's reply for {@code from}; {@code from} itself if the node lacks events there. */
        private CompletableFuture<Long> nextAfter(EventPage own, long from) {
            if (own.firstIndex() <= from) {
                return CompletableFuture.completedFuture(own.lastIndex() + 1);
            }
            return change.readOldest(from)
                    .thenApply(oldest -> oldest.map(other -> {
                                if (other.firstIndex() >= own.firstIndex()) {
                                    return own.firstIndex();
                                }
                                // A reader cannot know that a missing range had no events, and would fail there.
                                boolean needsAll =
                                        change.hasNewVoters && oldestKeptMillis.getAsLong() == Long.MIN_VALUE;
                                boolean isNeeded = needsAll
                                        || (!other.events().isEmpty()
                                                && other.timeMillis() >= oldestKeptMillis.getAsLong());
                                return isNeeded ? from : other.lastIndex() + 1;
                            })
                            .orElse(from));
        }
    }
}
