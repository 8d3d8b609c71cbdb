package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The limits that all proxies of one actor system share, so that thousands of them cannot overload the nodes together.
 * A few proxies never reach them. Thread-safe.
 *
 * <p>The first query after a proxy has lost or begun to suspect its leader is never deferred. It subscribes the proxy
 * to the next change of leader, so a failover does not depend on the retries.
 */
public final class ProxyLimits {
    private final SendWindow window;
    private final QueryRate queries;
    private final QueryRate subscribedQueries;

    /** @param clock the proxies' clock, in monotonic nanoseconds */
    public ProxyLimits(LongSupplier clock) {
        this.window = new SendWindow(clock);
        long nowNanos = clock.getAsLong();
        this.queries = new QueryRate(/* perSecond= */ 200, /* burst= */ 100, nowNanos);
        this.subscribedQueries = new QueryRate(/* perSecond= */ 20, /* burst= */ 500, nowNanos);
    }

    SendWindow window() {
        return window;
    }

    /** Reserves a time at which a proxy may repeat its leader query, at most {@code maxDelayNanos} from now. */
    synchronized long reserveQuery(long nowNanos, long maxDelayNanos) {
        return nowNanos + queries.reserveDelayNanos(nowNanos, maxDelayNanos);
    }

    /**
     * Like {@link #reserveQuery}, for a proxy that a replica will notify of the next leader. Its query is needed only if
     * that notification is lost, so a lower rate applies as well.
     */
    synchronized long reserveSubscribedQuery(long nowNanos, long maxDelayNanos) {
        return nowNanos
                + Math.max(
                        queries.reserveDelayNanos(nowNanos, maxDelayNanos),
                        subscribedQueries.reserveDelayNanos(nowNanos, maxDelayNanos));
    }

    /** Spaces queries evenly, after a burst that need not wait. */
    private static final class QueryRate {
        private final long intervalNanos;
        private final long burstNanos;
        private long nextNanos;

        QueryRate(int perSecond, int burst, long nowNanos) {
            this.intervalNanos = Duration.ofSeconds(1).toNanos() / perSecond;
            this.burstNanos = burst * intervalNanos;
            this.nextNanos = nowNanos - burstNanos;
        }

        long reserveDelayNanos(long nowNanos, long maxDelayNanos) {
            long delayNanos = Math.max(-burstNanos, Math.min(nextNanos - nowNanos, maxDelayNanos));
            nextNanos = nowNanos + delayNanos + intervalNanos;
            return Math.max(0, delayNanos);
        }
    }
}
