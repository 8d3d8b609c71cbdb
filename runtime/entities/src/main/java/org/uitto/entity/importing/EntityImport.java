package org.uitto.entity.importing;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Imports entities from Pekko Cluster Sharding. It reads their events from the old journal and sends them to the
 * entities of a type, whose event handlers rebuild the states. An entity whose events were deleted is imported from its
 * latest snapshot and the events after it. {@link #ofDurableState} imports durable states instead. Immutable.
 *
 * <p>An import is idempotent, and can be run again after an interruption or while the old application is still running:
 * each run resumes at the first event that an entity lacks. An entity that has persisted an event of its own accepts no
 * further imported events.
 *
 * <p>The importer holds all entity ids in memory, and queries the old journal once for each in every run. Each node keeps about 50 bytes
 * for each imported entity. Events that are made from one old event share its sequence number.
 */
public final class EntityImport {
    private static final Logger LOG = LoggerFactory.getLogger(EntityImport.class);

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> typeKey;
    private final String plugin;
    private final ImportPlan plan;

    private EntityImport(ActorSystem<?> system, EntityTypeKey<?> typeKey, String plugin, ImportPlan plan) {
        this.system = system;
        this.typeKey = typeKey;
        this.plugin = plugin;
        this.plan = plan;
    }

    private EntityImport with(Consumer<ImportPlan> change) {
        ImportPlan changed = plan.copy();
        change.accept(changed);
        return new EntityImport(system, typeKey, plugin, changed);
    }

    /**
     * Creates an import of the entities whose persistence ids start with the type name and {@code |}, as in Pekko
     * Cluster Sharding.
     *
     * @param system any actor system that can reach the entities and has the configuration of the old journal
     * @param readJournal the id of the read journal plugin, such as {@code jdbc-read-journal} or {@code uitto.journal.query}
     */
    public static EntityImport of(ActorSystem<?> system, EntityTypeKey<?> typeKey, String readJournal) {
        Consumer<ImportOutcome> log = outcome -> LOG.info("Import of entity type {}: {}", typeKey.name(), outcome);
        return new EntityImport(system, typeKey, readJournal, new ImportPlan(typeKey.name() + "|", log));
    }

    /**
     * Like {@link #of}, for the entities of a {@code DurableStateBehavior}. Each gets its latest state and revision. The methods
     * for snapshots apply to the states; those for events throw an {@link IllegalStateException}. Each state appears as one event. If an
     * imported state has disappeared from JDBC, its entity is skipped and not deleted, because the database may be the wrong one; see
     * {@link #forget}.
     *
     * @param stateStore the id of the durable state store plugin, such as {@code jdbc-durable-state-store} or
     *     {@code uitto.journal.state}
     */
    public static EntityImport ofDurableState(ActorSystem<?> system, EntityTypeKey<?> typeKey, String stateStore) {
        return of(system, typeKey, stateStore).with(changed -> changed.isDurableState = true);
    }

    private void requireEvents(String method) {
        if (plan.isDurableState) {
            throw new IllegalStateException(method + " does not apply to the import of durable states from " + plugin
                    + ". To convert the states, use withSnapshotAdapter or translatingSnapshots.");
        }
    }

    /** Sets a different prefix for the persistence ids. The rest of a persistence id is the entity id. */
    public EntityImport withPrefix(String prefix) {
        return with(changed -> changed.source = prefix);
    }

    /**
     * Translates each old event before it is imported.
     *
     * @param translation maps an event to one, several or no events; must be deterministic
     */
    public EntityImport translating(Function<Object, ? extends Iterable<?>> translation) {
        requireEvents("translating");
        return with(changed -> changed.translation = translation);
    }

    /**
     * Applies the old behavior's {@code eventAdapter()} to each event, before {@link #translating}. Pekko applies a
     * typed adapter only in the actor, so without this an entity whose events have an adapter manifest is skipped.
     *
     * @param adapter is called from several threads
     */
    public EntityImport withEventAdapter(EventAdapter<?, ?> adapter) {
        requireEvents("withEventAdapter");
        @SuppressWarnings("unchecked") // An event of another class fails its entity with a ClassCastException.
        EventAdapter<?, Object> untyped = (EventAdapter<?, Object>) Objects.requireNonNull(adapter);
        return with(changed -> changed.eventAdapter = (event, manifest) ->
                CollectionConverters.asJava(untyped.fromJournal(event, manifest).events()));
    }

    /**
     * Applies the old behavior's {@code snapshotAdapter()} to each imported snapshot, before {@link #translatingSnapshots}.
     *
     * @param adapter is called from several threads
     */
    public EntityImport withSnapshotAdapter(SnapshotAdapter<?> adapter) {
        return with(changed -> changed.snapshotAdapter = adapter::fromJournal);
    }

    /** Converts each imported snapshot to a state of the entity. Required for snapshots if events are {@linkplain #translating translated}. */
    public EntityImport translatingSnapshots(Function<Object, ?> translation) {
        return with(changed -> changed.snapshotTranslation = translation);
    }

    /**
     * Loads snapshots from {@code plugin} instead of the one in {@code pekko.persistence.snapshot-store.plugin}. A snapshot must not exceed
     * the size of a command.
     */
    public EntityImport withSnapshotStore(String plugin) {
        requireEvents("withSnapshotStore");
        return with(changed -> changed.snapshotStore = plugin);
    }

    /**
     * Replays events from the plugin that wrote them, such as {@code pekko.persistence.r2dbc.journal}. Unlike a query, it shows the
     * manifests of event adapters. Not needed for the embedded journal, or a JDBC read journal whose {@code write-plugin} uses the same database.
     */
    public EntityImport withWriteJournal(String plugin) {
        requireEvents("withWriteJournal");
        return with(changed -> changed.writeJournal = plugin);
    }

    /**
     * Imports these entities in addition to those that the read journal lists. Together they count as the complete list. A journal other
     * than JDBC or the embedded one needs this or {@link #withExpectedCount}, because it may not list an entity whose events were all
     * deleted. If the old application deletes no events, pass an empty list.
     *
     * @param entityIds without the prefix of the persistence ids
     */
    public EntityImport withEntityIds(Collection<String> entityIds) {
        return with(changed -> changed.entityIds = List.copyOf(entityIds));
    }

    /**
     * Verifies the number of entities. Any other number gives a warning, and each missing entity counts as skipped.
     *
     * @throws IllegalArgumentException if {@code entities} is negative
     */
    public EntityImport withExpectedCount(long entities) {
        if (entities < 0) {
            throw new IllegalArgumentException("The expected number of entities must not be negative: " + entities);
        }
        return with(changed -> changed.expectedCount = entities);
    }

    /**
     * Sets the number of entities that are imported concurrently. The default is 64.
     *
     * @throws IllegalArgumentException if {@code entities} is less than 1
     */
    public EntityImport withParallelism(int entities) {
        if (entities < 1) {
            throw new IllegalArgumentException("The parallelism must be at least 1, not " + entities);
        }
        return with(changed -> changed.parallelism = entities);
    }

    /**
     * Also imports entities whose first events are missing and not covered by a snapshot: for a journal with a classic
     * event adapter that drops events. Otherwise such an entity is skipped. It is also skipped if the old snapshot store
     * is unknown; if there was none, pass {@code pekko.persistence.no-snapshot-store} to {@link #withSnapshotStore}.
     */
    public EntityImport withGaps() {
        requireEvents("withGaps");
        return with(changed -> changed.hasGaps = true);
    }

    /** Reports progress to {@code listener} every 10 s instead of logging it. */
    public EntityImport onProgress(Consumer<ImportOutcome> listener) {
        return with(changed -> changed.progress = listener);
    }

    /**
     * Imports the events that the journal currently has. The old application may keep running. It waits up to 2 minutes for the cluster.
     *
     * @return the outcome; fails if the journal, the snapshot store or the cluster is unavailable, or an event's class
     *     cannot be serialized. A failed run can be retried
     * @throws org.apache.pekko.ConfigurationException if a plugin does not exist or cannot do what the import needs
     */
    public CompletionStage<ImportOutcome> run() {
        return run(false);
    }

    /** Like {@link #run}, but also starts the entities' timers. Call it after the old application has stopped. */
    public CompletionStage<ImportOutcome> finish() {
        return run(true);
    }

    private CompletionStage<ImportOutcome> run(boolean isLast) {
        Function<ImportRun, ImportSource> source = startPlugins();
        return unwrapFailure(ImportTarget.of(system, typeKey).thenCompose(target -> {
            ImportRun run = new ImportRun(system, target, plan, new ImportProgress(), isLast);
            return run.start(source.apply(run));
        }));
    }

    private Function<ImportRun, ImportSource> startPlugins() {
        if (plan.isDurableState) {
            SourceStates states = new SourceStates(system, plugin, plan);
            return run -> new StateImportSource(run, states);
        }
        SourceJournal journal = new SourceJournal(system, plugin, plan);
        SourceSnapshots snapshots = new SourceSnapshots(system, plan.snapshotStore);
        return run -> EventImportSource.of(run, journal, snapshots);
    }

    /**
     * Deletes an entity, so that the next run imports it again from its first event. Use it if the entity persisted an
     * event of its own too early, or if its events were translated incorrectly. The earlier events stay in the streams unless you erase the
     * entity first. An entity that is deleted in any other way is not imported again.
     */
    public CompletionStage<Done> forget(String entityId) {
        return unwrapFailure(ImportTarget.of(system, typeKey).thenCompose(target -> target.forget(entityId)));
    }

    /** Returns a stage that fails with the unwrapped cause, like an ask. */
    private static <T> CompletionStage<T> unwrapFailure(CompletionStage<T> stage) {
        CompletableFuture<T> unwrapped = new CompletableFuture<>();
        stage.whenComplete((result, failure) -> {
            if (failure == null) {
                unwrapped.complete(result);
            } else {
                Throwable cause = StageFailures.causeOf(failure);
                unwrapped.completeExceptionally(
                        cause instanceof RunFailedException && cause.getCause() != null ? cause.getCause() : cause);
            }
        });
        return unwrapped;
    }
}
