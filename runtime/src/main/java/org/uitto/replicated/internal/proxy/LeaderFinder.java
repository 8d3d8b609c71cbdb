package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.protocol.Backoff;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;

/** Tracks the leader for a proxy, and queries the replicas when it is unknown. Not thread-safe. */
final class LeaderFinder {
    /** The leader of {@code term} and its address. */
    record KnownLeader(long term, String contact) {}

    private static final int CHECKS_PER_SEARCH = 8;

    /** With this many checks, a command times out at most 3 % late. */
    private static final int CHECKS_PER_TIMEOUT = 32;

    private final ReplicaLocator locator;
    private final ActorRef<ProxyInput> returnAddress;
    private final Backoff search;
    private final long maxIdleNanos;
    private Optional<KnownLeader> leader = Optional.empty();
    private long latestTerm;
    private boolean supportsChunking;
    private boolean supportsBatching;

    LeaderFinder(ReplicaLocator locator, ProxySettings settings, ActorRef<ProxyInput> returnAddress) {
        this.locator = locator;
        this.returnAddress = returnAddress;
        this.search = new Backoff(settings.searchInterval());
        this.maxIdleNanos = settings.giveUpAfter().toNanos() / CHECKS_PER_TIMEOUT;
    }

    Optional<KnownLeader> leader() {
        return leader;
    }

    /**
     * Handles a report of the leader. Returns whether the proxy should use that leader.
     *
     * <p>Only a term that has a leader is recorded, because a quorum then has it on disk. A term without a leader may
     * be lost in a crash, and a proxy that had recorded it would ignore all leaders of earlier terms forever.
     */
    boolean onLeaderInfo(LeaderInfo info) {
        locator.learn(info.members());
        supportsChunking |= info.acceptsChunks(); // A group never disables chunking again.
        if (info.contact().isEmpty() && leader.isEmpty()) {
            search.postpone(); // That replica notifies the proxy when a leader is elected.
        }
        if (info.contact().isEmpty() || info.term() < latestTerm) {
            return false;
        }
        if (info.term() > latestTerm) {
            search.reset();
        }
        latestTerm = info.term();
        // A follower may not know of the upgrade yet, but a replica without a lineage runs an earlier release.
        supportsBatching =
                info.acceptsBatches() || (supportsBatching && info.lineage().isPresent());
        leader = info.contact().map(contact -> new KnownLeader(info.term(), contact));
        return true;
    }

    /** Returns whether the group has reported that it accepts chunked commands. */
    boolean supportsChunking() {
        return supportsChunking;
    }

    /** Returns whether the leader accepts message batches. */
    boolean supportsBatching() {
        return supportsBatching;
    }

    /** Forgets the known leader if its term is at most {@code term}. */
    void forgetUpTo(long term) {
        if (leader.filter(known -> known.term() <= term).isPresent()) {
            forget();
        }
    }

    /** Forgets the leader, its term and its capabilities, which belong to a history that the proxy has left. */
    void leaveHistory() {
        latestTerm = 0;
        supportsChunking = false;
        supportsBatching = false;
        forget();
    }

    /** Forgets the known leader. */
    void forget() {
        leader = Optional.empty();
        search.reset();
    }

    /**
     * Queries the replicas, with backoff while nothing changes: queries must not burden a slow leader, and a queried
     * replica reports the next leader on its own.
     */
    void searchIfDue(long nowNanos) {
        if (search.isDue(nowNanos)) {
            search.attempted(nowNanos);
            search();
        }
    }

    /**
     * Returns how long the proxy may skip its periodic checks. Without a leader there is little to check, and thousands
     * of polling proxies would take the CPU time that their groups need for elections.
     */
    long idleNanos() {
        return leader.isEmpty() ? Math.min(search.waitNanos() / CHECKS_PER_SEARCH, maxIdleNanos) : 0;
    }

    void search() {
        locator.contacts().forEach(contact -> locator.ask(contact, new GetLeader(returnAddress)));
    }
}
