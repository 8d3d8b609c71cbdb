package org.uitto.entity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;
import org.slf4j.LoggerFactory;
import org.uitto.Raft;
import org.uitto.entity.internal.cascade.CascadeClient;
import org.uitto.entity.internal.host.EntityCommands;
import org.uitto.entity.internal.host.EntityInspector;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.query.HeldReader;
import org.uitto.entity.internal.query.PagedRecordReader;
import org.uitto.entity.internal.query.ViewReader;
import org.uitto.entity.internal.routing.EntityIdPager;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeInfo;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.entity.internal.table.Deletions;
import org.uitto.entity.internal.unique.ConstraintGate;
import org.uitto.entity.internal.unique.UniqueClient;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.part.TransactionScope;

/**
 * The entry point to entities: millions of small replicated actors, hosted by one or a few Raft groups per entity type.
 * Named after Pekko's class, so that programs migrate mostly by changing imports. Thread-safe.
 */
public final class ClusterSharding implements Extension {
    /** The time after its first entity type in which an application is expected to initialize the others. */
    private static final Duration INITIALIZATION_TIME = Duration.ofSeconds(10);

    private static final Id ID = new Id();
    private static final int MAX_PAGE = 1_000;

    private final ActorSystem<?> system;
    private final ResultCodec copies;

    /** The classes of each hosted entity type, by type name. */
    private final Map<String, List<Class<?>>> hosted = new ConcurrentHashMap<>();

    /** The replicas of each hosted entity type, by type name. */
    private final Map<String, HostedEntityType<?>> hostedTypes = new ConcurrentHashMap<>();

    private final AtomicBoolean hasHosted = new AtomicBoolean();

    /** The groups of each entity type in use, by type name. */
    private final Map<String, EntityTypeRouter> groups = new ConcurrentHashMap<>();

    /** Guarded by {@code this}, like the listeners. */
    private final Set<EntityTypeInfo> types = new LinkedHashSet<>();

    private final List<Consumer<EntityTypeInfo>> typeListeners = new ArrayList<>();
    private volatile Function<EntityTypeKey<?>, EntityTypeRouter> routers;

    /** A request of an entity to its {@linkplain EntityContext#getShard shard}. */
    public interface ShardCommand {}

    /**
     * Asks for the passivation of an entity: it receives its {@linkplain Entity#withStopMessage stop message}, or is stopped if it has none.
     *
     * @param entity the entity's {@code context.getSelf()}
     */
    public record Passivate<Command>(ActorRef<Command> entity)
            implements ShardCommand, NoSerializationVerificationNeeded {}

    private ClusterSharding(ActorSystem<?> system) {
        this.system = system;
        this.copies = new ResultCodec(system);
        this.routers = key -> groups.computeIfAbsent(
                key.name(), _ -> new EntityTypeRouter(new EntityNode(system), key, EntityCommands::routingIdOf));
    }

    /** Returns the extension of {@code system}. */
    public static ClusterSharding get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Starts hosting an entity type on this node. Call it on every member. On a system that hosts no replica, it only
     * returns the reference.
     *
     * @return a reference that accepts commands for all entities of the type
     * @throws IllegalArgumentException if their behavior cannot be an entity, or another type has the same name
     * @throws org.apache.pekko.ConfigurationException if their declared event or state types cannot be serialized
     */
    public <Command, E> ActorRef<E> init(Entity<Command, E> entity) {
        EntityTypeKey<Command> key = entity.typeKey();
        Raft raft = Raft.get(system);
        EntityInspector<Command> inspector = entity.inspect(system);
        ConstraintGate.install(groupsOf(key), entity.constraints());
        if (raft.node().isPresent()) {
            List<Class<?>> classes = inspector.hostedClasses();
            inspector.logIfUninspected();
            HostedEntityType<Command> type = new HostedEntityType<>(entity, groupsOf(key), hostedTypes::size);
            List<Class<?>> earlier = hosted.putIfAbsent(key.name(), classes);
            if (earlier != null && !earlier.equals(classes)) {
                throw new IllegalArgumentException("Entity type " + key.name() + " is already hosted as "
                        + earlier.getFirst().getName() + " and cannot also be "
                        + classes.getFirst().getName() + ": give one of them another name.");
            }
            hostedTypes.computeIfAbsent(key.name(), _ -> type).start();
            if (!hasHosted.getAndSet(true)) {
                groupsOf(key)
                        .node()
                        .schedule(
                                INITIALIZATION_TIME,
                                () -> SharedLogSettings.unknownTypes(
                                                system.settings().config(), hostedTypes.keySet())
                                        .forEach(LoggerFactory.getLogger(ClusterSharding.class)::warn));
            }
        }
        addType(inspector.info(raft.node().isPresent()));
        EntityTypeRouter router = groupsOf(key);
        return entity.extractor()
                .map(router::host)
                .orElseGet(() -> router.host().unsafeUpcast().narrow());
    }

    /**
     * Returns the reference that routes the commands of a type. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public ActorRef<EntityCommand<Object>> routerOf(EntityTypeKey<?> typeKey) {
        return groupsOf(typeKey).host();
    }

    private synchronized void addType(EntityTypeInfo type) {
        if (types.add(type)) {
            typeListeners.forEach(listener -> listener.accept(type));
        }
    }

    /**
     * Reports each type that was or will be initialized in this system. {@code listener} must not block. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public synchronized void onEntityType(Consumer<EntityTypeInfo> listener) {
        typeListeners.add(listener);
        types.forEach(listener);
    }

    /**
     * Returns the types that were initialized in this system. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public synchronized List<EntityTypeKey<?>> entityTypes() {
        return types.stream()
                .<EntityTypeKey<?>>map(EntityTypeInfo::key)
                .distinct()
                .toList();
    }

    /** Returns whether the calling thread runs the function of a transaction, in which commands must go through that transaction. */
    public static boolean isInTransaction() {
        return TransactionScope.isInside();
    }

    /**
     * Refuses a write to {@code type} while a transaction of Spring is open on this thread. Commands check that themselves, so
     * call it only before work that sends them from another thread.
     *
     * @throws IllegalStateException inside such a transaction
     */
    public static void requireNoForeignTransaction(EntityTypeKey<?> type) {
        TransactionScope.requireNoForeignTransaction(type.name());
    }

    /**
     * Aborts the procedure that runs on this thread, if there is one. Call it before work that may wait for
     * {@code entity} on another thread, where Uitto could not refuse the request.
     *
     * @throws IllegalStateException inside a procedure
     */
    public static void requireNoProcedure(EntityRef<?> entity) {
        if (TransactionScope.isInProcedure()) {
            throw TransactionScope.refuseInProcedure(entity.getTypeKey().name(), "\"" + entity.getEntityId() + "\"");
        }
    }

    /**
     * Returns the router of a type. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public EntityTypeRouter groupsOf(EntityTypeKey<?> key) {
        return routers.apply(key);
    }

    /**
     * Returns the means to delete a record with its children. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public Deletions deletions() {
        return CascadeClient.of(system);
    }

    /**
     * Returns the views of a type that this node hosts. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public List<View<?, ?>> viewsOf(EntityTypeKey<?> key) {
        HostedEntityType<?> type = hostedTypes.get(key.name());
        return type == null ? List.of() : type.entity.views();
    }

    /**
     * Like {@link #viewsOf}, for its constraints. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public List<Unique<?>> constraintsOf(EntityTypeKey<?> key) {
        HostedEntityType<?> type = hostedTypes.get(key.name());
        return type == null ? List.of() : type.entity.constraints();
    }

    /** Replaces the routers, in a simulation whose nodes share this actor system. */
    void routeWith(Function<EntityTypeKey<?>, EntityTypeRouter> simulated) {
        routers = simulated;
    }

    /** Returns a record for a command that no later change of {@code value} affects. An immutable one is not copied, and one that would lose a transient field is rejected. */
    public <T> T copyOf(T value) {
        return copies.copyOfRecord(value);
    }

    /**
     * Returns a reference to an entity.
     *
     * @param entityId 1 to 1,000 characters
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public <Command> EntityRef<Command> entityRefFor(EntityTypeKey<Command> typeKey, String entityId) {
        EntityRef<Command> ref = new EntityRef<>(system, typeKey, entityId);
        groupsOf(typeKey); // Reports invalid settings here rather than at the first command.
        return ref;
    }

    /**
     * Returns the groups that host an entity type, in slice order. A type starts with one group, or as many as
     * {@link Entity#withGroups} or {@code uitto.entities.groups} specify, and {@link EntitySplitting} adds more. The
     * result may lack a split that another system has only just made.
     */
    public CompletionStage<List<EntityGroup>> groups(EntityTypeKey<?> typeKey, Duration timeout) {
        return EntitySplitting.of(system).layout(typeKey, timeout).thenApply(layout -> layout.groups(typeKey));
    }

    /** Counts the entities of a type that have persisted an event and were not deleted. */
    public CompletionStage<Integer> count(EntityTypeKey<?> typeKey, Duration timeout) {
        return groupsOf(typeKey).count(timeout);
    }

    /**
     * Counts the entities of one of the groups of {@code layout}. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<Integer> count(
            EntityTypeKey<?> typeKey, GroupLayout layout, EntityGroup group, Duration timeout) {
        return groupsOf(typeKey).count(layout.rangeOf(layout.ownerOf(group.minSlice())), timeout);
    }

    /**
     * Reads records from one moment of each group. {@code Records.list} and {@code Records.all} are its typed forms.
     *
     * @param query selects and orders the records; empty for all, in the order of their ids
     */
    public CompletionStage<Map<String, Object>> readRecords(
            EntityTypeKey<?> typeKey, Optional<ViewQuery<?>> query, Duration timeout) {
        if (query.isPresent() && !query.get().view().typeKey().equals(typeKey)) {
            throw new InvalidArgumentException("The records of " + typeKey.name() + " cannot list the "
                    + query.get().view());
        }
        return query.isPresent()
                ? orBeforeUpgrade(query.get().records(timeout), typeKey, timeout, paged -> paged.list(query.get()))
                : orBeforeUpgrade(
                        new HeldReader(groupsOf(typeKey), typeKey).all(timeout),
                        typeKey,
                        timeout,
                        PagedRecordReader::all);
    }

    /**
     * Reads those of some records that exist, in the order of {@code ids} and from one moment of each group. {@code
     * Records.getAll} is its typed form.
     *
     * @throws IllegalArgumentException if an id is invalid, or there are more than 1,000
     */
    public CompletionStage<Map<String, Object>> getRecords(
            EntityTypeKey<?> typeKey, Collection<String> ids, Duration timeout) {
        if (ids.size() > MAX_PAGE) {
            throw new InvalidArgumentException(
                    "getAll takes at most " + MAX_PAGE + " ids, not " + ids.size() + ". Read them in pages");
        }
        List<String> different = ids.stream().distinct().toList();
        different.forEach(id -> entityRefFor(typeKey, id)); // Refuses an invalid id at once.
        return different.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : orBeforeUpgrade(
                        new HeldReader(groupsOf(typeKey), typeKey).getAll(different, timeout),
                        typeKey,
                        timeout,
                        paged -> paged.getAll(different));
    }

    private CompletionStage<Map<String, Object>> orBeforeUpgrade(
            CompletionStage<Optional<Map<String, Object>>> ofOneMoment,
            EntityTypeKey<?> typeKey,
            Duration timeout,
            Function<PagedRecordReader, CompletionStage<Map<String, Object>>> paged) {
        return ofOneMoment.thenCompose(found -> found.isPresent()
                ? CompletableFuture.completedFuture(found.get())
                : paged.apply(new PagedRecordReader(system, typeKey, timeout)));
    }

    /**
     * Lists one page of the entity ids of a type. Entities that are created or deleted during paging may or may not be
     * listed; all others are listed exactly once.
     *
     * @param after the {@link EntityPage#next} of the previous page; empty for the first page
     * @param limit the maximum number of ids, from 1 to 1,000
     */
    public CompletionStage<EntityPage> entityIds(
            EntityTypeKey<?> typeKey, Optional<String> after, int limit, Duration timeout) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new InvalidArgumentException("The page size must be from 1 to " + MAX_PAGE + ", but is " + limit);
        }
        EntityTypeRouter router = groupsOf(typeKey);
        return router.ask(
                timeout,
                (layout, remaining) -> new EntityIdPager(router.node(), typeKey, layout, remaining).page(after, limit));
    }

    /**
     * Returns the id of the entity that has {@code key}; empty if none has. The read is linearizable. Works on nodes and clients.
     *
     * @return fails with {@code ReplicationException.UniqueUnavailable} if the index is not complete within half of the timeout, and with
     *     {@code DuplicateKey} if several entities had the key before the constraint was added
     */
    public CompletionStage<Optional<String>> lookup(Unique<?> constraint, Key key, Duration timeout) {
        return new UniqueClient(groupsOf(constraint.typeKey()), constraint.typeKey()).lookup(constraint, key, timeout);
    }

    /** Returns the query for all rows of a view, which the nodes must have in {@link Entity#withViews}. Works on nodes and clients. */
    public <Value> ViewQuery<Value> query(View<?, Value> view) {
        return new ViewQuery<>(ViewReader.of(groupsOf(view.typeKey()), view));
    }

    /**
     * Like {@link #query(View)}, for the latest version of a view, in a process without the application's classes. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<ViewQuery<StoredValue>> query(EntityTypeKey<?> typeKey, String viewName, Duration timeout) {
        return ViewReader.named(groupsOf(typeKey), typeKey, viewName, timeout).thenApply(ViewQuery::new);
    }

    /**
     * Returns a token for {@link Consistency#after} that covers every write that entities of a type have acknowledged
     * to this system; see {@link Raft#token}.
     */
    public CompletionStage<ReadToken> token(EntityTypeKey<?> typeKey, Duration timeout) {
        return groupsOf(typeKey).token(timeout);
    }

    private static final class Id extends ExtensionId<ClusterSharding> {
        @Override
        public ClusterSharding createExtension(ActorSystem<?> system) {
            return new ClusterSharding(system);
        }
    }
}
