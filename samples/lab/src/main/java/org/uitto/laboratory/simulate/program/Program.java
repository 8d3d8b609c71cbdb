package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.testkit.SeededRandom;

/**
 * The application and the operations that a seed has chosen.
 *
 * @param settings the limits and other settings, as lines of HOCON
 * @param operations the operations, in the order in which they start
 */
record Program(Style style, StateKind state, Set<Feature> features, List<String> settings, List<Operation> operations) {

    /** The superclass of the entity. */
    enum Style {
        REPLICATED,
        EVENT_SOURCED,
        DURABLE_STATE
    }

    /** The representation of the state. */
    enum StateKind {
        IMMUTABLE,
        /** The event handler changes the state in place. */
        MUTABLE,
        /** Immutable, with an empty state that the event handler recognizes by {@code ==}. */
        CONSTANT,
        /** Immutable, with {@code null} as the empty state. */
        NULL
    }

    /** The independent choices. Most are absent from a run, because one can mask the bugs of another. */
    enum Feature {
        /** Pekko's Jackson serializer, if it is on the class path. */
        JACKSON(0.3),
        ADAPTERS(0.3),
        /** The state has hundreds of values. */
        LARGE_STATE(0.4),
        /** Commands, replies and messages have more than half of their maximum size. */
        LARGE_VALUES(0.15),
        DELETABLE(0.4),
        /** The client calls {@code EntityRef.delete}, or deletes an entity as an operator. */
        DELETE(0.2),
        STOP(0.15),
        STASH(0.5),
        DURABLE_TIMERS(0.4),
        /** A durable timer is declared with {@code every} instead of {@code at}. */
        PERIODIC_TIMERS(0.2),
        ACTOR_TIMERS(0.25),
        MESSAGES(0.6),
        /** The handler of messages throws for some time. */
        FAILING_RECEIVER(0.3),
        KEYS(0.5),

        /** The entity type has the views of {@link CartView}. */
        VIEWS(0.5),

        /** The function of one more view throws for some states. */
        FAILING_VIEW(0.5),
        /** The release that removes a migration raises {@code oldestReadable}. */
        OLDEST_READABLE(0.5),
        /** Classes are identified by their names, from the start or from a later release on. */
        NO_IDS(0.4),
        /** The type has the constraints of {@link UniqueChecker}. Drawn separately, because it depends on the setup. */
        UNIQUE(0);

        private final double probability;

        Feature(double probability) {
            this.probability = probability;
        }
    }

    static Program generate(SeededRandom random, List<Operation> operations) {
        Style style = anyOf(random, Style.REPLICATED, Style.EVENT_SOURCED, Style.EVENT_SOURCED, Style.DURABLE_STATE);
        StateKind state = random.chance(0.3) ? StateKind.MUTABLE : anyOf(random, StateKind.values());
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            if (feature != Feature.UNIQUE && random.chance(feature.probability)) {
                features.add(feature);
            }
        }
        if (Program.class.getResource("/org/apache/pekko/serialization/jackson/JacksonMigration.class") == null) {
            features.remove(Feature.JACKSON);
        }
        if (!features.contains(Feature.VIEWS)) {
            features.remove(Feature.FAILING_VIEW);
        }
        if (style == Style.REPLICATED) { // It has no adapters, and its state is never null.
            features.remove(Feature.ADAPTERS);
            state = state == StateKind.NULL ? StateKind.IMMUTABLE : state;
        }

        if (features.contains(Feature.JACKSON)) {
            features.remove(Feature.NO_IDS);
        }
        return new Program(style, state, features, settings(random, features), operations);
    }

    private static List<String> settings(SeededRandom random, Set<Feature> features) {
        List<String> settings = new ArrayList<>(List.of(
                "pekko.persistence.typed.stash-capacity = " + random.between(1, 8),
                "pekko.cluster.sharding.remember-entities = on",
                "pekko.cluster.sharding.passivate-idle-entity-after = " + random.between(100, 1_000) + " ms",
                "uitto.entities.awake = " + random.between(1, 2),
                "uitto.messages.max-outbox-messages = " + random.between(1, 4),
                "uitto.messages.max-inbox-bytes = " + random.between(500, 4_000)));
        if (!features.contains(Feature.FAILING_RECEIVER)) { // Otherwise its messages would be parked.
            settings.add("uitto.messages.max-attempts = 2");
        }
        settings.removeIf(_ -> random.chance(0.65));
        return settings;
    }

    @SafeVarargs
    static <T> T anyOf(SeededRandom random, T... candidates) {
        return candidates[random.below(candidates.length)];
    }

    /** Returns whether the log may have whole states, as the leader's release has written them. */
    boolean logsStates() {
        return style == Style.DURABLE_STATE || has(Operation.REBUILD) || has(Operation.IMPORT);
    }

    /** Adds unique constraints, unless an operation needs several groups. */
    Program withUniqueKeys() {
        Set<Feature> all = EnumSet.of(Feature.UNIQUE);
        all.addAll(features);
        return has(Operation.SPLIT) ? this : new Program(style, state, all, settings, operations);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    boolean has(Operation operation) {
        return operations.contains(operation);
    }
}
