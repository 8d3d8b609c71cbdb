package org.uitto.samples.redis;

import java.util.Optional;

/** Who leads one group, as far as this node has heard. Belongs to the {@link RedisServer}. */
final class Leadership {
    private static final long MISSING_NANOS = 15_000_000_000L;

    private final String own;
    private String latest;
    private boolean isKnown;
    private long term;
    private String missing = "";
    private long missingSinceNanos;

    /** @param own this node */
    Leadership(String own) {
        this.own = own;
        this.latest = own;
    }

    /** Notes who leads in {@code newTerm}, as far as that is known. */
    void lead(long newTerm, Optional<String> leader) {
        if (newTerm >= term) {
            term = newTerm;
            isKnown = leader.isPresent();
            if (leader.isPresent() && !latest.equals(leader.get())) {
                missing = latest;
                missingSinceNanos = System.nanoTime();
                latest = leader.get();
            }
        }
    }

    /** This node's leadership of {@code lostTerm} is over. */
    void lost(long lostTerm) {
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

    boolean isAnothers() {
        return isKnown && !latest.equals(own);
    }

    /** Who leads, or has led last. */
    String latest() {
        return latest;
    }

    long term() {
        return term;
    }

    /**
     * Whether another node has just ceased to lead, and so may be lost. Clients are not told of it for a while: some, such as Lettuce,
     * would wait for it with what they have to say, as long as it is in the list.
     */
    boolean misses(String node) {
        return node.equals(missing) && !node.equals(own) && System.nanoTime() - missingSinceNanos < MISSING_NANOS;
    }
}
