package org.uitto.samples.redis.server;

import java.util.Optional;

/** This node's knowledge of the leader of one group. Confined to the {@link RedisServer}'s thread. */
final class GroupLeaderTracker {
    private static final long SUSPECT_NANOS = 15_000_000_000L;

    private final String own;
    private String latest;
    private boolean isKnown;
    private long term;
    private String suspect = "";
    private long suspectSinceNanos;

    /** @param own this node */
    GroupLeaderTracker(String own) {
        this.own = own;
        this.latest = own;
    }

    /** Records the leader of {@code newTerm}, if known. */
    void onLeader(long newTerm, Optional<String> leader) {
        if (newTerm >= term) {
            term = newTerm;
            isKnown = leader.isPresent();
            if (leader.isPresent() && !latest.equals(leader.get())) {
                suspect = latest;
                suspectSinceNanos = System.nanoTime();
                latest = leader.get();
            }
        }
    }

    /** Records that this node has lost its leadership of {@code lostTerm}. */
    void onLeadershipLost(long lostTerm) {
        if (lostTerm >= term && isOwn()) {
            isKnown = false;
        }
    }

    boolean isKnown() {
        return isKnown;
    }

    boolean isOwn() {
        return isKnown && latest.equals(own);
    }

    boolean isRemote() {
        return isKnown && !latest.equals(own);
    }

    /** Returns the current or most recent leader. */
    String latest() {
        return latest;
    }

    long term() {
        return term;
    }

    /**
     * Returns whether {@code node} is another node that has just lost the leadership, and so may be down. It is hidden
     * from clients for a while, because some, such as Lettuce, keep queueing commands for any listed node.
     */
    boolean suspects(String node) {
        return node.equals(suspect) && !node.equals(own) && System.nanoTime() - suspectSinceNanos < SUSPECT_NANOS;
    }
}
