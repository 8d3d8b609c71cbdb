package org.uitto.internal.logging;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;

/**
 * Logs, on a leader, when a peer stops replying and when it replies again. Logs once per peer, regardless of the number
 * of groups. Thread-safe.
 */
final class UnresponsivePeerLogger {
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Logger log;
    private final LongSupplier clock;
    private final long timeoutNanos;
    private final Map<NodeId, Integer> unresponsiveGroupCounts = new ConcurrentHashMap<>();

    /**
     * Creates the logger.
     *
     * @param clock monotonic nanoseconds
     * @param timeout the time without a reply after which a peer is reported
     */
    UnresponsivePeerLogger(Logger log, LongSupplier clock, Duration timeout) {
        this.log = log;
        this.clock = clock;
        this.timeoutNanos = timeout.toNanos();
    }

    private void onUnresponsive(NodeId self, NodeId peer) {
        if (unresponsiveGroupCounts.merge(peer, 1, Integer::sum) == 1) {
            log.info("Leader {} lost contact with {}", self, peer);
        }
    }

    private void onResponsive(NodeId self, NodeId peer) {
        if (decrementGroupCount(peer)) {
            log.info("Node {} regained contact with {}", self, peer);
        }
    }

    /** Decrements the peer's count of groups, and returns whether it is now responsive in all. */
    private boolean decrementGroupCount(NodeId peer) {
        return unresponsiveGroupCounts.computeIfPresent(peer, (_, groups) -> groups == 1 ? null : groups - 1) == null;
    }

    /** Returns the observer for {@code self} in one group. */
    RoleObserver observer(NodeId self) {
        return new Observer(self);
    }

    private final class Observer implements RoleObserver {
        private final NodeId self;
        private final Set<NodeId> unresponsive = new HashSet<>();
        private long activeSinceNanos;
        private long checkedAtNanos;

        Observer(NodeId self) {
            this.self = self;
        }

        @Override
        public void onTransition(RoleState before, Transition transition, LogView view) {
            if (transition.next() instanceof Leader leader) {
                long now = clock.getAsLong();
                boolean wasActive = before instanceof Leader && !before.isQuiescent();
                if (!wasActive) {
                    activeSinceNanos = now;
                } else if (leader.quiescent()) {
                    // All peers were being contacted until now, and will not be while the group is quiescent.
                    checkPeers(leader, now, timeoutNanos / 4);
                } else if (now - checkedAtNanos >= CHECK_INTERVAL_NANOS) {
                    checkPeers(leader, now, timeoutNanos);
                }
            } else {
                reset();
            }
        }

        @Override
        public void onHalted(RoleState state, String reason, Throwable cause) {
            reset();
        }

        private void reset() {
            unresponsive.forEach(UnresponsivePeerLogger.this::decrementGroupCount);
            unresponsive.clear();
        }

        /** Peers are not expected to have replied while the group was quiescent. */
        private void checkPeers(Leader leader, long now, long timeout) {
            checkedAtNanos = now;
            if (now - activeSinceNanos < timeout) {
                return;
            }
            leader.progress().forEach((peer, progress) -> {
                boolean isUnresponsive = now - progress.heardAtNanos() > timeout;
                if (isUnresponsive && unresponsive.add(peer)) {
                    onUnresponsive(self, peer);
                } else if (!isUnresponsive && unresponsive.remove(peer)) {
                    onResponsive(self, peer);
                }
            });
        }
    }
}
