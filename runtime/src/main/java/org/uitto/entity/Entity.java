package org.uitto.entity;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.actor.EntityActorContext;
import org.uitto.entity.internal.host.EntityHost;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.BehaviorSerializabilityCheck;
import org.uitto.replicated.internal.behavior.NestedBehaviorAdapter;

/**
 * The definition of an entity type: its key and a factory for the behavior of each entity. Immutable.
 *
 * @param <Command> the command type of the entities
 * @param <E> the envelope type of the commands
 */
public final class Entity<Command, E> {
    private static final String CACHE_SIZE = "uitto.entities.awake";
    private static final String GROUPS = "uitto.entities.groups";
    private static final int MAX_GROUPS = 128;

    /**
     * Ids with which a sample behavior is created for validation. A factory that parses its ids usually accepts one of
     * them.
     */
    private static final List<String> PLACEHOLDER_IDS = List.of("-", "0", new UUID(0, 0).toString());

    /** Ids that reveal a factory which changes the case of an id, or encodes or decodes it, for the persistence id. */
    private static final List<String> CONVERTIBLE_IDS = List.of("Aa", "a-_.:/ %20a");

    /** The signals that an entity receives when it is activated. The others concern replicas. */
    private static final Set<Class<?>> DELIVERED_SIGNALS =
            Set.of(ReplicaSignal.RecoveryCompleted.class, ReplicaSignal.LeadershipGained.class);

    private final EntityTypeKey<Command> typeKey;
    private final Function<EntityContext<Command>, ? extends Behavior<Command>> factory;
    private final List<String> ignoredOptions;

    /** Empty to use {@code uitto.entities.groups}. */
    private final OptionalInt groups;

    private final Optional<Command> stopMessage;
    private final Optional<ClusterShardingSettings> settings;

    private Entity(
            EntityTypeKey<Command> typeKey,
            Function<EntityContext<Command>, ? extends Behavior<Command>> factory,
            List<String> ignoredOptions,
            OptionalInt groups,
            Optional<Command> stopMessage,
            Optional<ClusterShardingSettings> settings) {
        this.stopMessage = stopMessage;
        this.settings = settings;
        this.typeKey = typeKey;
        this.factory = factory;
        this.ignoredOptions = List.copyOf(ignoredOptions);
        this.groups = groups;
    }

    /**
     * Defines an entity type.
     *
     * @param factory creates the behavior of an entity each time it is activated. It is also called with a placeholder
     *     id such as "-" or "0" to inspect the behavior; that instance never receives a command. It returns a {@link ReplicatedBehavior}, which may be inside {@code Behaviors.setup} or {@code Behaviors.supervise}
     */
    public static <Command> Entity<Command, ShardingEnvelope<Command>> of(
            EntityTypeKey<Command> typeKey, Function<EntityContext<Command>, ? extends Behavior<Command>> factory) {
        return new Entity<>(typeKey, factory, List.of(), OptionalInt.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * Returns a copy that spreads the entities over {@code count} groups, overriding {@code uitto.entities.groups}.
     * Each group has its own log, leader and snapshots. The count applies when the type is first used; after that,
     * only {@link EntitySplitting} adds groups. Must be the same on every node, and stay the same after a split.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1 or more than 128
     */
    public Entity<Command, E> withGroups(int count) {
        if (count < 1 || count > MAX_GROUPS) {
            throw new IllegalArgumentException("Entity type " + typeKey.name() + " cannot have " + count
                    + " groups: specify a number from 1 to " + MAX_GROUPS);
        }
        return new Entity<>(typeKey, factory, ignoredOptions, OptionalInt.of(count), stopMessage, settings);
    }

    /** Returns a copy whose entities receive {@code message} when they are passivated, and then stop themselves. */
    public Entity<Command, E> withStopMessage(Command message) {
        return new Entity<>(typeKey, factory, ignoredOptions, groups, Optional.of(message), settings);
    }

    /** Returns a copy with {@code own} in place of the configured settings. */
    public Entity<Command, E> withSettings(ClusterShardingSettings own) {
        return new Entity<>(typeKey, factory, ignoredOptions, groups, stopMessage, Optional.of(own));
    }

    /** Has no effect, because all members host all entities. Exists for source compatibility with Pekko. */
    public Entity<Command, E> withRole(String role) {
        return ignoring("withRole");
    }

    /**
     * Has no effect, because an entity is not an actor and runs on {@code uitto.replica.dispatcher}. Exists for source
     * compatibility with Pekko.
     */
    public Entity<Command, E> withEntityProps(Props props) {
        return ignoring("withEntityProps");
    }

    private Entity<Command, E> ignoring(String option) {
        List<String> all = new ArrayList<>(ignoredOptions);
        all.add(option);
        return new Entity<>(typeKey, factory, all, groups, stopMessage, settings);
    }

    EntityTypeKey<Command> typeKey() {
        return typeKey;
    }

    /**
     * Returns the configured number of groups.
     *
     * @throws ConfigurationException if the setting is invalid
     */
    int groups(Config settings) {
        int count = groups.orElseGet(() -> settings.getInt(GROUPS));
        if (count < 1 || count > MAX_GROUPS) {
            throw new ConfigurationException(groupCountOrigin(settings) + ": " + count
                    + " is invalid. An entity type has 1 to " + MAX_GROUPS + " groups; 1 is the default.");
        }
        return count;
    }

    /** Returns where the number of groups is configured, for error messages. */
    String groupCountOrigin(Config settings) {
        String where = settings.getValue(GROUPS).origin().description();
        return groups.isPresent()
                ? "Entity.withGroups"
                : GROUPS + " (" + (where.startsWith("reference.conf") ? "not set, this is the default" : where) + ")";
    }

    /** Returns the options and signal handlers that have no effect. */
    List<String> ignoredOptions(ActorSystem<?> system) {
        List<String> all = new ArrayList<>(ignoredOptions);
        new NestedBehaviorAdapter<>(example(system))
                .signals().stream()
                        .filter(signal -> !DELIVERED_SIGNALS.contains(signal))
                        .forEach(signal -> all.add("the handler of " + signal.getSimpleName()));
        return all;
    }

    /**
     * Returns one replicated behavior that hosts all entities of this type, for {@code ReplicatedTestKit.in}. It uses a
     * single group, regardless of the configured number.
     *
     * @throws IllegalArgumentException if the factory cannot create a behavior
     * @throws ConfigurationException if the declared event or state types cannot be serialized
     */
    @SuppressWarnings("unchecked") // All Entities are an EntityTable.
    public ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities> hostBehavior(ActorSystem<?> system) {
        ReplicatedBehavior<EntityCommand<Command>, EntityEvent, ?> host =
                host(system, EntityHostParameters.singleGroup());
        return (ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities>) host;
    }

    /** The former name of {@link #hostBehavior}. */
    public ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities> together(ActorSystem<?> system) {
        return hostBehavior(system);
    }

    /** Returns the behavior that hosts the entities of one group. Throws the same exceptions as {@link #hostBehavior}. */
    ReplicatedBehavior<EntityCommand<Command>, EntityEvent, EntityTable> host(
            ActorSystem<?> system, EntityHostParameters setup) {
        return new EntityHost<>(
                system,
                typeKey,
                this::behavior,
                settings.orElseGet(() -> ClusterShardingSettings.create(system)).forEntities(stopMessage),
                hostedClasses(system),
                thirdVersionReason(system),
                cacheSize(system.settings().config()),
                setup);
    }

    /** Returns the classes of the behavior and of its empty state. Throws the same exceptions as {@link #hostBehavior}. */
    List<Class<?>> hostedClasses(ActorSystem<?> system) {
        ReplicatedBehavior<Command, ?, ?> example = example(system);
        Object emptyState = storedEmptyState(new NestedBehaviorAdapter<>(example));
        missing(system, example, emptyState).ifPresent(missing -> {
            throw new ConfigurationException("uitto.kryo.registrations: the commands, events or states of entity type "
                    + typeKey.name() + " cannot be serialized. " + missing);
        });
        return emptyState == null ? List.of(example.getClass()) : List.of(example.getClass(), emptyState.getClass());
    }

    /** Returns why the entities need protocol version 3; empty if they do not. */
    private Optional<String> thirdVersionReason(ActorSystem<?> system) {
        ReplicatedBehavior<Command, ?, ?> example = example(system);
        return example instanceof PersistentBehavior
                ? Optional.of("it stores sequence numbers and tags with its events")
                : BehaviorSerializabilityCheck.needsThirdVersion(system, example);
    }

    private static <State> @Nullable Object storedEmptyState(NestedBehaviorAdapter<?, ?, State> behavior) {
        return behavior.emptyState() == null ? null : behavior.toSnapshot(behavior.emptyState());
    }

    /** Inspects the behavior for the read journal. Assumes the defaults if it cannot be created in this system, which need not host it. */
    EntityTypeInfo info(ActorSystem<?> system) {
        for (String id : PLACEHOLDER_IDS) {
            try {
                ReplicatedBehavior<Command, ?, ?> example = behavior(system, id);
                String persistenceId = persistenceIdOf(example, id);
                Optional<String> prefix = persistenceId.endsWith(id)
                        ? Optional.of(persistenceId.substring(0, persistenceId.length() - id.length()))
                        : Optional.empty();
                return new EntityTypeInfo(
                        typeKey,
                        NestedBehaviorAdapter.hasTags(example),
                        example instanceof PersistentBehavior
                                ? prefix.filter(text -> precedesUnchangedIds(system, text))
                                : prefix,
                        persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|'))));
            } catch (Throwable e) {
                system.log()
                        .debug("Cannot inspect entity type {}", typeKey.name(), ApplicationExceptionPolicy.contain(e));
            }
        }
        return new EntityTypeInfo(typeKey, false, Optional.of(typeKey.persistenceIdOf("")), typeKey.name());
    }

    private String persistenceIdOf(ReplicatedBehavior<Command, ?, ?> behavior, String id) {
        return behavior instanceof PersistentBehavior<?, ?, ?> persistent
                ? persistent.persistenceId().id()
                : typeKey.persistenceIdOf(id);
    }

    private boolean precedesUnchangedIds(ActorSystem<?> system, String prefix) {
        for (String id : CONVERTIBLE_IDS) {
            try {
                if (!persistenceIdOf(behavior(system, id), id).equals(prefix + id)) {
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

    private ReplicatedBehavior<Command, ?, ?> example(ActorSystem<?> system) {
        List<Throwable> failures = new ArrayList<>();
        for (String id : PLACEHOLDER_IDS) {
            try {
                return behavior(system, id);
            } catch (Throwable e) {
                failures.add(ApplicationExceptionPolicy.contain(e));
            }
        }
        RuntimeException refusal = new IllegalArgumentException(
                "The factory of " + typeKey.name() + " failed for all of the placeholder ids " + PLACEHOLDER_IDS
                        + ", which are used to inspect its behavior. The first failure: " + failures.get(0));
        failures.forEach(refusal::addSuppressed);
        throw refusal;
    }

    private static int cacheSize(Config settings) {
        int count = settings.getInt(CACHE_SIZE);
        if (count < 1) {
            throw new ConfigurationException(
                    CACHE_SIZE + " (" + settings.getValue(CACHE_SIZE).origin().description() + "): " + count
                            + " is invalid. The cache must hold at least one active entity; 10000 is the default.");
        }
        return count;
    }

    private ReplicatedBehavior<Command, ?, ?> behavior(ActorSystem<?> system, String entityId) {
        return behavior(new EntityActor<>(system, entityId, null));
    }

    private ReplicatedBehavior<Command, ?, ?> behavior(EntityActor<Command> actor) {
        return EntityActorContext.unwrap(factory.apply(new EntityContext<>(typeKey, actor)), actor);
    }

    private static Optional<String> missing(
            ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> example, @Nullable Object emptyState) {
        Optional<String> missing = NestedBehaviorAdapter.missingClasses(system, example);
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
