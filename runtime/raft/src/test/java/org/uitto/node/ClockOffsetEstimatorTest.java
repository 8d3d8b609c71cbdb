package org.uitto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOPLogger;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.node.NodeHub.ClockMessage;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.SenderGroupAndVersion;

/** Nodes with simulated clocks, which measure each other over a simulated network. */
class ClockOffsetEstimatorTest {
    private static final long HOUR = 3_600_000;

    private final Map<Contact, Node> nodes = new HashMap<>();
    private final Queue<Runnable> inFlight = new ArrayDeque<>();
    private long realMillis = 100 * HOUR;
    private final Node leader = new Node("a");
    private final Node follower = new Node("b");
    private final Node other = new Node("c");

    private final class Node {
        final Contact contact;
        final ClusterClock clock;
        final ClockOffsetEstimator exchange;
        long errorMillis;

        Node(String name) {
            long origin = -name.charAt(0) * HOUR; // Monotonic clocks have unrelated origins.
            contact = new Contact(name, 1);
            clock = new ClusterClock(
                    () -> realMillis + errorMillis, () -> TimeUnit.MILLISECONDS.toNanos(realMillis + origin));
            exchange = new ClockOffsetEstimator(
                    contact,
                    clock,
                    (to, message) -> inFlight.add(() -> Optional.ofNullable(nodes.get(to))
                            .ifPresent(node -> node.exchange.onMessage((ClockMessage) message))),
                    NOPLogger.NOP_LOGGER);
            nodes.put(contact, this);
        }

        void receiveFrom(Node peer, int version) {
            exchange.onEnvelope(new PeerEnvelope(
                    new GroupId("g"),
                    new NodeIncarnation(new StorageId(1), 1, 0),
                    peer.contact + "~1",
                    new Heartbeat(1, new NodeId("n"), 0, 0, false),
                    SenderGroupAndVersion.declaring(Optional.empty()).withVersion(version)));
        }

        long error() {
            return clock.millis() - realMillis;
        }
    }

    private void connect(Node... followers) {
        List.of(followers).forEach(each -> leader.receiveFrom(each, ProtocolVersion.OLDEST));
        tick(0);
        tick(0);
    }

    private void tick(long delayMillis) {
        realMillis += ClockOffsetEstimator.INTERVAL.toMillis();
        nodes.values().forEach(node -> node.exchange.onTick());
        while (!inFlight.isEmpty()) {
            realMillis += delayMillis;
            Objects.requireNonNull(inFlight.poll()).run();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void aStepOfOneClockIsBoundedAtOnceAndAttributedToItsNode(long step) {
        connect(follower, other);

        for (Node wrong : List.of(leader, follower)) {
            wrong.errorMillis = step;
            assertEquals(Long.signum(step) * 1_000L, wrong.error());
            tick(0);
            tick(0);

            assertEquals(Long.signum(step) * 1_000L, wrong.error());
            assertEquals(step, wrong.clock.skewMillis());
            assertEquals(0, other.error());
            assertEquals(0, other.clock.skewMillis());
            wrong.errorMillis = 0;
            tick(0);
            tick(0);
        }
    }

    @Test
    void twoNodesReportTheSkewAndKeepTheirOwnClocks() {
        leader.errorMillis = HOUR;

        connect(follower);

        assertEquals(List.of(HOUR, 0L), List.of(leader.error(), follower.error()));
        assertEquals(List.of(HOUR, -HOUR), List.of(leader.clock.skewMillis(), follower.clock.skewMillis()));
    }

    @Test
    void slowRepliesAreNotTakenForSkew() {
        connect(follower, other);

        tick(10_000);

        nodes.values().forEach(node -> assertEquals(0, node.clock.skewMillis()));
    }

    @Test
    void aStoppedNodeIsForgotten() {
        follower.errorMillis = HOUR;
        connect(follower);
        nodes.remove(follower.contact);

        for (int i = 0; i < 13; i++) {
            tick(0);
        }

        assertEquals(0, leader.clock.skewMillis());
        assertTrue(leader.exchange.isIdle());
    }

    @Test
    void olderNodesAreNotAsked() {
        leader.receiveFrom(follower, ProtocolVersion.OLDEST - 1);
        leader.exchange.onTick();

        assertTrue(inFlight.isEmpty());
    }
}
