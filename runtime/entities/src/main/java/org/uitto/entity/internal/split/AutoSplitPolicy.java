package org.uitto.entity.internal.split;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.failure.internal.Backoff;

/** Decides from periodic samples when and where to split one group. Not thread-safe. */
final class AutoSplitPolicy {
    /** A split for load must leave each side at least a fifth of the commands. A few hot entities cause none. */
    private static final int MIN_SHARE_DIVISOR = 5;

    private static final int MAX_DOUBLINGS = 6;

    /** @param reason the limit that the group has exceeded, for the log */
    record Decision(int firstSlice, String reason) {}

    private final AutoSplitSettings settings;
    private final long[] commandsBySlice = new long[EntityTypeKey.SLICES];
    private @Nullable SliceRange range;
    private Duration tooLargeFor = Duration.ZERO;
    private Duration tooBusyFor = Duration.ZERO;

    /** The decisions since the group's slices last changed. Each doubles the wait, because it has evidently failed. */
    private int attempts;

    AutoSplitPolicy(AutoSplitSettings settings) {
        this.settings = settings;
    }

    /**
     * Takes the next sample.
     *
     * @param commands the number of commands for each slice during {@code interval}
     */
    Optional<Decision> onSample(SliceRange owned, int entityCount, int[] commands, Duration interval) {
        if (!owned.equals(range)) {
            range = owned;
            attempts = 0;
            reset();
            return Optional.empty(); // The sample may include slices that have moved.
        }
        long total = Arrays.stream(commands).asLongStream().sum();
        boolean isTooLarge = settings.maxEntities() > 0 && entityCount > settings.maxEntities();
        boolean isTooBusy = settings.maxCommandsPerSecond() > 0
                && total * 1000 > settings.maxCommandsPerSecond() * interval.toMillis();
        tooLargeFor = isTooLarge ? tooLargeFor.plus(interval) : Duration.ZERO;
        tooBusyFor = isTooBusy ? tooBusyFor.plus(interval) : Duration.ZERO;
        Arrays.setAll(commandsBySlice, slice -> isTooBusy ? commandsBySlice[slice] + commands[slice] : 0);
        Optional<Decision> decision = decide(owned, entityCount);
        if (decision.isPresent()) {
            attempts++;
            reset();
        }
        return decision;
    }

    /** Discards the samples so far. */
    void reset() {
        tooLargeFor = Duration.ZERO;
        tooBusyFor = Duration.ZERO;
        Arrays.fill(commandsBySlice, 0);
    }

    private Optional<Decision> decide(SliceRange owned, int entityCount) {
        Duration wait = Backoff.doubling(settings.after(), MAX_DOUBLINGS).after(attempts);
        if (owned.endSlice() - owned.firstSlice() < 2) {
            return Optional.empty();
        } else if (tooLargeFor.compareTo(wait) >= 0) {
            return Optional.of(new Decision(
                    (owned.firstSlice() + owned.endSlice()) / 2,
                    "it has " + entityCount + " entities, more than max-entities"));
        } else if (tooBusyFor.compareTo(wait) < 0) {
            return Optional.empty();
        }
        Optional<Decision> byLoad = halveLoad(owned);
        if (byLoad.isEmpty()) { // Start again, so that an old hot spot does not hide a new distribution.
            tooBusyFor = Duration.ZERO;
            Arrays.fill(commandsBySlice, 0);
        }
        return byLoad;
    }

    private Optional<Decision> halveLoad(SliceRange owned) {
        long total = Arrays.stream(commandsBySlice, owned.firstSlice(), owned.endSlice())
                .sum();
        long below = 0;
        long bestShare = 0;
        int best = 0;
        for (int slice = owned.firstSlice() + 1; slice < owned.endSlice(); slice++) {
            below += commandsBySlice[slice - 1];
            long share = Math.min(below, total - below);
            if (share > bestShare) {
                bestShare = share;
                best = slice;
            }
        }
        return bestShare == 0 || bestShare * MIN_SHARE_DIVISOR < total
                ? Optional.empty()
                : Optional.of(new Decision(
                        best,
                        "it handles " + total * 1000 / tooBusyFor.toMillis()
                                + " commands/s, more than max-commands-per-second"));
    }
}
