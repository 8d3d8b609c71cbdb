package org.uitto.reach.internal;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the outbound connections to one peer are dead. Every 4 s it probes each channel, and repeats the probe
 * until the peer acknowledges it.
 *
 * <ul>
 * <li>If all channels are silent and the peer's host accepts no new connection either, the network or the host has
 *     failed. The connections are closed at once, because TCP would retransmit at ever longer intervals.
 * <li>Otherwise the peer may only be paused, and a silent channel is restarted after the timeout.
 * </ul>
 *
 * <p>Silence is counted in ticks, so that a pause of this process is not attributed to the peer.
 */
final class PeerLiveness {
    static final Duration TICK = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(PeerLiveness.class);

    /** A partition is detected within 7 s. After a shorter one, TCP itself retransmits within about 3 s. */
    private static final int TICKS_PER_ROUND = 8;

    private static final int TICKS_PER_PROBE = 2;
    private static final int TICKS_BEFORE_ATTEMPT = 2;

    /** Long enough for TCP to repeat a lost connection request, which it does after 1 s. */
    private static final int TICKS_PER_ATTEMPT = 4;

    /** Extends the timeout while a probe waits behind other data, and another channel shows that the peer is alive. */
    private static final int BACKLOG_FACTOR = 10;

    /** Extends the timeout until the first reply on a new connection. A peer that is starting can be slow to send it. */
    private static final int FIRST_REPLY_FACTOR = 3;

    /** Artery's streams to a peer. Each has its own connection. */
    enum Channel {
        CONTROL,
        LARGE,
        ORDINARY
    }

    /** The transport to the peer. */
    interface Link {
        /** Returns the channels whose streams are running. The others start with their next message. */
        Set<Channel> activeChannels();

        /** Returns the identities of the established connections. */
        Set<?> connections();

        /** Returns whether a connection has more data than its socket accepts. */
        boolean hasBacklog();

        /** Returns the identity of the peer's process; empty before Artery's handshake, which has its own timeout. */
        Optional<?> incarnation();

        void probe(Channel channel);

        /** Starts a separate connection to the address of the established ones. */
        void startConnectionAttempt();

        /** Ends the attempt, and returns whether the peer's host has refused or ignored it. */
        boolean hasConnectionAttemptFailed();

        void closeConnections();

        /** Drops the connection and the queued messages of {@code channel}. */
        void restart(Channel channel);
    }

    private final String peer;
    private final Link link;
    private final long timeoutTicks;

    /** The channels that await an acknowledgement. */
    private final Map<Channel, Integer> silentTicks = new EnumMap<>(Channel.class);

    /** The channels without an acknowledgement since the last new connection or handshake. */
    private final Set<Channel> unconfirmed = EnumSet.noneOf(Channel.class);

    private Set<?> connections = Set.of();
    private Optional<?> incarnation = Optional.empty();
    private int ticksToNextRound = 1;
    private boolean hadBacklog;

    /** The age of the connection attempt; -1 if there is none. */
    private int attemptTicks = -1;

    PeerLiveness(String peer, Link link, Duration timeout) {
        this.peer = peer;
        this.link = link;
        this.timeoutTicks = Math.max(TICKS_PER_PROBE, timeout.dividedBy(TICK));
    }

    void onAcknowledged(Channel channel) {
        silentTicks.remove(channel);
        unconfirmed.remove(channel);
    }

    void tick() {
        Set<Channel> active = link.activeChannels();
        silentTicks.keySet().retainAll(active);
        silentTicks.replaceAll((channel, ticks) -> ticks + 1);
        Optional<?> current = link.incarnation();
        if (!connections.containsAll(link.connections()) || !incarnation.equals(current)) {
            silentTicks.clear();
            unconfirmed.addAll(active);
            ticksToNextRound = 1;
        }
        connections = link.connections();
        incarnation = current;
        hadBacklog = link.hasBacklog() || (hadBacklog && !silentTicks.isEmpty());

        checkHost(active);
        List<Channel> dead = active.stream()
                .filter(channel -> silence(channel) >= timeoutTicks * factor(channel, active))
                .toList();
        if (!dead.isEmpty()) {
            restart(dead);
        }
        if (--ticksToNextRound == 0) {
            ticksToNextRound = TICKS_PER_ROUND;
            active.forEach(channel -> silentTicks.putIfAbsent(channel, 0));
        }
        probe();
    }

    private int factor(Channel channel, Set<Channel> active) {
        if (hadBacklog && active.stream().anyMatch(other -> silence(other) < timeoutTicks / 2)) {
            return BACKLOG_FACTOR;
        }
        return unconfirmed.contains(channel) && connections.size() >= active.size() ? FIRST_REPLY_FACTOR : 1;
    }

    private int silence(Channel channel) {
        return silentTicks.getOrDefault(channel, 0);
    }

    private void checkHost(Set<Channel> active) {
        boolean isSuspect = !connections.isEmpty()
                && !active.isEmpty()
                && active.stream().allMatch(channel -> silence(channel) >= TICKS_BEFORE_ATTEMPT);
        if (attemptTicks < 0) {
            if (isSuspect) {
                link.startConnectionAttempt();
                attemptTicks = 0;
            }
        } else if (++attemptTicks >= TICKS_PER_ATTEMPT) {
            attemptTicks = -1;
            if (link.hasConnectionAttemptFailed() && isSuspect) {
                LOG.warn(
                        "Closing dead connections to {}: it does not reply, and its host accepts no new connection. Reconnecting.",
                        peer);
                link.closeConnections();
            }
        }
    }

    /** A channel without a connection is restarted too: Pekko waits forever for a socket that it could not create. */
    private void restart(List<Channel> dead) {
        int ticks = silence(dead.get(0));
        dead.forEach(silentTicks::remove);
        if (incarnation.isPresent()) {
            if (!connections.isEmpty()) {
                LOG.warn(
                        "Closing dead connections to {}: no reply for {} s ({}) on the streams {}. Reconnecting.",
                        peer,
                        TICK.multipliedBy(ticks).toSeconds(),
                        ConnectionMonitor.TIMEOUT,
                        dead.toString().toLowerCase(Locale.ROOT));
            }
            dead.forEach(link::restart);
        }
    }

    /** Sends nothing without a connection, so that probes do not keep connecting to a client that has exited. */
    private void probe() {
        if (!connections.isEmpty() && incarnation.isPresent()) {
            silentTicks.forEach((channel, ticks) -> {
                if (ticks % TICKS_PER_PROBE == 0) {
                    link.probe(channel);
                }
            });
        }
    }
}
