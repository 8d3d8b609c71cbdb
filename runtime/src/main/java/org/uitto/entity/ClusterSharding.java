package org.uitto.entity;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.Raft;
import org.uitto.concurrent.internal.Stages;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;

/**
 * Entities by the million, each a small replicated actor of its own, in one group or a few for each type of them. Named like Pekko's, whose
 * programs need other imports and little else. Thread-safe.
 */
public final class ClusterSharding implements Extension {
    private static final Id ID = new Id();
    private static final int MAX_PAGE = 1_000;

    private final ActorSystem<?> system;

    /** The classes of each type that this node hosts, by its name. */
    private final Map<String, List<Class<?>>> hosted = new ConcurrentHashMap<>();

    /** The groups of each type that was asked for, by its name. */
    private final Map<String, GroupsOfType> groups = new ConcurrentHashMap<>();

    private ClusterSharding(ActorSystem<?> system) {
        this.system = system;
    }

    /** The entities that {@code system} hosts or reaches. */
    public static ClusterSharding get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Hosts the entities of a type on this node. On a system that hosts no replica it only refers to them. To be called on every member.
     *
     * @return takes commands for all entities of the type
     * @throws IllegalArgumentException if no behavior can be made for them, or another type has their name
     * @throws org.apache.pekko.ConfigurationException if their events or states can't be stored, as far as their types tell
     */
    public <Command, E> ActorRef<E> init(Entity<Command, E> entity) {
        EntityTypeKey<Command> key = entity.typeKey();
        Raft raft = Raft.get(system);
        if (raft.node().isPresent()) {
            List<Class<?>> classes = entity.hostedClasses(system);
            HostedType<Command> type = new HostedType<>(system, entity, groupsOf(key));
            List<Class<?>> earlier = hosted.putIfAbsent(key.name(), classes);
            if (earlier != null && !earlier.equals(classes)) {
                throw new IllegalArgumentException("Entities of " + key.name() + " are hosted as "
                        + earlier.get(0).getName() + " already, and can't be "
                        + classes.get(0).getName() + " too: give one of them another name.");
            }
            type.start(earlier == null);
            if (!entity.needless().isEmpty()) {
                system.log()
                        .info(
                                "Entities of {}: {} changes nothing here and can be left out",
                                key.name(),
                                String.join(", ", entity.needless()));
            }
        }
        return groupsOf(key).host().unsafeUpcast().narrow();
    }

    private GroupsOfType groupsOf(EntityTypeKey<?> key) {
        return groups.computeIfAbsent(key.name(), name -> new GroupsOfType(system, key));
    }

    /**
     * Refers to an entity.
     *
     * @param entityId 1 to 1,000 characters
     * @throws IllegalArgumentException if it is shorter or longer
     */
    public <Command> EntityRef<Command> entityRefFor(EntityTypeKey<Command> typeKey, String entityId) {
        ShardingEnvelope.checkId(entityId);
        return new EntityRef<>(system, typeKey, entityId, groupsOf(typeKey));
    }

    /**
     * The replicated actors that host the entities of a type, in the order of their slots: one, or as many as {@link Entity#withGroups} or
     * {@code uitto.entities.groups} said when the first of them began.
     */
    public CompletionStage<List<EntityGroup>> groups(EntityTypeKey<?> typeKey, Duration timeout) {
        return groupsOf(typeKey)
                .ask(
                        timeout,
                        (count, left) -> CompletableFuture.completedFuture(IntStream.range(0, count)
                                .mapToObj(number -> EntityGroup.of(typeKey, new SliceRange(number, count)))
                                .toList()));
    }

    /** How many entities of a type there are: those that have had an event and were not deleted. */
    public CompletionStage<Integer> count(EntityTypeKey<?> typeKey, Duration timeout) {
        return ofEach(
                typeKey,
                timeout,
                (group, left) -> Stages.of(
                        system,
                        Raft.get(system)
                                .<EntityCommand<?>, Integer>read(
                                        group, Consistency.linearizable(), EntityCommand.Count::new, left)),
                counts -> counts.stream().mapToInt(Integer::intValue).sum());
    }

    /**
     * Asks all groups of a type the same.
     *
     * @param sum makes one of the answers, which are in the order of the groups
     */
    private <T, R> CompletionStage<R> ofEach(
            EntityTypeKey<?> typeKey,
            Duration timeout,
            BiFunction<String, Duration, CompletionStage<T>> question,
            Function<List<T>, R> sum) {
        return groupsOf(typeKey).ask(timeout, (count, left) -> {
            List<CompletableFuture<T>> answers = IntStream.range(0, count)
                    .mapToObj(number -> question.apply(new SliceRange(number, count).groupOf(typeKey), left)
                            .toCompletableFuture())
                    .toList();
            return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                    .thenApply(all -> sum.apply(
                            answers.stream().map(CompletableFuture::join).toList()));
        });
    }

    /**
     * Some of the entities of a type. Those that come and go while one page after the other is asked for may be among them or not; all others
     * are, once.
     *
     * @param after what the page before has as {@link EntityPage#next}; empty for the first page
     * @param limit how many at most, from 1 to 1,000
     */
    public CompletionStage<EntityPage> entityIds(
            EntityTypeKey<?> typeKey, Optional<String> after, int limit, Duration timeout) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new IllegalArgumentException("A page has 1 to " + MAX_PAGE + " entities, not " + limit);
        }
        return groupsOf(typeKey)
                .ask(timeout, (count, left) -> new EntityIdPager(system, typeKey, count, left).page(after, limit));
    }

    /** A token of all that entities of a type have acknowledged to this system, for {@link Consistency#after}. */
    public CompletionStage<ReadToken> token(EntityTypeKey<?> typeKey, Duration timeout) {
        return ofEach(typeKey, timeout, Raft.get(system)::token, ReadToken::ofAll);
    }

    private static final class Id extends ExtensionId<ClusterSharding> {
        @Override
        public ClusterSharding createExtension(ActorSystem<?> system) {
            return new ClusterSharding(system);
        }
    }
}
