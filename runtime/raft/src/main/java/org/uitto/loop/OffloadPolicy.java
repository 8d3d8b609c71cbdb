package org.uitto.loop;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;

/**
 * Decides which of Uitto's dispatchers run on their thread pools instead of the event loop. Work leaves the loop when the
 * loop is saturated, and returns when it would fit. Thread-safe.
 */
final class OffloadPolicy {
    /** The load, in threads, at which one thread counts as saturated. */
    static final double SATURATED = 0.8;

    /** The number of samples that are averaged for a decision. */
    static final int WINDOW_SAMPLES = 8;

    /** The number of consecutive windows in which work must fit on the loop before it returns. */
    static final int CALM_WINDOWS = 4;

    private static final String MAX_CORES = "uitto.event-loop.max-cores";

    /** The work that runs on pools, in the order in which it leaves the loop. */
    enum Level {
        NONE,
        HANDLERS,
        ALL
    }

    /**
     * The number of threads that are occupied; see {@link ThreadLoad}.
     *
     * @param handlers on the pool of the handlers
     * @param others on the other pools
     */
    record Load(double loop, double handlers, double others) {
        static final Load ZERO = new Load(0, 0, 0);

        private Load plus(Load other) {
            return new Load(loop + other.loop, handlers + other.handlers, others + other.others);
        }
    }

    private final Level min;
    private final Level max;
    private volatile Level level;
    private Load sum = Load.ZERO;
    private int sampleCount;
    private int calmCount;

    /** @param max limits only what load moves: a stall always moves the handlers */
    private OffloadPolicy(Level min, Level max) {
        this.min = min;
        this.max = max;
        this.level = min;
    }

    /** Returns the policy that follows the load. On two cores, the loop and the pool of the handlers already use both. */
    static OffloadPolicy automatic(int cores) {
        return new OffloadPolicy(Level.NONE, cores > 2 ? Level.ALL : Level.HANDLERS);
    }

    /** Returns the policy that the configuration of an actor system selects. */
    static OffloadPolicy of(Config config, int cores) {
        if (config.getString(MAX_CORES).equals("auto")) {
            OffloadPolicy policy = automatic(cores);
            // With a coarse timer, a blocked handler could cause an election before the stall is noticed.
            boolean isTimerCoarse =
                    config.getDuration("pekko.scheduler.tick-duration").compareTo(LoadMonitor.INTERVAL) > 0;
            return isTimerCoarse ? new OffloadPolicy(Level.HANDLERS, policy.max) : policy;
        }
        boolean isDefaultOnLoop =
                config.getString("pekko.actor.default-dispatcher.executor").equals(EventLoopExecutor.class.getName());
        Level fixed = cores > maxCores(config) && !isDefaultOnLoop ? Level.ALL : Level.NONE;
        return new OffloadPolicy(fixed, fixed);
    }

    private static int maxCores(Config config) {
        try {
            return config.getInt(MAX_CORES);
        } catch (ConfigException.WrongType e) {
            throw new ConfigException.BadValue(
                    config.getValue(MAX_CORES).origin(),
                    MAX_CORES,
                    "it must be \"auto\" or a number of cores, but is \"" + config.getString(MAX_CORES) + "\"",
                    e);
        }
    }

    Level level() {
        return level;
    }

    boolean isOffloaded(Stage stage) {
        return stage == Stage.HANDLERS ? level != Level.NONE : level == Level.ALL;
    }

    /** Moves the handlers at once, because they may be what delays consensus. */
    synchronized void onStall() {
        if (level != Level.ALL) {
            moveTo(Level.HANDLERS);
        }
    }

    synchronized void onSample(Load load) {
        sum = sum.plus(load);
        if (++sampleCount < WINDOW_SAMPLES) {
            return;
        }
        double capacity = SATURATED * WINDOW_SAMPLES;
        boolean wouldFit = sum.loop + (level == Level.ALL ? sum.others : sum.handlers) < capacity;
        calmCount = wouldFit && level != min ? calmCount + 1 : 0;
        if (sum.loop >= capacity && level.compareTo(max) < 0) {
            moveTo(level == Level.NONE ? Level.HANDLERS : Level.ALL);
        } else if (calmCount == CALM_WINDOWS) {
            moveTo(level == Level.ALL ? Level.HANDLERS : Level.NONE);
        }
        sum = Load.ZERO;
        sampleCount = 0;
    }

    synchronized void moveTo(Level next) {
        level = next;
        calmCount = 0;
    }
}
