package org.uitto.loop;

/**
 * Keeps slow tasks from delaying consensus on an {@link EventLoop}. It counts its own runs instead of reading a clock, so a pause of the
 * whole process is not a stall. The {@link LoadMonitor} runs it once per interval.
 */
final class StallDetector implements Runnable {
    /** The intervals after which a task loses the loop. */
    static final int BLOCKED_INTERVALS = 3;

    /** The intervals that tasks and sockets may wait behind many tasks that are each too short to count as blocked. */
    static final int DELAYED_INTERVALS = 5;

    private final EventLoop loop;
    private final Runnable onStall;
    private long lastStep;
    private int blockedCount;
    private int delayedCount;

    /** The round in which the last probe ran; the maximum while it is queued. */
    private volatile long probedRound = -1;

    StallDetector(EventLoop loop, Runnable onStall) {
        this.loop = loop;
        this.onStall = onStall;
    }

    @Override
    public void run() {
        long step = loop.step();
        boolean isInTask = step % 2 != 0;
        blockedCount = isInTask && step == lastStep ? blockedCount + 1 : 0;
        lastStep = step;
        boolean hasPolledAfterProbe = loop.round() > probedRound;
        delayedCount = hasPolledAfterProbe ? 0 : delayedCount + 1;

        boolean isBlocked = blockedCount >= BLOCKED_INTERVALS;
        if (isBlocked || delayedCount >= DELAYED_INTERVALS) {
            onStall.run();
        }
        if (isBlocked) {
            loop.abandon(step);
        } else if (isInTask && hasPolledAfterProbe) { // An idle loop is not woken.
            probedRound = Long.MAX_VALUE;
            loop.execute(() -> probedRound = loop.round());
        }
    }
}
