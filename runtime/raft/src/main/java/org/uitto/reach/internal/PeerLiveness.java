package org.uitto.reach.internal;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
 * <li>Otherwise the peer may only be slow, and a silent channel is restarted when its {@link ChannelSilence} is too long.
 * </ul>
 *
 * <p>Silence is counted in ticks, so that a pause of this process is not attributed to the peer.
 *
 * <p>Probing only after traffic would miss a reply that is lost just after a probe, because Artery records its last use
 * only to within a second, and counts probes as use.
 *
 * <p>A stream without a connection gets no probes, but is restarted too. That recovers one whose socket could not be
 * created at the limit of open files, for which Pekko would wait forever.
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

    /** Artery's streams to a peer. Each has its own connection. */
    enum Channel {
        CONTROL,
        LARGE,
        ORDINARY
    }

    /**
     * An established connection.
     *
     * @param pendingWrite the write that its socket has not accepted yet; another replaces it as data is sent
     */
    record Connection(Object identity, Optional<?> pendingWrite) {}

    /** The transport to the peer. */
    interface Link {
        /** Returns the channels whose streams are running. The others start with their next message. */
        Set<Channel> activeChannels();

        Optional<Connection> connection(Channel channel);

        /** Returns the identity of the peer's process; empty before Artery's handshake, which has its own timeout, and in quarantine. */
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
    private final Map<Channel, ChannelSilence> silences = new EnumMap<>(Channel.class);

    private Optional<?> incarnation = Optional.empty();
    private int ticksToNextRound = 1;

    /** The age of the connection attempt; -1 if there is none. */
    private int attemptTicks = -1;

    PeerLiveness(String peer, Link link, Duration timeout) {
        this.peer = peer;
        this.link = link;
        for (Channel channel : Channel.values()) {
            silences.put(channel, new ChannelSilence(Math.max(TICKS_PER_PROBE, timeout.dividedBy(TICK))));
        }
    }

    void onAcknowledged(Channel channel) {
        silence(channel).end();
    }

    void tick() {
        Set<Channel> active = link.activeChannels();
        Optional<?> current = link.incarnation();
        boolean hasHandshakeChanged = !incarnation.equals(current);
        incarnation = current;
        silences.forEach((channel, silence) -> silence.tick(active.contains(channel), link.connection(channel)));
        if (hasHandshakeChanged) {
            active.forEach(channel -> silence(channel).startAgain());
        }
        boolean isConnected = silences.values().stream().anyMatch(ChannelSilence::isConnected);

        checkHost(isConnected ? active : Set.of());
        if (incarnation.isPresent()) {
            restart(active.stream()
                    .filter(channel -> silence(channel).isTooLong())
                    .toList());
        }
        if (--ticksToNextRound == 0) {
            ticksToNextRound = TICKS_PER_ROUND;
            active.forEach(channel -> silence(channel).start());
        }
        // Without a connection, probes would keep connecting to a client that has exited.
        if (isConnected && incarnation.isPresent()) {
            active.stream()
                    .filter(channel -> silence(channel).ticks() % TICKS_PER_PROBE == 0)
                    .forEach(link::probe);
        }
    }

    private ChannelSilence silence(Channel channel) {
        return Objects.requireNonNull(silences.get(channel));
    }

    private void checkHost(Set<Channel> channels) {
        boolean isSuspect = !channels.isEmpty()
                && channels.stream().allMatch(channel -> silence(channel).ticks() >= TICKS_BEFORE_ATTEMPT);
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
        if (dead.stream().anyMatch(channel -> silence(channel).isConnected())) {
            LOG.warn(
                    "Closing dead connections to {}: no reply for {} s ({}) on the streams {}. Reconnecting.",
                    peer,
                    TICK.multipliedBy(silence(dead.getFirst()).ticks()).toSeconds(),
                    ConnectionMonitor.TIMEOUT,
                    dead.toString().toLowerCase(Locale.ROOT));
        }
        for (Channel channel : dead) {
            silence(channel).onRestart();
            link.restart(channel);
        }
    }
}
