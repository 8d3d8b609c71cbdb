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
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Brings the entities of Pekko Cluster Sharding over: it reads their events in the journal that has them, and tells them to the entities of a
 * type, whose event handlers make the same of them. An entity whose events were deleted is imported from its latest snapshot and the
 * events after it. Immutable.
 *
 * <p>It may run again, after it was interrupted, or while the old application still runs: each time it goes on with the first event that an
 * entity has not had. An entity that gets an event of its own meanwhile gets no more old ones.
 */
public final class EntityImport {
    private static final Logger LOG = LoggerFactory.getLogger(EntityImport.class);

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> typeKey;
    private final String readJournal;
    private final ImportPlan plan;

    private EntityImport(ActorSystem<?> system, EntityTypeKey<?> typeKey, String readJournal, ImportPlan plan) {
        this.system = system;
        this.typeKey = typeKey;
        this.readJournal = readJournal;
        this.plan = plan;
    }

    private EntityImport with(Consumer<ImportPlan> change) {
        ImportPlan changed = plan.copy();
        change.accept(changed);
        return new EntityImport(system, typeKey, readJournal, changed);
    }

    /**
     * Entities whose persistence ids begin with the name of their type and {@code |}, as those of Pekko Cluster Sharding do.
     *
     * @param system any that reaches the entities, and has the settings of the old journal
     * @param readJournal the plugin that reads it, such as {@code jdbc-read-journal}
     */
    public static EntityImport of(ActorSystem<?> system, EntityTypeKey<?> typeKey, String readJournal) {
        Consumer<ImportOutcome> log = outcome -> LOG.info("Import of {}: {}", typeKey.name(), outcome);
        return new EntityImport(system, typeKey, readJournal, new ImportPlan(typeKey.name() + "|", log));
    }

    /** Entities whose persistence ids begin otherwise: what follows is the id of the entity. */
    public EntityImport withPrefix(String prefix) {
        return with(changed -> changed.source = prefix);
    }

    /**
     * Has old events become others.
     *
     * @param translation makes of an event one, several or none; the same each time
     */
    public EntityImport translating(Function<Object, ? extends Iterable<?>> translation) {
        return with(changed -> changed.translation = translation);
    }

    /**
     * Applies the old behavior's {@code eventAdapter()} to each event, before {@link #translating}. Pekko applies a typed adapter only in
     * the actor, so without this an entity whose events have an adapter manifest is left out.
     *
     * @param adapter is called from several threads
     */
    public EntityImport withEventAdapter(EventAdapter<?, ?> adapter) {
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

    /** Loads snapshots from {@code plugin} instead of the one in {@code pekko.persistence.snapshot-store.plugin}. */
    public EntityImport withSnapshotStore(String plugin) {
        return with(changed -> changed.snapshotStore = plugin);
    }

    /**
     * Replays events from the plugin that wrote them, such as {@code pekko.persistence.r2dbc.journal}. Unlike a query, it shows the
     * manifests of event adapters. Not needed for a JDBC read journal whose {@code write-plugin} uses the same database.
     */
    public EntityImport withWriteJournal(String plugin) {
        return with(changed -> changed.writeJournal = plugin);
    }

    /**
     * Imports these entities in addition to those that the read journal lists. Together they count as the complete list.
     *
     * @param entityIds without the prefix of the persistence ids
     */
    public EntityImport withEntityIds(Collection<String> entityIds) {
        return with(changed -> changed.entityIds = List.copyOf(entityIds));
    }

    /**
     * Verifies the number of entities. Any other number gives a warning, and each missing entity counts as left out.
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
     * Brings so many entities at a time, instead of 64.
     *
     * @throws IllegalArgumentException if it is less than 1
     */
    public EntityImport withParallelism(int entities) {
        if (entities < 1) {
            throw new IllegalArgumentException("At least one entity is brought at a time, not " + entities);
        }
        return with(changed -> changed.parallelism = entities);
    }

    /**
     * Also imports entities whose first events are missing and not covered by a snapshot: for a journal with a classic event adapter
     * that drops events. Otherwise such an entity is left out.
     */
    public EntityImport withGaps() {
        return with(changed -> changed.hasGaps = true);
    }

    /** Tells {@code listener} every ten seconds how far it is, instead of the log. */
    public EntityImport onProgress(Consumer<ImportOutcome> listener) {
        return with(changed -> changed.progress = listener);
    }

    /**
     * Brings what the journal has now. The old application may go on.
     *
     * @return fails, and may be tried again, if the journal, the snapshot store or the cluster is unavailable, or an event has a class
     *     without an id
     * @throws org.apache.pekko.ConfigurationException if a plugin does not exist or cannot do what the import needs
     */
    public CompletionStage<ImportOutcome> run() {
        return run(false);
    }

    /** Does what {@link #run} does, once the old application has ended: the entities' timers begin. */
    public CompletionStage<ImportOutcome> finish() {
        return run(true);
    }

    private CompletionStage<ImportOutcome> run(boolean isLast) {
        OldJournal journal = new OldJournal(system, readJournal, plan);
        OldSnapshots snapshots = new OldSnapshots(system, plan.snapshotStore);
        return failingBare(ImportTarget.of(system, typeKey)
                .thenCompose(
                        recipients -> new ImportRun(system, journal, snapshots, recipients, plan, isLast).start()));
    }

    /**
     * Deletes an entity, and has the next run bring it anew, from its first event on: if it has had an event of its own too early, or old ones
     * were translated wrongly.
     */
    public CompletionStage<Done> forget(String entityId) {
        return failingBare(ImportTarget.of(system, typeKey)
                .thenCompose(recipients ->
                        recipients.ask(entityId, replyTo -> new EntityCommand.ForgetImport<>(entityId, replyTo)))
                .thenApply(forgotten -> Done.getInstance()));
    }

    /** Fails with the cause itself, as an ask does. */
    private static <T> CompletionStage<T> failingBare(CompletionStage<T> stage) {
        CompletableFuture<T> bare = new CompletableFuture<>();
        stage.whenComplete((result, failure) -> {
            if (failure == null) {
                bare.complete(result);
            } else {
                Throwable cause = ImportTarget.causeOf(failure);
                bare.completeExceptionally(
                        cause instanceof RunFailedException && cause.getCause() != null ? cause.getCause() : cause);
            }
        });
        return bare;
    }
}
