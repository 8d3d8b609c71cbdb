package org.uitto.role.internal;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.core.PeerMessage;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput.BootstrapTick;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Keeps a node with an empty log from bootstrapping a group that already exists on other nodes.
 *
 * <p>To its initial members, a group that has moved away from them looks like a new one once their disks are empty. So
 * the node first asks the other nodes whether they know the group, see {@link PeerTransport#discover}. During the
 * discovery, which lasts until all have replied, and permanently once a node outside the initial members has shown that it has the group, this node delays
 * the hellos that confirm a first start and starts no election. A bootstrap needs the confirmation of every initial
 * member, so one such node is enough. The rules already tolerate any delay. Owned by one actor; not thread-safe.
 */
final class BootstrapGuard {
    private static final long WARN_AFTER_NANOS = Duration.ofSeconds(3).toNanos();

    private record Kind(NodeId from, Class<?> message) {}

    private final RoleContext node;
    private final Map<Kind, PeerEnvelope> delayed = new LinkedHashMap<>();
    private final boolean isEnabled;
    private final long discoveryEndNanos;

    /** Never reset: an outage of the existing group must not permit a second one. */
    private boolean existsElsewhere;

    private String loggedObstacle = "";

    BootstrapGuard(RoleContext node) {
        Duration discoveryTime = node.setup.transport().discoveryTime();
        this.node = node;
        this.isEnabled = !discoveryTime.isZero() && node.setup.configuration().isVoter(node.setup.self());
        this.discoveryEndNanos = node.nowNanos() + discoveryTime.toNanos();
    }

    private boolean couldBootstrap() {
        return isEnabled
                && node.view().log().last().index() == 0
                && node.storages().record().group().isEmpty();
    }

    /** Returns whether the node must not take part in a bootstrap now. */
    boolean isClosed() {
        existsElsewhere |= node.setup.transport().isConfirmedNonMember();
        return couldBootstrap() && (existsElsewhere || isDiscovering());
    }

    private boolean isDiscovering() {
        return node.nowNanos() - discoveryEndNanos < 0
                || node.setup.transport().bootstrapObstacle().isPresent()
                || node.storages().initialVersion() == SenderGroupAndVersion.UNKNOWN_VERSION;
    }

    /** Returns whether {@code envelope} is held back. It is delivered again if the guard opens. */
    boolean delays(PeerEnvelope envelope) {
        PeerMessage message = envelope.message();
        if (node.view().log().last().index() == 0
                && !node.setup
                        .transport()
                        .admits(envelope, () -> node.actor.getSelf().tell(envelope))) {
            return true;
        } else if (!couldBootstrap()) {
            // A rejoining node's log starts with the initial members, so it would confirm their first start.
            return existsElsewhere
                    && message instanceof PeerMessage.Hello
                    && envelope.senderInfo().group().isEmpty()
                    && node.setup.configuration().isVoter(message.from())
                    && !node.storages().record().admitted();
        }
        if (envelope.senderInfo().group().isPresent()
                && !node.setup.configuration().isMember(message.from())) {
            onExistingGroup(envelope);
        }
        if (!ForeignGroupFilter.isHelloOrReply(message) || !isClosed()) {
            return false;
        }
        if (!GroupNameConflictTracker.isNotice(envelope)) {
            delayed.put(new Kind(message.from(), message.getClass()), envelope);
        }
        return true;
    }

    private void onExistingGroup(PeerEnvelope envelope) {
        if (!existsElsewhere) {
            existsElsewhere = true;
            node.logger()
                    .warn(
                            "Node {} does not bootstrap group {}: the group already exists on node {} at {}. If {} is a"
                                    + " member, it rejoins by itself. To start a new group of this name, stop the nodes"
                                    + " of the existing one and restart this node.",
                            node.setup.self(),
                            node.setup.group(),
                            envelope.message().from(),
                            GroupNameConflictTracker.addressOf(envelope),
                            node.setup.self());
        }
    }

    /** Asks the other nodes again, and delivers the delayed messages if the guard is open. Repeats until the log has an entry. */
    void tick() {
        if (!couldBootstrap()) {
            delayed.clear();
            return;
        }
        node.peers().discover();
        boolean isClosed = isClosed();
        if (!isClosed) {
            List.copyOf(delayed.values()).forEach(node.actor.getSelf()::tell);
            delayed.clear();
        }
        RaftSettings settings = node.setup.settings();
        long leftNanos = discoveryEndNanos - node.nowNanos();
        if (leftNanos <= 0 && isClosed && !existsElsewhere) {
            leftNanos += WARN_AFTER_NANOS; // The replies are usually about to arrive.
            if (leftNanos <= 0) {
                node.setup.transport().bootstrapObstacle().ifPresent(this::warnOf);
            }
        }
        node.timers.startSingleTimer(
                BootstrapTick.INSTANCE,
                leftNanos > 0
                        ? Duration.ofNanos(
                                Math.min(leftNanos, settings.heartbeatInterval().toNanos()))
                        : settings.electionTimeoutMax());
    }

    private void warnOf(String obstacle) {
        if (!obstacle.equals(loggedObstacle)) {
            loggedObstacle = obstacle;
            node.logger()
                    .warn(
                            "Node {} does not bootstrap group {} yet: {}.",
                            node.setup.self(),
                            node.setup.group(),
                            obstacle);
        }
    }
}
