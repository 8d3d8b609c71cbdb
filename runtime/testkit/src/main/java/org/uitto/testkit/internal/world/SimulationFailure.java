package org.uitto.testkit.internal.world;

/** Signals a failed run. The message has the seed that reproduces it, and the time and step of the failure. */
public final class SimulationFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long seed;

    public SimulationFailure(World world, Throwable cause) {
        super(describe(world, cause), cause);
        this.seed = world.seed();
    }

    /** Returns the seed of the run. A world with the same seed repeats it. */
    public long seed() {
        return seed;
    }

    private static String describe(World world, Throwable cause) {
        StringBuilder text = new StringBuilder("The run of seed ")
                .append(world.seed())
                .append(" failed at ")
                .append(world.nowNanos())
                .append(" ns, step ")
                .append(world.steps())
                .append(": ")
                .append(cause);
        for (String line : world.trace().last()) {
            text.append(System.lineSeparator()).append("  ").append(line);
        }
        return text.toString();
    }
}
