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
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HostedBehavior;

/**
 * A type of entities and how the behavior of one is made. Immutable.
 *
 * @param <Command> what an entity is told
 * @param <E> in what a command travels
 */
public final class Entity<Command, E> {
    private static final String AWAKE = "uitto.entities.awake";
    private static final String GROUPS = "uitto.entities.groups";
    private static final int MAX_GROUPS = 128;

    /** One of these is made to see whether its behavior can be hosted: whoever takes ids apart takes one of them, as a rule. */
    private static final List<String> EXAMPLES = List.of("-", "0", new UUID(0, 0).toString());

    /** What an entity is told when it wakes up. All else is about its replicas. */
    private static final Set<Class<?>> HEARD =
            Set.of(ReplicaSignal.RecoveryCompleted.class, ReplicaSignal.LeadershipGained.class);

    private final EntityTypeKey<Command> typeKey;
    private final Function<EntityContext<Command>, ? extends ReplicatedBehavior<Command, ?, ?>> factory;
    private final List<String> needless;

    /** Empty if the settings say it. */
    private final OptionalInt groups;

    private Entity(
            EntityTypeKey<Command> typeKey,
            Function<EntityContext<Command>, ? extends ReplicatedBehavior<Command, ?, ?>> factory,
            List<String> needless,
            OptionalInt groups) {
        this.typeKey = typeKey;
        this.factory = factory;
        this.needless = List.copyOf(needless);
        this.groups = groups;
    }

    /**
     * Entities of a type.
     *
     * @param factory makes the behavior of an entity, each time that it is woken; and once that of one that is never told anything, for an
     *     id such as "-" or "0", to see what it is
     */
    public static <Command> Entity<Command, ShardingEnvelope<Command>> of(
            EntityTypeKey<Command> typeKey,
            Function<EntityContext<Command>, ? extends ReplicatedBehavior<Command, ?, ?>> factory) {
        return new Entity<>(typeKey, factory, List.of(), OptionalInt.empty());
    }

    /**
     * The same, spread over so many groups instead of {@code uitto.entities.groups}: each has a log, a leader and snapshots of its own. This
     * counts when the first of these entities begins, and from then on for as long as they are kept. Say the same on every node.
     *
     * @throws IllegalArgumentException if it is less than 1 or more than 128
     */
    public Entity<Command, E> withGroups(int count) {
        if (count < 1 || count > MAX_GROUPS) {
            throw new IllegalArgumentException("The entities of " + typeKey.name() + " can't be in " + count
                    + " groups: name a number from 1 to " + MAX_GROUPS);
        }
        return new Entity<>(typeKey, factory, needless, OptionalInt.of(count));
    }

    /** The same: there is nobody to stop, since an entity rests by itself. */
    public Entity<Command, E> withStopMessage(Command stopMessage) {
        return without("withStopMessage");
    }

    /** The same: all members host all entities. */
    public Entity<Command, E> withRole(String role) {
        return without("withRole");
    }

    /** The same: an entity is no actor, and runs where {@code uitto.replica.dispatcher} says. */
    public Entity<Command, E> withEntityProps(Props props) {
        return without("withEntityProps");
    }

    private Entity<Command, E> without(String what) {
        List<String> all = new ArrayList<>(needless);
        all.add(what);
        return new Entity<>(typeKey, factory, all, groups);
    }

    EntityTypeKey<Command> typeKey() {
        return typeKey;
    }

    /**
     * In how many groups they are to be.
     *
     * @throws ConfigurationException if the setting can't be
     */
    int groups(Config settings) {
        int count = groups.orElseGet(() -> settings.getInt(GROUPS));
        if (count < 1 || count > MAX_GROUPS) {
            throw new ConfigurationException(whereGroupsAreSaid(settings) + ": " + count
                    + " can't be. A type is in 1 to " + MAX_GROUPS + " groups; 1 is the default.");
        }
        return count;
    }

    /** For messages. */
    String whereGroupsAreSaid(Config settings) {
        String where = settings.getValue(GROUPS).origin().description();
        return groups.isPresent()
                ? "Entity.withGroups"
                : GROUPS + " (" + (where.startsWith("reference.conf") ? "not set, this is the default" : where) + ")";
    }

    /** What was asked for that there is no need of. */
    List<String> needless() {
        List<String> all = new ArrayList<>(needless);
        new HostedBehavior<>(example())
                .signals().stream()
                        .filter(signal -> !HEARD.contains(signal))
                        .forEach(signal -> all.add("the handler of " + signal.getSimpleName()));
        return all;
    }

    /**
     * All entities of this type as one replicated behavior that hosts them, for {@code ReplicatedTestKit.in}: in one group, however many
     * they are to be in.
     *
     * @throws IllegalArgumentException if no behavior can be made
     * @throws ConfigurationException if its events or states can't be stored, as far as its types tell
     */
    public ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities> together(ActorSystem<?> system) {
        return host(system, HostSetup.ALONE);
    }

    /** Those of one group. Throws what {@link #together} throws. */
    ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities> host(ActorSystem<?> system, HostSetup setup) {
        return new EntityHost<>(
                system,
                typeKey,
                this::behavior,
                hostedClasses(system),
                awakeCount(system.settings().config()),
                setup);
    }

    /** The classes of the behavior and of its empty state. Throws what {@link #together} throws. */
    List<Class<?>> hostedClasses(ActorSystem<?> system) {
        ReplicatedBehavior<Command, ?, ?> example = example();
        Object emptyState = new HostedBehavior<>(example).emptyState();
        missing(system, example, emptyState).ifPresent(missing -> {
            throw new ConfigurationException("uitto.kryo.registrations: the entities of " + typeKey.name()
                    + " can't be stored or told anything. " + missing);
        });
        return emptyState == null ? List.of(example.getClass()) : List.of(example.getClass(), emptyState.getClass());
    }

    private ReplicatedBehavior<Command, ?, ?> example() {
        RuntimeException refusal = new IllegalArgumentException("The factory of " + typeKey.name()
                + " makes no behavior for any of the ids " + EXAMPLES + ", by which it is looked at.");
        for (String id : EXAMPLES) {
            try {
                return behavior(id);
            } catch (Throwable e) {
                refusal.addSuppressed(UserFailures.contain(e));
            }
        }
        throw refusal;
    }

    private static int awakeCount(Config settings) {
        int count = settings.getInt(AWAKE);
        if (count < 1) {
            throw new ConfigurationException(
                    AWAKE + " (" + settings.getValue(AWAKE).origin().description() + "): " + count
                            + " can't be. At least one entity is awake, the one that is told something; 10000 is the default.");
        }
        return count;
    }

    private ReplicatedBehavior<Command, ?, ?> behavior(String entityId) {
        return factory.apply(new EntityContext<>(typeKey, entityId));
    }

    private static Optional<String> missing(
            ActorSystem<?> system, ReplicatedBehavior<?, ?, ?> example, @Nullable Object emptyState) {
        Optional<String> missing = HostedBehavior.missingClasses(system, example);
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
