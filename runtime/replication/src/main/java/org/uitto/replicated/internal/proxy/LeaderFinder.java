package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.RetrySchedule;

/** Tracks the leader for a proxy, and queries the replicas when it is unknown. Not thread-safe. */
final class LeaderFinder {
    /** The leader of {@code term} and its address. */
    record KnownLeader(long term, String contact) {}

    private static final int CHECKS_PER_SEARCH = 8;

    /** With this many checks, a command times out at most 3 % late. */
    private static final int CHECKS_PER_TIMEOUT = 32;

    /** With more addresses than this, a refresh of the member list asks only the leader. */
    private static final int MAX_REFRESH_CONTACTS = 8;

    private final ReplicaLocator locator;
    private final ActorRef<ProxyInput> returnAddress;
    private final RetrySchedule search;
    private final long maxIdleNanos;
    private final ProxyLimits limits;
    private final long maxDeferralNanos;

    /** The time that the shared limits have reserved for the next query, if it is a retry that had to wait. */
    private OptionalLong deferredUntilNanos = OptionalLong.empty();

    /** Whether a replica has replied to this search that it knows no leader. It notifies the proxy when one is elected. */
    private boolean isSubscribed;

    private Optional<KnownLeader> leader = Optional.empty();
    private long latestTerm;
    private boolean isReportedSinceRefresh;
    private boolean supportsChunking;

    LeaderFinder(
            ReplicaLocator locator, ProxySettings settings, ActorRef<ProxyInput> returnAddress, ProxyLimits limits) {
        this.locator = locator;
        this.returnAddress = returnAddress;
        this.search = new RetrySchedule(settings.searchInterval());
        this.maxIdleNanos = settings.giveUpAfter().toNanos() / CHECKS_PER_TIMEOUT;
        this.limits = limits;
        this.maxDeferralNanos = settings.giveUpAfter().toNanos() / 2;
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
            isSubscribed = true;
            search.postpone();
        }
        if (info.contact().isEmpty() || info.term() < latestTerm) {
            return false;
        }
        if (info.term() > latestTerm) {
            resetSearch();
        } else if (isSubscribed) {
            endDeferral();
        }
        latestTerm = info.term();
        isReportedSinceRefresh = true;
        leader = info.contact().map(contact -> new KnownLeader(info.term(), contact));
        return true;
    }

    /** Returns whether the group has reported that it accepts chunked commands. */
    boolean supportsChunking() {
        return supportsChunking;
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
        forget();
    }

    /** Forgets the known leader. */
    void forget() {
        leader = Optional.empty();
        resetSearch();
    }

    private void resetSearch() {
        search.reset();
        endDeferral();
    }

    private void endDeferral() {
        isSubscribed = false;
        deferredUntilNanos = OptionalLong.empty();
    }

    /**
     * Queries the replicas, with backoff while nothing changes: queries must not burden a slow leader, and a queried
     * replica reports the next leader on its own. For the same reason, retries also wait for those of other proxies.
     */
    void searchIfDue(long nowNanos) {
        if (!search.isDue(nowNanos)) {
            return;
        } else if (deferredUntilNanos.isEmpty() && search.isRetry(nowNanos)) {
            deferredUntilNanos = OptionalLong.of(
                    isSubscribed
                            ? limits.reserveSubscribedQuery(nowNanos, maxDeferralNanos)
                            : limits.reserveQuery(nowNanos, maxDeferralNanos));
        }
        if (deferralNanos(nowNanos) == 0) {
            search.attempted(nowNanos, deferredUntilNanos.isPresent());
            deferredUntilNanos = OptionalLong.empty();
            search();
        }
    }

    private long deferralNanos(long nowNanos) {
        return Math.max(0, deferredUntilNanos.orElse(nowNanos) - nowNanos);
    }

    /**
     * Returns how long the proxy may skip its periodic checks. Without a leader or its replies there is little to check, and thousands
     * of polling proxies would take the CPU time that their groups need for elections.
     */
    long idleNanos(long nowNanos) {
        long searchNanos = leader.isEmpty() ? search.waitNanos() / CHECKS_PER_SEARCH : 0;
        return Math.min(Math.max(searchNanos, deferralNanos(nowNanos)), maxIdleNanos);
    }

    /**
     * Asks for the group's members. In a large cluster it asks only the leader, as long as the previous refresh got a reply.
     * Otherwise each node would regularly query every node about every group.
     */
    void refreshMembers() {
        if (isReportedSinceRefresh && leader.isPresent() && locator.contacts().size() > MAX_REFRESH_CONTACTS) {
            locator.ask(leader.get().contact(), new GetLeader(returnAddress));
        } else {
            search();
        }
        isReportedSinceRefresh = false;
    }

    void search() {
        locator.contacts().forEach(contact -> locator.ask(contact, new GetLeader(returnAddress)));
    }
}
