package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.actor.UnsupportedBehaviorException;
import org.uitto.entity.internal.routing.EntityTypeInfo;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.RestoreAware;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.StoredFormAdapter;
import org.uitto.replicated.internal.machine.CodeChecksum;

/**
 * Derives the properties of an entity type from an example of its behavior. A factory that parses its ids may yield no example.
 * The type then gets the properties that are safe for any behavior, and its first real entity is checked instead.
 */
public final class EntityInspector<Command> {
    /**
     * Ids with which a sample behavior is created for validation. A factory that parses its ids usually accepts one of
     * them.
     */
    private static final List<String> PLACEHOLDER_IDS = List.of("-", "0", new UUID(0, 0).toString());

    /** Ids that reveal a factory which changes the case of an id, or encodes or decodes it, for the persistence id. */
    private static final List<String> CONVERTIBLE_IDS = List.of("Aa", "a-_.:/ %20a");

    private final ActorSystem<?> system;
    private final EntityTypeKey<Command> typeKey;
    private final Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors;
    private final List<Throwable> failures = new ArrayList<>();
    private @Nullable ReplicatedBehavior<Command, ?, ?> example;
    private String exampleId = "";
    private volatile boolean isChecked;

    /**
     * Tries to create the example.
     *
     * @param givenId the application's example id; null to try placeholders
     * @throws IllegalArgumentException if the factory fails for {@code givenId}
     */
    public EntityInspector(
            ActorSystem<?> system,
            EntityTypeKey<Command> typeKey,
            Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors,
            @Nullable String givenId) {
        this.system = system;
        this.typeKey = typeKey;
        this.behaviors = behaviors;
        for (String id : givenId == null ? PLACEHOLDER_IDS : List.of(givenId)) {
            try {
                ReplicatedBehavior<Command, ?, ?> created = behaviors.apply(id);
                // The empty state and the tag may depend on the id too.
                var unusedState = storedEmptyState(HandlerRunner.ofEntity(created));
                var unusedTags = StoredFormAdapter.hasTags(created);
                example = created;
                exampleId = id;
                return;
            } catch (Throwable e) {
                failures.add(ApplicationExceptionPolicy.contain(e));
            }
        }
        if (givenId != null) {
            throw new IllegalArgumentException(
                    "The factory of " + typeKey.name() + " failed for the id \"" + givenId
                            + "\" of Entity.withExampleId: " + failures.getFirst(),
                    failures.getFirst());
        }
    }

    /** Logs the consequences if there is no example. */
    public void logIfUninspected() {
        if (example == null) {
            system.log()
                    .info(
                            "The factory of entity type {} rejects the placeholder ids {} ({}). Its classes are checked at the first command instead,"
                                    + " its events are retained by default, and queries read all its groups. Entity.withExampleId avoids this.",
                            typeKey.name(),
                            PLACEHOLDER_IDS,
                            failures.getFirst().toString());
        }
    }

    /**
     * Returns the classes of the behavior and of its empty state.
     *
     * @throws IllegalArgumentException if the behavior cannot be an entity
     * @throws ConfigurationException if its declared classes cannot be serialized
     */
    public List<Class<?>> hostedClasses() {
        var _ = CacheBudget.get(system); // A shared type starts later, when an invalid setting could only be logged.
        if (example != null) {
            requireUsable(example);
            return classesOf(example);
        }
        for (Throwable failure : failures) {
            if (failure instanceof UnsupportedBehaviorException
                    || failure.getClass().getEnclosingClass() == RecordBehavior.class) {
                throw new IllegalArgumentException(
                        "The factory of " + typeKey.name() + " failed: " + failure.getMessage(), failure);
            }
        }
        return List.of(EventSourcedBehavior.class);
    }

    private static List<Class<?>> classesOf(ReplicatedBehavior<?, ?, ?> behavior) {
        HandlerRunner<?, ?, ?> runner = HandlerRunner.ofEntity(behavior);
        Object emptyState = storedEmptyState(runner);
        Class<?> stateClass = emptyState == null ? runner.stateClass() : emptyState.getClass();
        return stateClass == Object.class ? List.of(behavior.getClass()) : List.of(behavior.getClass(), stateClass);
    }

    /** Returns the declared class of the records, or else of the stored states; {@code Object} if it is unknown. Thread-safe. */
    Class<?> rowClass() {
        if (example == null) {
            return Object.class;
        }
        HandlerRunner<?, ?, ?> runner = HandlerRunner.ofEntity(behaviors.apply(exampleId));
        Object empty = storedEmptyState(runner);
        if (empty == null) {
            return runner.hasSnapshotAdapter() && !(example instanceof RecordBehavior)
                    ? Object.class
                    : runner.stateClass();
        }
        return runner.stateClass().isInstance(empty) ? runner.stateClass() : empty.getClass();
    }

    boolean isRestoreAware() {
        return example instanceof RestoreAware;
    }

    /** Returns the behavior of a real entity, or throws a {@link ConfigurationException} if the type cannot run it. */
    public ReplicatedBehavior<Command, ?, ?> requireUsable(ReplicatedBehavior<Command, ?, ?> behavior) {
        if (behavior instanceof RestoreAware && !isRestoreAware()) {
            throw new ConfigurationException("Entity type " + typeKey.name()
                    + " has RestoreAware entities, but its factory creates none for the ids that init tries, so a split could make them"
                    + " miss a restore. Name the id of such an entity with Entity.withExampleId.");
        }
        if (!isChecked) {
            if (behavior instanceof EventSourcedBehavior<?, ?, ?> ported
                    && ported.recovery().equals(Recovery.disabled())) {
                throw new ConfigurationException("Entity type " + typeKey.name()
                        + " uses Recovery.disabled(), but an entity keeps its state until it is deleted. Remove it, and"
                        + " persist an event that resets the state where the entity must start empty."
                        + " See docs/guide/migrating-from-pekko.md.");
            }
            missing(behavior, storedEmptyState(HandlerRunner.ofEntity(behavior)))
                    .ifPresent(missing -> {
                        throw new ConfigurationException("The commands, events or states of entity type "
                                + typeKey.name() + " cannot be serialized. " + missing);
                    });
            isChecked = true;
        }
        return behavior;
    }

    /** Returns the code of {@code hostedClasses}, or without an example that of the first entity, which is the same on every replica. */
    CodeChecksum codeOf(List<Class<?>> hostedClasses, EntityTable entities) {
        List<Class<?>> classes = new ArrayList<>(List.of(EntityStateMachine.class, EntityTable.class));
        classes.addAll(hostedClasses);
        if (example == null) {
            try {
                entities.page(new PageQuery(0, EntityTypeKey.SLICES, Optional.empty(), 1))
                        .entityIds()
                        .forEach(id -> classes.addAll(classesOf(behaviors.apply(id))));
            } catch (Throwable e) {
                system.log()
                        .debug("Cannot inspect entity type {}", typeKey.name(), ApplicationExceptionPolicy.contain(e));
            }
        }
        return new CodeChecksum(classes);
    }

    /**
     * Describes the type for the read journal.
     *
     * @param isHosted false on a client, whose factory need not work at all; without an example, it assumes the default persistence ids,
     *     except in queries by slices
     */
    public EntityTypeInfo info(boolean isHosted) {
        if (example == null) {
            return new EntityTypeInfo(
                    typeKey,
                    true,
                    isHosted ? Optional.empty() : Optional.of(typeKey.persistenceIdOf("")),
                    EntityTypeInfo.UNKNOWN);
        }
        String persistenceId = persistenceIdOf(example, exampleId);
        Optional<String> prefix = persistenceId.endsWith(exampleId)
                ? Optional.of(persistenceId.substring(0, persistenceId.length() - exampleId.length()))
                : Optional.empty();
        return new EntityTypeInfo(
                typeKey,
                StoredFormAdapter.hasTags(example),
                example instanceof PersistentBehavior ? prefix.filter(this::precedesUnchangedIds) : prefix,
                persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|'))));
    }

    private static <State> @Nullable Object storedEmptyState(HandlerRunner<?, ?, State> behavior) {
        return behavior.emptyState() == null ? null : behavior.toSnapshot(behavior.emptyState());
    }

    private String persistenceIdOf(ReplicatedBehavior<Command, ?, ?> behavior, String id) {
        return behavior instanceof PersistentBehavior<?, ?, ?> persistent
                ? persistent.persistenceId().id()
                : typeKey.persistenceIdOf(id);
    }

    private boolean precedesUnchangedIds(String prefix) {
        for (String id : CONVERTIBLE_IDS) {
            try {
                if (!persistenceIdOf(behaviors.apply(id), id).equals(prefix + id)) {
                    return false;
                }
            } catch (Throwable e) {
                system.log()
                        .debug(
                                "Entity type {} rejects the id {}",
                                typeKey.name(),
                                id,
                                ApplicationExceptionPolicy.contain(e));
            }
        }
        return true;
    }

    private Optional<String> missing(ReplicatedBehavior<?, ?, ?> example, @Nullable Object emptyState) {
        Optional<String> missing = StoredFormAdapter.missingClasses(system, example);
        if (missing.isPresent() || emptyState == null) {
            return missing;
        }
        try {
            KryoCodec.get(system).rest(emptyState);
            return Optional.empty();
        } catch (KryoSerializationException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }
}
