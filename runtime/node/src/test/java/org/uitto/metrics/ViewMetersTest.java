package org.uitto.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.ViewStatus;

class ViewMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ViewMeters meters = new ViewMeters(new Meters(registry, Tags.empty()));

    private double gauge(String name) {
        return registry.get(name)
                .tags("entity_type", "Order", "view", "open", "version", "2")
                .gauge()
                .value();
    }

    @Test
    void theMetersOfAViewCoverItsGroupsAndEndWithTheLast() {
        meters.changed("one", List.of(new ViewStatus("Order", "open", 2, 50, Optional.empty(), false)));
        meters.changed("two", List.of(new ViewStatus("Order", "open", 2, 100, Optional.of("is disabled"), false)));
        assertEquals(List.of(0.75, 1.0), List.of(gauge("uitto.view.built"), gauge("uitto.view.problems")));

        meters.changed("two", List.of());
        assertEquals(List.of(0.5, 0.0), List.of(gauge("uitto.view.built"), gauge("uitto.view.problems")));

        meters.changed("one", List.of());
        assertEquals(List.of(), registry.getMeters());
    }
}
