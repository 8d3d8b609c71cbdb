package org.uitto.reach.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.reach.internal.PeerLiveness.Channel;

/** Tests when connections count as dead, tick by tick. */
class PeerLivenessTest {
    private static final List<String> ALL_RESTARTED = List.of("restart CONTROL", "restart LARGE", "restart ORDINARY");

    private final FakeLink link = new FakeLink();
    private final PeerLiveness liveness = new PeerLiveness("peer", link, Duration.ofSeconds(10));

    @Test
    void probesAHealthyPeerEveryFourSecondsAndDoesNothingElse() {
        run(400);

        assertEquals(List.of(), link.actions);
        assertEquals(List.of(300, 0), List.of(link.probes, link.attempts));
    }

    @ParameterizedTest
    @ValueSource(doubles = {4, 4.5, 6, 7.5})
    void closesTheConnectionsToAnUnreachableHostWithinSevenSeconds(double start) {
        run(start);
        link.replying.clear();
        link.isReachable = false;

        run(7);

        assertEquals(List.of("close"), link.actions);
    }

    @ParameterizedTest
    @ValueSource(doubles = {4, 4.5, 6, 7.5})
    void keepsTheConnectionsOfAPausedPeer(double start) {
        run(start);
        link.replying.clear();
        run(9);
        link.replying.addAll(EnumSet.allOf(Channel.class));

        run(60);

        assertEquals(List.of(), link.actions);
    }

    @Test
    void restartsAllStreamsThatAFirewallHasDroppedDespiteABacklog() {
        run(4);
        link.replying.clear();
        link.hasBacklog = true;

        run(14);

        assertEquals(ALL_RESTARTED, link.actions);
    }

    @Test
    void restartsOnlyTheSilentStream() {
        run(4);
        link.replying.remove(Channel.LARGE);

        run(14);

        assertEquals(List.of("restart LARGE"), link.actions);
    }

    @Test
    void waitsLongerForAProbeBehindABacklog() {
        run(4);
        link.replying.remove(Channel.LARGE);
        link.hasBacklog = true;
        run(10);
        link.hasBacklog = false; // The rest is in the socket's buffer.

        run(90);
        assertEquals(List.of(), link.actions);
        run(4);
        assertEquals(List.of("restart LARGE"), link.actions);
    }

    @Test
    void waitsLongerForTheFirstReplyOnANewConnection() {
        run(4);
        link.replying.clear();
        run(9);
        link.connections = Set.of("a", "b", "d");

        run(30);
        assertEquals(List.of(), link.actions);
        run(1);
        assertEquals(ALL_RESTARTED, link.actions);
    }

    @Test
    void doesNotCountTheSilenceBeforeTheHandshake() {
        link.replying.clear();
        link.hasHandshake = false;
        run(29);
        link.hasHandshake = true;

        run(29);

        assertEquals(List.of(), link.actions);
    }

    @Test
    void restartsStreamsWithoutAConnectionButSendsNoProbes() {
        link.connections = Set.of();

        run(14);

        assertEquals(ALL_RESTARTED, link.actions);
        assertEquals(List.of(0, 0), List.of(link.probes, link.attempts));
    }

    @Test
    void keepsTheMessagesThatWaitForAHandshake() {
        link.hasHandshake = false;

        run(60);

        assertEquals(List.of(), link.actions);
        assertEquals(0, link.probes);
        assertTrue(link.attempts > 0);
    }

    private void run(double seconds) {
        for (int i = 0; i < seconds * 1000 / PeerLiveness.TICK.toMillis(); i++) {
            liveness.tick();
            link.pending.forEach(liveness::onAcknowledged);
            link.pending.clear();
        }
    }

    private static final class FakeLink implements PeerLiveness.Link {
        final Set<Channel> replying = EnumSet.allOf(Channel.class);
        final List<Channel> pending = new ArrayList<>();
        final List<String> actions = new ArrayList<>();
        Set<String> connections = Set.of("a", "b", "c");
        boolean isReachable = true;
        boolean hasHandshake = true;
        boolean hasBacklog;
        int probes;
        int attempts;

        @Override
        public Set<Channel> activeChannels() {
            return EnumSet.allOf(Channel.class);
        }

        @Override
        public Set<?> connections() {
            return connections;
        }

        @Override
        public boolean hasBacklog() {
            return hasBacklog;
        }

        @Override
        public Optional<?> incarnation() {
            return hasHandshake ? Optional.of(1) : Optional.empty();
        }

        @Override
        public void probe(Channel channel) {
            probes++;
            if (replying.contains(channel)) {
                pending.add(channel);
            }
        }

        @Override
        public void startConnectionAttempt() {
            attempts++;
        }

        @Override
        public boolean hasConnectionAttemptFailed() {
            return !isReachable;
        }

        @Override
        public void closeConnections() {
            actions.add("close");
            connections = Set.of();
        }

        @Override
        public void restart(Channel channel) {
            actions.add("restart " + channel);
        }
    }
}
