package org.uitto.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.uitto.replicated.ViewStatus;

/** The meters of each view of a node, over all its groups. One thread updates them. */
final class ViewMeters {
    private record Labels(String entityType, String view, int version) {
        static Labels of(ViewStatus status) {
            return new Labels(status.entityType(), status.name(), status.version());
        }
    }

    private final Meters node;
    private final Map<String, List<ViewStatus>> byGroup = new ConcurrentHashMap<>();
    private final Map<Labels, Meters> series = new HashMap<>();

    ViewMeters(Meters node) {
        this.node = node;
    }

    void changed(String group, List<ViewStatus> views) {
        List<ViewStatus> before = views.isEmpty() ? byGroup.remove(group) : byGroup.put(group, views);
        views.forEach(view -> series.computeIfAbsent(Labels.of(view), this::register));
        if (before != null && !before.equals(views)) {
            Map.copyOf(series).forEach((labels, meters) -> {
                if (statusesOf(labels).findAny().isEmpty()) {
                    series.remove(labels);
                    meters.remove();
                }
            });
        }
    }

    void remove() {
        series.values().forEach(Meters::remove);
    }

    private Stream<ViewStatus> statusesOf(Labels labels) {
        return byGroup.values().stream()
                .flatMap(List::stream)
                .filter(view -> Labels.of(view).equals(labels));
    }

    private Meters register(Labels labels) {
        Meters meters = node.with("entity_type", labels.entityType())
                .with("view", labels.view())
                .with("version", Integer.toString(labels.version()));
        meters.gauge(
                "uitto.view.built",
                "ratio",
                "Share of a view that is built on this node, from 0 to 1",
                () -> statusesOf(labels)
                                .mapToInt(ViewStatus::builtPercent)
                                .average()
                                .orElse(0)
                        / 100);
        meters.gauge(
                "uitto.view.problems",
                null,
                "Number of this node's groups in which a view is disabled, cannot be built, or has changed without a new version",
                () -> (double) statusesOf(labels)
                        .filter(view -> view.problem().isPresent())
                        .count());
        return meters;
    }
}
