package org.uitto.loop;

import java.time.Duration;

/**
 * Samples an {@link EventLoop} and its pools, and passes their load and any stall to the {@link OffloadPolicy}. One thread runs it
 * with a fixed delay: at a fixed rate, the runs that a pause has missed would follow at once.
 */
final class LoadMonitor implements Runnable {
    /** The delay between runs. Pekko's timer adds up to a tick of 10 ms. */
    static final Duration INTERVAL = Duration.ofMillis(20);

    private final ThreadLoad handlerLoad = new ThreadLoad();
    private final ThreadLoad otherLoad = new ThreadLoad();
    private final StallDetector stalls;
    private final OffloadPolicy policy;
    private final EventLoop loop;
    private long sampledAtNanos = System.nanoTime();

    LoadMonitor(EventLoop loop, OffloadPolicy policy) {
        this.loop = loop;
        this.stalls = new StallDetector(loop, policy::onStall);
        this.policy = policy;
    }

    EventLoop loop() {
        return loop;
    }

    OffloadPolicy policy() {
        return policy;
    }

    /** Returns the load that the tasks of {@code stage} count toward while they run on a pool. */
    ThreadLoad poolLoad(Stage stage) {
        return stage == Stage.HANDLERS ? handlerLoad : otherLoad;
    }

    @Override
    public void run() {
        stalls.run();
        long nowNanos = System.nanoTime();
        long elapsedNanos = Math.max(1, nowNanos - sampledAtNanos);
        sampledAtNanos = nowNanos;
        policy.onSample(new OffloadPolicy.Load(
                loop.load().sample(elapsedNanos), handlerLoad.sample(elapsedNanos), otherLoad.sample(elapsedNanos)));
    }
}
