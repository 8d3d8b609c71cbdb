package org.uitto.logging.internal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;
import org.uitto.failure.internal.Backoff;
import org.uitto.log.GroupId;

/**
 * Rate-limits a node's log for when the same thing happens to a thousand groups at once. Of the lines with the same
 * format string, the first few in each time window are logged, and the rest are counted and summarized in one line. The
 * first line of each of the first few groups is also logged, so that one noisy group cannot hide another. Thread-safe.
 */
public final class RateLimitedLogger {
    /** The number of lines with the same format that are logged per window. */
    static final int LINES_PER_WINDOW = 3;

    /** A window in which lines were suppressed doubles the next one, up to the maximum. */
    private static final Backoff WINDOW = Backoff.between(Duration.ofSeconds(5), Duration.ofMinutes(5));

    private static final Set<String> LIMITED_LEVELS = Set.of("info", "warn");

    private final LongSupplier clock;
    private final BiConsumer<Duration, Runnable> scheduler;
    private final Map<String, FormatCounter> counters = new ConcurrentHashMap<>();

    /** The counts for one format string in the current window. */
    private static final class FormatCounter {
        Duration window = WINDOW.first();
        long windowStartNanos;
        int count;
        int suppressed;
        final Set<GroupId> groups = new HashSet<>();
        String last = "";
    }

    /**
     * Creates a rate limiter.
     *
     * @param clock monotonic nanoseconds
     * @param scheduler runs a task after a delay
     */
    RateLimitedLogger(LongSupplier clock, BiConsumer<Duration, Runnable> scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** Creates a rate limiter that uses the scheduler of {@code system}. */
    public static RateLimitedLogger of(ActorSystem<?> system) {
        return new RateLimitedLogger(
                System::nanoTime,
                (delay, task) -> system.scheduler().scheduleOnce(delay, task, system.executionContext()));
    }

    /**
     * Returns a logger that rate-limits info and warning lines and writes to {@code target}. Errors are always logged.
     */
    public Logger on(Logger target) {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (_, method, arguments) -> {
                    boolean isLimited = LIMITED_LEVELS.contains(method.getName())
                            && arguments != null
                            && arguments[0] instanceof String;
                    if (isLimited && !shouldLog(target, method.getName(), arguments)) {
                        return null;
                    }
                    try {
                        return method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private boolean shouldLog(Logger target, String level, @Nullable Object[] arguments) {
        String format = (String) arguments[0];
        FormatCounter counter = counters.computeIfAbsent(format, _ -> new FormatCounter());
        synchronized (counter) {
            long now = clock.getAsLong();
            boolean isWindowOver = now - counter.windowStartNanos >= counter.window.toNanos();
            if (counter.count == 0 || (isWindowOver && counter.suppressed == 0)) {
                counter.window = counter.count == 0 ? counter.window : WINDOW.first();
                counter.windowStartNanos = now;
                counter.count = 0;
                counter.groups.clear();
            }
            counter.count++;
            List<@Nullable Object> values = values(arguments);
            boolean isOtherGroup = counter.groups.size() < LINES_PER_WINDOW
                    && group(values).filter(counter.groups::add).isPresent();
            if (counter.count <= LINES_PER_WINDOW || isOtherGroup) {
                return true;
            }
            counter.last =
                    MessageFormatter.arrayFormat(format, values.toArray()).getMessage();
            counter.suppressed++;
            if (counter.suppressed == 1) {
                try {
                    scheduler.accept(counter.window, () -> logSummary(target, level, counter));
                } catch (IllegalStateException stopped) {
                    // The actor system has terminated, so no summary follows.
                }
            }
            return false;
        }
    }

    private static Optional<GroupId> group(List<@Nullable Object> values) {
        return values.stream()
                .filter(GroupId.class::isInstance)
                .map(GroupId.class::cast)
                .findFirst();
    }

    private static List<@Nullable Object> values(@Nullable Object[] arguments) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            if (arguments[i] instanceof Object[] several) {
                values.addAll(Arrays.asList(several));
            } else {
                values.add(arguments[i]);
            }
        }
        return values;
    }

    private static void logSummary(Logger target, String level, FormatCounter counter) {
        String format = "{} similar messages suppressed; the last was: {}";
        synchronized (counter) {
            int suppressedCount = counter.suppressed;
            counter.suppressed = 0;
            counter.count = 0;
            counter.groups.clear();
            counter.window = WINDOW.next(counter.window);
            if (level.equals("warn")) {
                target.warn(format, suppressedCount, counter.last);
            } else {
                target.info(format, suppressedCount, counter.last);
            }
        }
    }
}
