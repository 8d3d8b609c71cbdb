package org.uitto.entity.internal.split;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.split.AutoSplitPolicy.Decision;

/**
 * Splits the groups of an entity type that this node leads when they stay too large or too busy. Like automatic leader
 * placement, it runs on every node and sees only that node's groups. Thread-safe.
 */
public final class AutoSplitter {
    private static final Logger LOG = LoggerFactory.getLogger(AutoSplitter.class);
    private static final int SAMPLES_PER_DECISION = 5;
    private static final Duration SPLIT_TIMEOUT = Duration.ofMinutes(1);

    private record Watched(GroupUsage usage, AutoSplitPolicy policy) {}

    private final EntityTypeRouter router;
    private final EntityTypeKey<?> key;
    private final AutoSplitSettings settings;
    private final Set<Integer> led = ConcurrentHashMap.newKeySet();

    // The fields below are guarded by this object's lock.
    private final Map<Integer, Watched> groups = new HashMap<>();
    private long sampledAtNanos;

    private volatile boolean isSplitting;

    public AutoSplitter(EntityTypeRouter router, EntityTypeKey<?> key) {
        this.router = router;
        this.key = key;
        this.settings = AutoSplitSettings.of(router.node().system().settings().config());
    }

    /** Returns where the replica of a group records its usage; null if automatic splitting is off. */
    public synchronized @Nullable GroupUsage usageOf(int number) {
        if (!settings.isEnabled()) {
            return null;
        } else if (groups.isEmpty()) {
            scheduleSample();
        }
        return groups.computeIfAbsent(number, _ -> new Watched(new GroupUsage(), new AutoSplitPolicy(settings)))
                .usage();
    }

    public void onLeadership(int number, boolean isLeader) {
        if (isLeader) {
            led.add(number);
        } else {
            led.remove(number);
        }
    }

    private void scheduleSample() {
        sampledAtNanos = router.node().nanoTime();
        router.node().schedule(settings.after().dividedBy(SAMPLES_PER_DECISION), this::sample);
    }

    private synchronized void sample() {
        Duration interval = Duration.ofNanos(router.node().nanoTime() - sampledAtNanos);
        scheduleSample();
        groups.forEach((number, group) -> {
            GroupUsage usage = group.usage();
            SliceRange range = usage.range();
            int[] commands = usage.takeCommands();
            if (!led.contains(number) || range.isEmpty()) {
                group.policy().reset();
            } else if (!isSplitting) {
                group.policy()
                        .onSample(range, usage.entityCount(), commands, interval)
                        .ifPresent(decision -> split(range, decision));
            }
        });
    }

    private void split(SliceRange range, Decision decision) {
        String group = range.groupOf(key);
        isSplitting = true;
        var _ = new SplitRequest(router, key, _ -> decision.firstSlice(), SPLIT_TIMEOUT)
                .onlyIf(layout -> requireAllowed(layout, range))
                .run()
                .whenComplete((_, failure) -> {
                    isSplitting = false;
                    if (failure == null) {
                        LOG.info(
                                "Group {} was split automatically, because {}. Run \"uitto balance\" to distribute the groups.",
                                group,
                                decision.reason());
                    } else {
                        LOG.warn(
                                "Group {} is due for an automatic split, because {}. {}",
                                group,
                                decision.reason(),
                                StageFailures.causeOf(failure).getMessage());
                    }
                });
    }

    private void requireAllowed(GroupLayout layout, SliceRange range) {
        if (layout.ranges().size() >= settings.maxGroups()) {
            throw new IllegalStateException(
                    "It is not split, because its type has " + layout.ranges().size()
                            + " groups. Raise uitto.entities.auto-split.max-groups, or use \"uitto split\".");
        } else if (!layout.rangeOf(range.number()).equals(range)) {
            throw new IllegalStateException("Another request has split it meanwhile.");
        }
    }
}
