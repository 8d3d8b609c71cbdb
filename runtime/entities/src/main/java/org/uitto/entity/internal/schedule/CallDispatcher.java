package org.uitto.entity.internal.schedule;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.internal.schedule.ScheduledCall.Section;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.logging.internal.RateLimitedLogger;
import org.uitto.platform.Platform;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * Finds the due calls in the committed index, and passes them to the mailboxes of the leader, for one term. It keeps
 * nothing that the next leader would need. Used on the replica's thread.
 */
final class CallDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(CallDispatcher.class);

    /** The commits of this time share one scan. */
    private static final long SCAN_DELAY_MILLIS = 20;

    /** The longest wait before the clock is read again, because it may be set. Also the interval of the metrics. */
    private static final long MAX_DELAY_MILLIS = 1_000;

    /** A call that is in flight for longer waits for a busy entity, and no longer counts for its window. */
    private static final long SLOW_NANOS = Duration.ofMillis(250).toNanos();

    /** The limit for one queue, including the slow calls. */
    private static final int MAX_IN_FLIGHT = 2_000;

    private final LogScheduler scheduler;
    private final Mailboxes<Object> mailboxes;
    private final Platform platform;

    /** Retries have a window of their own, so that neither kind of calls can delay the other. */
    private final List<Queue> queues = List.of(new Queue(Section.PENDING, 64), new Queue(Section.RETRYING, 16));

    private final Timer statusTimer = new Timer(this::refreshStatus);
    private final Runnable onClockStep;
    private final Runnable unregister;
    private volatile MessageStatus status = MessageStatus.NONE;
    private boolean hasEnded;

    CallDispatcher(LogScheduler scheduler, Mailboxes<Object> mailboxes) {
        this.scheduler = scheduler;
        this.mailboxes = mailboxes;
        this.platform = Platform.of(scheduler.system);
        this.unregister = scheduler.log.publish(() -> status);
        this.onClockStep = () -> execute(this::onChanged);
        scheduler.clock.listeners.add(onClockStep);
        scheduler.clock.logs.add(scheduler.group());
    }

    void end() {
        hasEnded = true;
        unregister.run();
        scheduler.clock.listeners.remove(onClockStep);
    }

    void onChanged() {
        for (Queue queue : queues) {
            queue.isOutdated = true;
            queue.timer.within(SCAN_DELAY_MILLIS);
        }
        statusTimer.within(MAX_DELAY_MILLIS);
    }

    /** Runs {@code task} on the replica's thread, if this leadership lasts. Thread-safe. */
    private void execute(Runnable task) {
        mailboxes.execute(() -> {
            if (!hasEnded) {
                task.run();
            }
        });
    }

    private void after(long millis, Runnable task) {
        ReplicaScheduler.scheduleOnce(scheduler.system, Duration.ofMillis(millis), () -> execute(task));
    }

    private @Nullable ViewReply report(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        if (!(cause instanceof RejectionException refused && refused.rejection().code() == ErrorCode.READ_DELAYED)) {
            RateLimitedLogger.of(scheduler.system)
                    .on(LOG)
                    .warn(
                            "Log {} cannot read its index of scheduled calls; retrying: {}",
                            scheduler.group(),
                            cause.toString());
        }
        return null;
    }

    private void refreshStatus() {
        CommittedCalls calls = scheduler.committed();
        if (calls != null) {
            calls.status(scheduler.nowMillis(), 0)
                    .whenComplete((read, failure) -> execute(() -> {
                        status = failure == null ? read : status;
                        if (failure != null || status.inboxCount() > 0) {
                            statusTimer.within(MAX_DELAY_MILLIS);
                        }
                    }));
        }
    }

    /** Runs a task once, at the earliest of the requested times. */
    private final class Timer {
        private final Runnable task;

        /** The monotonic time of the next run; null if none is requested. */
        private @Nullable Long atNanos;

        Timer(Runnable task) {
            this.task = task;
        }

        void within(long millis) {
            Long wanted = platform.nanoTime() + Duration.ofMillis(millis).toNanos();
            if (atNanos == null || wanted - atNanos < 0) {
                atNanos = wanted;
                after(millis, () -> {
                    if (wanted.equals(atNanos)) {
                        atNanos = null;
                        task.run();
                    }
                });
            }
        }
    }

    /** The calls of one section of the index. A row may be outdated, so each {@link DueCall} reads its record again. */
    private final class Queue {
        private final Section section;

        /** The most calls that run before the first of them is committed. Other commands wait for that many. */
        private final int window;

        private final Timer timer = new Timer(this::scanIfDue);

        /** The monotonic start times, by name. */
        private final Map<String, Long> inFlight = new HashMap<>();

        /** The time of the first row that the last scan has not started. */
        private long nextMillis = Long.MAX_VALUE;

        private boolean isOutdated;
        private boolean isScanning;

        Queue(Section section, int window) {
            this.section = section;
            this.window = window;
        }

        private int freeCount() {
            long nowNanos = platform.nanoTime();
            long activeCount = inFlight.values().stream()
                    .filter(startNanos -> nowNanos - startNanos < SLOW_NANOS)
                    .count();
            return Math.min(window - (int) activeCount, MAX_IN_FLIGHT - inFlight.size());
        }

        private void scanIfDue() {
            CommittedCalls calls = scheduler.committed();
            if (isScanning || calls == null) {
                return;
            }
            long nowMillis = scheduler.nowMillis();
            boolean isDue = nextMillis <= nowMillis;
            int freeCount = freeCount();
            if (isDue && freeCount < window / 2) {
                timer.within(SCAN_DELAY_MILLIS);
            } else if (isDue || isOutdated) {
                isOutdated = false;
                isScanning = true;
                int limit = inFlight.size() + (isDue ? freeCount : 0) + 1;
                var _ = calls.scan(section.all(), limit)
                        .whenComplete((reply, failure) ->
                                execute(() -> onScanned(failure == null ? reply : report(failure))));
            } else if (nextMillis < Long.MAX_VALUE) {
                timer.within(Math.min(MAX_DELAY_MILLIS, nextMillis - nowMillis));
            }
        }

        /** @param reply null if the index is being built or written */
        private void onScanned(@Nullable ViewReply reply) {
            isScanning = false;
            isOutdated |= reply == null;
            if (reply != null) {
                start(reply);
            }
            if (reply == null || (isOutdated && nextMillis > scheduler.nowMillis())) {
                timer.within(SCAN_DELAY_MILLIS);
            } else {
                scanIfDue();
            }
        }

        private void start(ViewReply reply) {
            long nowMillis = scheduler.nowMillis();
            int freeCount = freeCount();
            List<String> parts = null;
            nextMillis = Long.MAX_VALUE;
            for (ViewReply.Row row : reply.rows()) {
                String name = row.entityId();
                nextMillis = CommittedCalls.millisOf(row);
                if (inFlight.containsKey(name)) {
                    continue;
                } else if (nextMillis > nowMillis || freeCount-- <= 0) {
                    return;
                }
                statusTimer.within(MAX_DELAY_MILLIS);
                parts = parts == null ? scheduler.parts() : parts;
                inFlight.put(name, platform.nanoTime());
                mailboxes.add(
                        new DueCall(scheduler, mailboxes, name, parts, hasProgress -> onEnded(name, hasProgress)));
            }
            nextMillis = reply.stoppedAt().length == 0 ? Long.MAX_VALUE : nextMillis;
        }

        /** A call whose failure could not be stored keeps its place for a while, or it would start again at once. */
        private void onEnded(String name, boolean hasProgress) {
            if (!hasProgress) {
                after(MAX_DELAY_MILLIS, () -> onEnded(name, true));
                return;
            }
            inFlight.remove(name);
            isOutdated = true;
            if (inFlight.size() == window / 2 || inFlight.isEmpty()) {
                execute(this::scanIfDue);
            } else {
                timer.within(SCAN_DELAY_MILLIS);
            }
        }
    }
}
