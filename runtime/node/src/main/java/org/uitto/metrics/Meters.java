package org.uitto.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A set of meters with common tags, which are removed together. Thread-safe. */
final class Meters {
    /** Buckets for per-node histograms. They range from a fast disk (20 microseconds) to a hanging one. */
    static final Duration[] FINE = micros(LongStream.concat(
            LongStream.iterate(10, decade -> decade < 10_000_000, decade -> decade * 10)
                    .flatMap(decade -> LongStream.of(decade, decade * 5 / 2, decade * 5)),
            LongStream.of(10_000_000, 30_000_000)));

    /** Buckets for per-group histograms, of which there may be thousands: a subset of {@link #FINE}. */
    static final Duration[] COARSE =
            micros(LongStream.of(100, 500, 1_000, 5_000, 25_000, 100_000, 500_000, 5_000_000, 30_000_000));

    private final MeterRegistry registry;
    private final Tags tags;
    private final List<Meter> registered = new ArrayList<>();

    /** Micrometer itself holds a counter's source only weakly. */
    private final List<DoubleSupplier> sources = new ArrayList<>();

    Meters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    private static Duration[] micros(LongStream bounds) {
        return bounds.mapToObj(bound -> Duration.of(bound, ChronoUnit.MICROS)).toArray(Duration[]::new);
    }

    /** Returns a new, empty set with the same tags. */
    Meters withSameTags() {
        return new Meters(registry, tags);
    }

    /** Returns a new, empty set with one more tag. */
    Meters with(String tag, String value) {
        return new Meters(registry, tags.and(tag, value));
    }

    /**
     * Registers a gauge.
     *
     * @param unit the base unit; null for a plain count
     */
    synchronized void gauge(String name, @Nullable String unit, String description, DoubleSupplier value) {
        registered.add(Gauge.builder(name, value, DoubleSupplier::getAsDouble)
                .strongReference(true)
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /**
     * Registers a counter.
     *
     * @param value the count, which never decreases
     */
    void counter(String name, String description, DoubleSupplier value) {
        counter(name, null, description, value);
    }

    /** Registers a counter with a base unit; null for a plain count. */
    synchronized void counter(String name, @Nullable String unit, String description, DoubleSupplier value) {
        sources.add(value);
        registered.add(FunctionCounter.builder(name, value, DoubleSupplier::getAsDouble)
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /**
     * Registers a histogram of durations.
     *
     * @param buckets {@link #FINE} or {@link #COARSE}
     */
    synchronized Timer timer(String name, String description, Duration[] buckets) {
        Timer timer = Timer.builder(name)
                .description(description)
                .tags(tags)
                .serviceLevelObjectives(buckets)
                .register(registry);
        registered.add(timer);
        return timer;
    }

    synchronized void remove() {
        registered.forEach(registry::remove);
        registered.clear();
        sources.clear();
    }
}
