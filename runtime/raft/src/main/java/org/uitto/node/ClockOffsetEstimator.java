package org.uitto.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.NodeHub.ClockMessage;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Measures the other nodes' clocks for the {@link ClusterClock}, by request and reply. A reply also carries its sender's own measurements, so
 * followers learn each other's clocks from the leader without further connections. Part of the {@link NodeHub}; not thread-safe.
 */
final class ClockOffsetEstimator {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final long MAX_AGE_MILLIS = Duration.ofMinutes(1).toMillis();

    /** A measurement is off by up to half of its round trip. */
    private static final long MAX_ROUND_TRIP_MILLIS = 500;

    private static final int MAX_UNANSWERED = 2;

    /** @param offsetMillis the node's time of day minus this node's monotonic time */
    private record Reading(long offsetMillis, long atMillis, boolean isDirect) {}

    private final Contact own;
    private final ClusterClock clock;
    private final NodeHub.Link link;
    private final Logger log;

    /** The nodes to ask, each with its number of unanswered requests. */
    private final Map<Contact, Integer> peers = new HashMap<>();

    private final Map<Contact, Reading> readings = new HashMap<>();
    private boolean isSkewed;

    ClockOffsetEstimator(Contact own, ClusterClock clock, NodeHub.Link link, Logger log) {
        this.log = log;
        this.own = own;
        this.clock = clock;
        this.link = link;
    }

    /** Notes the sender of {@code envelope} as a node to ask, if it has declared a supported version. */
    void onEnvelope(PeerEnvelope envelope) {
        if (envelope.senderInfo().version() >= ProtocolVersion.OLDEST) {
            ReplicaAddress.parse(envelope.contact()).ifPresent(address -> add(address.contact()));
        }
    }

    private void add(Contact peer) {
        if (!peer.equals(own) && peers.putIfAbsent(peer, 0) == null) {
            ask(peer);
        }
    }

    private void ask(Contact peer) {
        link.send(peer, new ClockMessage(own, clock.monotonicMillis(), Map.of()));
    }

    /** Returns whether {@link #onTick} has nothing to do. */
    boolean isIdle() {
        return peers.isEmpty() && readings.isEmpty();
    }

    /** Asks all peers again; to be called every {@link #INTERVAL}. */
    void onTick() {
        peers.values().removeIf(unanswered -> unanswered >= MAX_UNANSWERED);
        peers.replaceAll((_, unanswered) -> unanswered + 1);
        peers.keySet().forEach(this::ask);
        readings.values().removeIf(reading -> clock.monotonicMillis() - reading.atMillis() > MAX_AGE_MILLIS);
        publish();
    }

    void onMessage(ClockMessage message) {
        add(message.from());
        if (message.clocks().isEmpty()) {
            reply(message);
        } else {
            onReply(message);
        }
    }

    private void reply(ClockMessage request) {
        Map<Contact, Long> clocks = new HashMap<>();
        readings.forEach((node, reading) -> {
            if (reading.isDirect() && peers.containsKey(node)) {
                clocks.put(node, clock.monotonicMillis() + reading.offsetMillis());
            }
        });
        clocks.put(own, clock.ownMillis());
        link.send(request.from(), new ClockMessage(own, request.askedAtMillis(), clocks));
    }

    private void onReply(ClockMessage reply) {
        peers.replace(reply.from(), 0);
        long now = clock.monotonicMillis();
        long roundTrip = now - reply.askedAtMillis();
        if (roundTrip < 0 || roundTrip > MAX_ROUND_TRIP_MILLIS) {
            return;
        }
        reply.clocks().forEach((node, millis) -> {
            boolean isDirect = node.equals(reply.from());
            if (!node.equals(own) && (isDirect || !peers.containsKey(node))) {
                readings.put(node, new Reading(millis + roundTrip / 2 - now, now, isDirect));
            }
        });
        publish();
    }

    private void publish() {
        clock.setPeerOffsets(
                readings.values().stream().mapToLong(Reading::offsetMillis).toArray());
        long skew = clock.skewMillis();
        boolean wasSkewed = isSkewed;
        isSkewed = Math.abs(skew) > ClusterClock.MAX_SKEW.toMillis();
        if (isSkewed && !wasSkewed) {
            log.warn(
                    "Clock skew: the clock of the node at {} is {} ms {} that of its peers {}. Check the time synchronization (NTP) of these machines.",
                    own,
                    Math.abs(skew),
                    skew > 0 ? "ahead of" : "behind",
                    readings.keySet());
        }
    }
}
