package org.uitto.replicated.internal.divergence;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.HoldExpired;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.NotComparable;

/**
 * Tracks whether a state that was restored from the node's own snapshot has been compared with the other replicas' since. The snapshot may hold
 * a divergent state, and no verdict survives a restart. Not thread-safe.
 */
public final class StateVerification {
    /** The longest that requests wait for the comparison, where no other replica can take them. */
    private static final Duration HOLD = Duration.ofSeconds(3);

    /** The wait for a comparison: the comparisons of many groups, or of large states, queue for the node's {@link ComparisonBudget}. */
    private static final Duration WAIT = Duration.ofMinutes(10);

    private final BiConsumer<Duration, StateComparisonMessage> sendLater;
    private boolean isPending;
    private boolean isHolding;
    private int holdNumber;

    /** @param sendLater sends a message to the replica after a delay */
    StateVerification(BiConsumer<Duration, StateComparisonMessage> sendLater) {
        this.sendLater = sendLater;
    }

    /** Marks the state as unverified. */
    void start() {
        isPending = true;
        sendLater.accept(WAIT, new NotComparable());
        hold();
    }

    /** Holds requests for a limited time, if the state is unverified. */
    void hold() {
        if (isPending) {
            holdFor(HOLD);
        }
    }

    /** Holds requests until the next verdict, but at most for {@code time}. */
    void holdFor(Duration time) {
        isHolding = true;
        sendLater.accept(time, new HoldExpired(++holdNumber));
    }

    void onHoldExpired(int number) {
        isHolding &= number != holdNumber;
    }

    /** Ends the verification: a verdict has arrived, the state was replaced, or no comparison is possible. */
    public void end() {
        isPending = false;
        isHolding = false;
    }

    boolean isPending() {
        return isPending;
    }

    boolean isHolding() {
        return isHolding;
    }
}
