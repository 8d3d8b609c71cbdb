package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/**
 * Refuses the asks that one queue of a proxy cannot finish in time; see "Overload" in
 * {@code docs/internals/mechanisms/commands.md}. It refuses only what was never sent, so a refusal has no effect, and
 * leaves no gap in a session. All its intervals are shares of the timeout. Not thread-safe.
 */
final class AdmissionControl {
    /** A queued request that takes this share of the timeout starts the measurement. */
    private static final double CONGESTED = 0.04;

    /** The length of one sample of the rate. */
    private static final double SAMPLE = 0.02;

    /** The longest predicted wait. The rest is left for errors of the prediction. */
    private static final double MAX_WAIT = 0.85;

    /** The longest predicted wait under lasting overload, where a longer queue would serve no further request. */
    private static final double LASTING_WAIT = 0.1;

    /** An overload has ended after this time without a refusal. */
    private static final double RECOVERY = 0.05;

    /** One request is admitted in each such interval, because those before it may expire instead of being served. */
    private static final double PROBE = 0.08;

    /** A group without a result for this long is unavailable rather than overloaded. */
    private static final double SILENCE = 0.25;

    private final String group;
    private final Runnable onRefused;
    private final LongSupplier clock;
    private final long giveUpNanos;
    private final BatchSizer sizer;

    /** Null unless requests have been waiting for the group's capacity. */
    private @Nullable Congestion congestion;

    /**
     * @param resendAfter the time after which the queue sends a batch again
     * @param onRefused counts a refusal
     */
    AdmissionControl(Proxy.ProxySetup setup, Duration resendAfter, Runnable onRefused) {
        this.group = setup.group();
        this.onRefused = onRefused;
        this.clock = setup.clock();
        this.giveUpNanos = setup.settings().giveUpAfter().toNanos();
        this.sizer = new BatchSizer(resendAfter.dividedBy(4), clock.getAsLong());
    }

    /**
     * Returns whether a new request may join the queue. If not, it has been failed.
     *
     * @param pendingCount the number of requests that are waiting or in flight
     */
    boolean admits(PendingCommand request, IntSupplier pendingCount) {
        long nowNanos = request.acceptedAtNanos();
        Congestion current = congestionAt(nowNanos);
        if (current == null || !isRefusable(request)) {
            return true;
        }
        int count = pendingCount.getAsInt();
        if (count == 0 && !current.isRefusing(nowNanos)) {
            congestion = null;
        } else if (!current.admits(count, nowNanos)) {
            refuse(
                    request,
                    "the " + count + " requests of this process before it need about "
                            + (long) (count * current.nanosPerRequest / 1e6) + " ms");
            return false;
        }
        return true;
    }

    private @Nullable Congestion congestionAt(long nowNanos) {
        if (congestion != null && nowNanos - congestion.answeredAtNanos > SILENCE * giveUpNanos) {
            congestion = null;
        }
        return congestion;
    }

    /** A tell has no caller that could repeat it, and a stream limits its own commands. */
    private static boolean isRefusable(PendingCommand request) {
        return request.replyHandler().replyTo().filter(ReplyTargets::isLocalAsk).isPresent()
                && !AlwaysAdmitted.Check.appliesTo(request.command());
    }

    private void refuse(PendingCommand request, String reason) {
        onRefused.run();
        request.replyHandler()
                .failed(new ReplicationException.Overloaded("The request had no effect, because " + group
                        + " is overloaded: " + reason + ". Retry it later, or have fewer requests in flight"));
    }

    /** Returns the most requests that the next batch may have. */
    int batchLimit(long nowNanos) {
        return sizer.limit(nowNanos);
    }

    /** Returns how much longer than usual a batch may take, before it is sent again. A retry would add to the load. */
    long extraPatienceNanos(long nowNanos) {
        return congestionAt(nowNanos) == null ? 0 : 2 * sizer.roundTripNanos();
    }

    /** Removes and fails those requests of the next batch that were never sent, and whose result would come too late. */
    void dropLate(ArrayDeque<PendingCommand> waiting, long nowNanos) {
        Congestion current = congestionAt(nowNanos);
        int limit = sizer.limit(nowNanos);
        int keptCount = 0;
        for (Iterator<PendingCommand> each = waiting.iterator(); keptCount < limit && each.hasNext(); ) {
            PendingCommand request = each.next();
            long ageNanos = nowNanos - request.acceptedAtNanos();
            if (request.hasNumber()) {
                keptCount++;
            } else if (request.failIfAbandoned()) {
                each.remove();
                if (current != null) {
                    current.onLate(ageNanos);
                }
            } else if (current != null && current.isTooOld(ageNanos) && isRefusable(request)) {
                each.remove();
                refuse(request, "it has waited for " + ageNanos / 1_000_000 + " ms behind other requests");
            } else {
                keptCount++;
            }
        }
    }

    /**
     * Observes a batch that is sent.
     *
     * @param isFull whether further requests were ready to be sent
     */
    void onSent(SentBatch batch, List<PendingCommand> requests, boolean isFull) {
        for (int i = 0; i < requests.size(); i++) {
            requests.get(i).wasInFullBatch = isFull;
        }
        int size = requests.size();
        batch.whenComplete(_ -> sizer.onComplete(batch, size, clock.getAsLong()));
    }

    /** Observes a result, before its caller gets it. */
    void onAnswered(PendingCommand request) {
        if (congestion == null && !request.wasInFullBatch) {
            return;
        }
        long nowNanos = clock.getAsLong();
        long ageNanos = nowNanos - request.acceptedAtNanos();
        boolean isLate = request.replyHandler()
                .replyTo()
                .filter(ReplyTargets::isFailedAsk)
                .isPresent();
        // Only full batches show the capacity. Other results come at the rate of the requests.
        boolean isCongested = request.wasInFullBatch && (isLate || ageNanos >= CONGESTED * giveUpNanos);
        Congestion current = congestionAt(nowNanos);
        if (current == null) {
            congestion = isCongested ? new Congestion(nowNanos) : null;
        } else if (isCongested || current.isRefusing(nowNanos)) {
            if (isLate) {
                current.onLate(ageNanos);
            }
            current.onAnswered(nowNanos);
        } else {
            congestion = null;
        }
    }

    /** A period in which the rate of the results is the capacity that this proxy gets. */
    private final class Congestion {
        /** An ask does not reveal its timeout, so this is the age at which most have ended, if they do. */
        private long timeoutNanos = giveUpNanos;

        /** 0 until the rate has stopped rising, as it does while the batches grow and the JVM compiles. */
        private double nanosPerRequest;

        private double previousSample;
        private long sampledSinceNanos;
        private int answeredCount;
        private int lateCount;
        private long lateAgeNanos;

        private long answeredAtNanos;
        private long admittedAtNanos;
        private boolean hasRefused;
        private long refusedAtNanos;
        private long refusingSinceNanos;

        Congestion(long nowNanos) {
            this.sampledSinceNanos = nowNanos;
            this.answeredAtNanos = nowNanos;
            this.admittedAtNanos = nowNanos;
        }

        void onLate(long ageNanos) {
            lateCount++;
            lateAgeNanos = ageNanos;
        }

        void onAnswered(long nowNanos) {
            answeredAtNanos = nowNanos;
            answeredCount++;
            if (nowNanos - sampledSinceNanos < SAMPLE * giveUpNanos) {
                return;
            }
            double sample = (double) (nowNanos - sampledSinceNanos) / answeredCount;
            if (nanosPerRequest > 0 || sample > 0.8 * previousSample) {
                nanosPerRequest = Math.min(sample, previousSample); // One pause is no overload.
            }
            if (2 * lateCount > answeredCount) {
                timeoutNanos = Math.min(timeoutNanos, lateAgeNanos);
            }
            previousSample = sample;
            sampledSinceNanos = nowNanos;
            answeredCount = 0;
            lateCount = 0;
        }

        boolean isRefusing(long nowNanos) {
            return hasRefused && nowNanos - refusedAtNanos < RECOVERY * giveUpNanos;
        }

        boolean admits(int pendingCount, long nowNanos) {
            if (pendingCount * nanosPerRequest <= maxWaitNanos(nowNanos)
                    || nowNanos - admittedAtNanos >= PROBE * giveUpNanos) {
                admittedAtNanos = nowNanos;
                return true;
            }
            refusingSinceNanos = isRefusing(nowNanos) ? refusingSinceNanos : nowNanos;
            refusedAtNanos = nowNanos;
            hasRefused = true;
            return false;
        }

        /** While the overload lasts, the queue shrinks at half the rate of the results, but keeps the batches full. */
        private double maxWaitNanos(long nowNanos) {
            double longest = MAX_WAIT * timeoutNanos;
            double shortest = Math.min(longest, Math.max(LASTING_WAIT * timeoutNanos, 3.0 * sizer.roundTripNanos()));
            return isRefusing(nowNanos) ? Math.max(shortest, longest - (nowNanos - refusingSinceNanos) / 2.0) : longest;
        }

        /** Returns whether a request of this age would get its result too late, if it were sent now. */
        boolean isTooOld(long ageNanos) {
            return ageNanos
                    > timeoutNanos
                            - Math.clamp(2.0 * sizer.roundTripNanos(), SAMPLE * timeoutNanos, SILENCE * timeoutNanos);
        }
    }
}
