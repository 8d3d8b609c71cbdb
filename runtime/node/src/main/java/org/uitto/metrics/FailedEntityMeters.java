package org.uitto.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;

/** The meters of a node's failed entities: their count, and a bounded number of series that name them. For one thread. */
final class FailedEntityMeters {
    private static final int MAX_SERIES = 20;

    private record Labels(String group, String entity, String event) {}

    private record OfReplica(int count, Map<String, List<FailedEntities.Failure>> named) {}

    private final Meters node;
    private final Map<String, OfReplica> byGroup = new TreeMap<>();
    private final Map<Labels, Meters> series = new HashMap<>();
    private volatile int count;

    FailedEntityMeters(Meters node) {
        this.node = node;
    }

    /** Registers the count, which is removed with the other meters of the node. */
    void register() {
        node.gauge(
                "uitto.node.failed.entities",
                null,
                "Number of entities that are unavailable on this node, because loading their state or"
                        + " applying one of their events failed",
                () -> count);
    }

    void changed(ReplicaStatus status) {
        String group = status.group().group().value();
        if (status.failedEntities().count() == 0) {
            clear(group);
            return;
        }
        OfReplica failed = new OfReplica(status.failedEntities().count(), status.failuresByGroup());
        if (!failed.equals(byGroup.put(group, failed))) {
            update();
        }
    }

    void clear(String group) {
        if (byGroup.remove(group) != null) {
            update();
        }
    }

    void remove() {
        byGroup.clear();
        update();
    }

    private void update() {
        count = byGroup.values().stream().mapToInt(OfReplica::count).sum();
        List<Labels> wanted = byGroup.values().stream()
                .flatMap(replica -> replica.named().entrySet().stream())
                .flatMap(group -> group.getValue().stream()
                        .map(failure -> new Labels(group.getKey(), failure.entityId(), failure.event())))
                .limit(MAX_SERIES)
                .toList();
        series.entrySet().stream()
                .filter(each -> !wanted.contains(each.getKey()))
                .forEach(each -> each.getValue().remove());
        series.keySet().retainAll(wanted);
        wanted.forEach(labels -> series.computeIfAbsent(labels, this::register));
    }

    private Meters register(Labels labels) {
        Meters meters = node.with("group", labels.group())
                .with("entity", labels.entity())
                .with("event", labels.event());
        meters.gauge(
                "uitto.entity.failed",
                null,
                "1 for an entity that is unavailable on this node, because loading its state or applying"
                        + " the event in the label failed",
                () -> 1);
        return meters;
    }
}
