package org.uitto.entity;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.actor.EntityActorContext;
import org.uitto.entity.internal.host.EntityHost;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.host.EntityInspector;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The definition of an entity type: its key and a factory for the behavior of each entity. Immutable.
 *
 * @param <Command> the command type of the entities
 * @param <E> the envelope type of the commands
 */
public final class Entity<Command, E> {
    private static final String GROUPS = "uitto.entities.groups";
    private static final int MAX_GROUPS = 128;
    private static final int MAX_CONSTRAINTS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Entity.class);

    private final EntityTypeKey<Command> typeKey;
    private final Function<EntityContext<Command>, ? extends Behavior<Command>> factory;
    private final List<View<?, ?>> views;
    private final List<Unique<?>> constraints;
    private final List<String> ignoredOptions;
    private final AtomicBoolean isInspected = new AtomicBoolean();

    /** Empty to use {@code uitto.entities.groups}. */
    private final OptionalInt groups;

    private final Optional<Command> stopMessage;
    private final Optional<ClusterShardingSettings> settings;
    private final @Nullable String exampleId;
    private final @Nullable ShardingMessageExtractor<E, Command> extractor;

    private Entity(
            EntityTypeKey<Command> typeKey,
            Function<EntityContext<Command>, ? extends Behavior<Command>> factory,
            List<View<?, ?>> views,
            List<Unique<?>> constraints,
            List<String> ignoredOptions,
            OptionalInt groups,
            @Nullable String exampleId,
            @Nullable ShardingMessageExtractor<E, Command> extractor,
            Optional<Command> stopMessage,
            Optional<ClusterShardingSettings> settings) {
        if (!constraints.isEmpty() && groups.orElse(1) > 1) {
            throw new IllegalArgumentException(
                    "Entity type " + typeKey.name() + " cannot have " + groups.getAsInt()
                            + " groups and a unique constraint, because one leader must see all keys. See \"Split types\" in docs/guide/unique-keys.md.");
        }
        this.constraints = constraints;
        this.stopMessage = stopMessage;
        this.settings = settings;
        this.typeKey = typeKey;
        this.factory = factory;
        this.views = views;
        this.ignoredOptions = List.copyOf(ignoredOptions);
        this.groups = groups;
        this.exampleId = exampleId;
        this.extractor = extractor;
    }

    /**
     * Defines an entity type. The factory, and a {@code Behaviors.setup} in it, run on every replica.
     *
     * @param factory creates the behavior of an entity each time it is activated. It is also called with a placeholder
     *     id such as "-" or "0" to inspect the behavior, and may throw for it; that instance never receives a command.
     *     It returns a {@link ReplicatedBehavior}, which may be inside {@code Behaviors.setup} or {@code Behaviors.supervise}
     */
    public static <Command> Entity<Command, ShardingEnvelope<Command>> of(
            EntityTypeKey<Command> typeKey, Function<EntityContext<Command>, ? extends Behavior<Command>> factory) {
        return new Entity<>(
                typeKey,
                factory,
                List.of(),
                List.of(),
                List.of(),
                OptionalInt.empty(),
                null,
                null,
                Optional.empty(),
                Optional.empty());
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
        return new Entity<>(
                typeKey,
                factory,
                views,
                constraints,
                ignoredOptions,
                OptionalInt.of(count),
                exampleId,
                extractor,
                stopMessage,
                settings);
    }

    /**
     * Returns a copy whose behavior is inspected with {@code entityId} instead of placeholder ids. If the factory parses its ids, this
     * lets {@code init} check its classes and makes queries cheaper. No entity is created. Must be the same on every node. Without it, such
     * a type retains all events, and each query reads them all; persistence ids can be paged for only one such type, and clients assume the
     * form {@code TypeName|entityId}.
     */
    public Entity<Command, E> withExampleId(String entityId) {
        ShardingEnvelope.checkId(entityId);
        return new Entity<>(
                typeKey,
                factory,
                views,
                constraints,
                ignoredOptions,
                groups,
                entityId,
                extractor,
                stopMessage,
                settings);
    }

    /**
     * Returns a copy for which {@link ClusterSharding#init} returns a reference that accepts the messages of {@code newExtractor}. A
     * message with an invalid id becomes a dead letter.
     */
    public <Envelope> Entity<Command, Envelope> withMessageExtractor(
            ShardingMessageExtractor<Envelope, Command> newExtractor) {
        return new Entity<>(
                typeKey,
                factory,
                views,
                constraints,
                ignoredOptions,
                groups,
                exampleId,
                newExtractor,
                stopMessage,
                settings);
    }

    /**
     * Returns a copy that also has these views. A rolling update may add, change or remove them. Two versions of a view can exist side by
     * side, so that the old one serves queries until the new one is built. A client needs none here.
     *
     * @throws IllegalArgumentException if a view belongs to another entity type, or two have the same name and version
     */
    public Entity<Command, E> withViews(View<?, ?>... more) {
        List<View<?, ?>> all = new ArrayList<>(views);
        for (View<?, ?> view : more) {
            if (!view.typeKey().equals(typeKey)) {
                throw new IllegalArgumentException("Entity type " + typeKey.name() + " cannot have " + view + ".");
            } else if (all.stream().map(ViewKeys::of).anyMatch(ViewKeys.of(view)::equals)) {
                throw new IllegalArgumentException(
                        "The views already include " + view + ". Give one of the two another name.");
            }
            all.add(view);
        }
        return new Entity<>(
                typeKey,
                factory,
                List.copyOf(all),
                constraints,
                ignoredOptions,
                groups,
                exampleId,
                extractor,
                stopMessage,
                settings);
    }

    /**
     * Returns a copy that also has these unique constraints, up to 16 in all. The type then has one group, whatever {@code uitto.entities.groups}
     * is, and cannot be split. A rolling update may add a constraint or raise its version; before one that removes
     * it, run {@code uitto unique TYPE --allow-removal NAME}. A client needs none here.
     *
     * @throws IllegalArgumentException if a constraint belongs to another entity type, two have the same name and version, or
     *     {@link #withGroups} has set several groups
     */
    public Entity<Command, E> withUnique(Unique<?>... more) {
        List<Unique<?>> all = new ArrayList<>(constraints);
        for (Unique<?> added : more) {
            if (!added.typeKey().equals(typeKey)) {
                throw new IllegalArgumentException("Entity type " + typeKey.name() + " cannot have " + added + ".");
            } else if (all.stream()
                    .anyMatch(each -> each.name().equals(added.name()) && each.version() == added.version())) {
                throw new IllegalArgumentException(
                        "The constraints already include " + added + ". Give one of the two another name.");
            } else if (Stream.concat(all.stream(), Stream.of(added))
                            .filter(each -> !Reference.isConstraintName(each.name()))
                            .count()
                    > MAX_CONSTRAINTS) {
                throw new IllegalArgumentException("Entity type " + typeKey.name() + " cannot have more than "
                        + MAX_CONSTRAINTS + " unique constraints.");
            }
            all.add(added);
        }
        return new Entity<>(
                typeKey,
                factory,
                views,
                List.copyOf(all),
                ignoredOptions,
                groups,
                exampleId,
                extractor,
                stopMessage,
                settings);
    }

    List<View<?, ?>> views() {
        return views;
    }

    List<Unique<?>> constraints() {
        return constraints;
    }

    boolean hasConstraints() {
        return !constraints.isEmpty();
    }

    Optional<ShardingMessageExtractor<E, Command>> extractor() {
        return Optional.ofNullable(extractor);
    }

    /** Returns a copy whose entities receive {@code message} when they are passivated, and then stop themselves. */
    public Entity<Command, E> withStopMessage(Command message) {
        return new Entity<>(
                typeKey,
                factory,
                views,
                constraints,
                ignoredOptions,
                groups,
                exampleId,
                extractor,
                Optional.of(message),
                settings);
    }

    /** Returns a copy with {@code own} in place of the configured settings. */
    public Entity<Command, E> withSettings(ClusterShardingSettings own) {
        return new Entity<>(
                typeKey,
                factory,
                views,
                constraints,
                ignoredOptions,
                groups,
                exampleId,
                extractor,
                stopMessage,
                Optional.of(own));
    }

    /** Has no effect, because all members host all entities. Exists for source compatibility with Pekko. */
    public Entity<Command, E> withRole(String role) {
        return ignoring("withRole");
    }

    /**
     * Has no effect, because the handlers of an entity run on {@code uitto.replica.dispatcher}. Exists for source
     * compatibility with Pekko.
     */
    public Entity<Command, E> withEntityProps(Props props) {
        return ignoring("withEntityProps");
    }

    private Entity<Command, E> ignoring(String option) {
        List<String> all = new ArrayList<>(ignoredOptions);
        all.add(option);
        return new Entity<>(
                typeKey, factory, views, constraints, all, groups, exampleId, extractor, stopMessage, settings);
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
        int count = groups.orElseGet(() -> hasConstraints() ? 1 : settings.getInt(GROUPS));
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
                : hasConstraints()
                        ? "Entity.withUnique"
                        : GROUPS + " (" + (where.startsWith("reference.conf") ? "not set, this is the default" : where)
                                + ")";
    }

    /**
     * Returns one replicated behavior that hosts all entities of this type, for {@code ReplicatedTestKit.in}. It uses a
     * single group, regardless of the configured number.
     *
     * @throws IllegalArgumentException if the behavior cannot be an entity
     * @throws ConfigurationException if the declared event or state types cannot be serialized
     */
    @SuppressWarnings("unchecked") // All Entities are an EntityTable.
    public ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities> hostBehavior(ActorSystem<?> system) {
        ReplicatedBehavior<EntityCommand<Command>, EntityEvent, ?> host =
                host(system, EntityHostParameters.singleGroup());
        return (ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities>) host;
    }

    /** Returns the behavior that hosts the entities of one group. Throws the same exceptions as {@link #hostBehavior}. */
    ReplicatedBehavior<EntityCommand<Command>, EntityEvent, EntityTable> host(
            ActorSystem<?> system, EntityHostParameters setup) {
        EntityInspector<Command> inspector = inspect(system);
        return new EntityHost<>(
                system,
                typeKey,
                actor -> inspector.requireUsable(behavior(actor)),
                settings.orElseGet(() -> ClusterShardingSettings.create(system)).forEntities(stopMessage),
                inspector,
                views,
                constraints,
                setup);
    }

    EntityInspector<Command> inspect(ActorSystem<?> system) {
        return new EntityInspector<>(system, typeKey, id -> behavior(system, id), exampleId);
    }

    private ReplicatedBehavior<Command, ?, ?> behavior(ActorSystem<?> system, String entityId) {
        return behavior(new EntityActor<>(system, entityId, null));
    }

    private ReplicatedBehavior<Command, ?, ?> behavior(EntityActor<Command> actor) {
        ReplicatedBehavior<Command, ?, ?> behavior =
                EntityActorContext.unwrap(factory.apply(new EntityContext<>(typeKey, actor)), actor);
        if (!isInspected.get()
                && !isInspected.getAndSet(true)) { // At start-up, unless the factory rejects the example.
            List<String> ignored = IgnoredFeatures.of(
                    behavior, ignoredOptions, actor.system().settings().config());
            if (!ignored.isEmpty()) {
                LOG.warn(
                        "Entity type {} uses features that have no effect in Uitto: {}. See docs/guide/migrating-from-pekko.md.",
                        typeKey.name(),
                        String.join(", ", ignored));
            }
        }
        return behavior;
    }
}
