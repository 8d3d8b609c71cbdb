package org.uitto.metrics;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;

/** One series for each entity type of a node that is in a shared log, or waits to be added to one. For one thread. */
final class TypeMeters {
    private record Labels(String part, String log, String state) {}

    private final Meters node;
    private final Map<Labels, Meters> series = new HashMap<>();

    TypeMeters(Meters node) {
        this.node = node;
    }

    void update(Collection<ReplicaStatus> replicas, Set<GroupId> waiting) {
        Set<Labels> wanted = new HashSet<>();
        waiting.forEach(type -> wanted.add(new Labels(type.value(), "", "waiting")));
        for (ReplicaStatus replica : replicas) {
            replica.parts().stream()
                    .filter(PartStatus::isInLog)
                    .forEach(part -> wanted.add(new Labels(
                            part.group(),
                            replica.group().group().value(),
                            part.state().name().toLowerCase(Locale.ROOT))));
        }
        series.entrySet().stream()
                .filter(each -> !wanted.contains(each.getKey()))
                .forEach(each -> each.getValue().remove());
        series.keySet().retainAll(wanted);
        wanted.forEach(labels -> series.computeIfAbsent(labels, this::register));
    }

    void remove() {
        update(List.of(), Set.of());
    }

    private Meters register(Labels labels) {
        Meters meters = node.with(
                        "entity_type", SliceOwners.typeOf(labels.part()).orElse(labels.part()))
                .with("group", labels.log())
                .with("state", labels.state());
        meters.gauge(
                "uitto.shared.type",
                null,
                "1 for an entity type of a shared log, whose state on this node is waiting, starting, running, suspended or failed",
                () -> 1);
        return meters;
    }
}
