package org.uitto;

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
import org.uitto.log.GroupId;

/**
 * Keeps the log of a node short when the same happens to a thousand groups at once: of lines that differ only in what they are about the first
 * few are logged as they come, and the others are counted, which a last line tells. So are the first few groups that they are about, lest one
 * that is restless should hide what happens to another. Thread-safe.
 */
final class RateLimitedLogger {
    /** How many lines of a kind are logged in each moment. */
    static final int AT_ONCE = 3;

    /** The next moment is twice as long as one that was too short, up to the longest. */
    private static final Duration SHORTEST_MOMENT = Duration.ofSeconds(5);

    private static final Duration LONGEST_MOMENT = Duration.ofMinutes(5);
    private static final Set<String> BOUNDED_LEVELS = Set.of("info", "warn");

    private final LongSupplier clock;
    private final BiConsumer<Duration, Runnable> scheduler;
    private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

    /** What has come of one kind since a moment began. */
    private static final class Kind {
        Duration moment = SHORTEST_MOMENT;
        long beganNanos;
        int count;
        int untold;
        final Set<GroupId> groups = new HashSet<>();
        String last = "";
    }

    /**
     * Nothing has been logged yet.
     *
     * @param clock monotonic nanoseconds
     * @param scheduler runs something later
     */
    RateLimitedLogger(LongSupplier clock, BiConsumer<Duration, Runnable> scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** For the log of {@code system}. */
    static RateLimitedLogger of(ActorSystem<?> system) {
        return new RateLimitedLogger(
                System::nanoTime,
                (delay, task) -> system.scheduler().scheduleOnce(delay, task, system.executionContext()));
    }

    /** Logs to {@code target}, but no more than a few lines of a kind. Errors are all logged. */
    Logger on(Logger target) {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    boolean isBounded = BOUNDED_LEVELS.contains(method.getName())
                            && arguments != null
                            && arguments[0] instanceof String;
                    if (isBounded && !isLogged(target, method.getName(), arguments)) {
                        return null;
                    }
                    try {
                        return method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private boolean isLogged(Logger target, String level, @Nullable Object[] arguments) {
        String format = (String) arguments[0];
        Kind kind = kinds.computeIfAbsent(format, added -> new Kind());
        synchronized (kind) {
            long now = clock.getAsLong();
            boolean isOver = now - kind.beganNanos >= kind.moment.toNanos();
            if (kind.count == 0 || (isOver && kind.untold == 0)) {
                kind.moment = kind.count == 0 ? kind.moment : SHORTEST_MOMENT;
                kind.beganNanos = now;
                kind.count = 0;
                kind.groups.clear();
            }
            kind.count++;
            List<@Nullable Object> values = values(arguments);
            boolean isOtherGroup = kind.groups.size() < AT_ONCE
                    && group(values).filter(kind.groups::add).isPresent();
            if (kind.count <= AT_ONCE || isOtherGroup) {
                return true;
            }
            kind.last = MessageFormatter.arrayFormat(format, values.toArray()).getMessage();
            kind.untold++;
            if (kind.untold == 1) {
                scheduler.accept(kind.moment, () -> tellOfRest(target, level, kind));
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

    private static void tellOfRest(Logger target, String level, Kind kind) {
        String format = "{} more like this, the last of them: {}";
        synchronized (kind) {
            int rest = kind.untold;
            kind.untold = 0;
            kind.count = 0;
            kind.groups.clear();
            Duration longer = kind.moment.multipliedBy(2);
            kind.moment = longer.compareTo(LONGEST_MOMENT) < 0 ? longer : LONGEST_MOMENT;
            if (level.equals("warn")) {
                target.warn(format, rest, kind.last);
            } else {
                target.info(format, rest, kind.last);
            }
        }
    }
}
