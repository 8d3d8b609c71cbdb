package org.uitto.entity.internal.rebuild;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.RebuildCommand.Inspect;
import org.uitto.entity.internal.rebuild.RebuildCommand.ListEntities;
import org.uitto.entity.internal.rebuild.RebuildCommand.Listing;
import org.uitto.entity.internal.rebuild.RebuildCommand.Rebuild;
import org.uitto.entity.internal.rebuild.RebuildCommand.Reply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.Decisions;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachineContext;

/** Handles the {@link RebuildCommand}s of one group. Its replays belong to one leadership. Not thread-safe. */
public final class RebuildHandler<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(RebuildHandler.class);

    /** The number of entities that a client rebuilds at a time. */
    private static final int PAGE_SIZE = 64;

    /** The time after which the client of a replay counts as gone. */
    private static final long ABANDONED_MILLIS = 60_000;

    /** The reply to a request, and the events that store the state if it is complete. */
    record Outcome(Reply reply, List<EntityEvent> events) {
        static Outcome of(Status status, String text) {
            return new Outcome(Reply.of(status, text), List.of());
        }
    }

    final EntityTypeKey<Command> key;
    final Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors;
    final StateMachineContext context;
    private final KryoCodec codec;
    final EffectFactory<EntityEvent, EntityTable> effects;
    final EntityHistory history;
    private final InspectionHandler inspections;
    private final ExportHandler exports;
    private final Map<String, ReplayJob<Command>> jobs = new HashMap<>();
    int historyId;
    private long appliedIndex;
    private boolean hasLoggedRunningImport;

    public RebuildHandler(
            EntityTypeKey<Command> key,
            Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors,
            StateMachineContext context,
            EffectFactory<EntityEvent, EntityTable> effects,
            EntityHistory history,
            EntityAddressing addressing) {
        this.key = key;
        this.behaviors = behaviors;
        this.context = context;
        this.codec = KryoCodec.get(context.system());
        this.effects = effects;
        this.history = history;
        this.inspections = new InspectionHandler(context.system(), history);
        this.exports = new ExportHandler(key, context, history, addressing);
    }

    /** Returns whether a rebuild or an inspection needs {@code command}. The layout does not depend on the application's handlers. */
    public static boolean needs(Object command) {
        return command instanceof RebuildCommand
                || command instanceof SplitCommand.GetLayout
                || (command instanceof EntityCommand.GetGroups<?> query && !query.settles());
    }

    public void onHistory(int id) {
        historyId = id;
    }

    public void onSignal(ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.Applied applied) {
            appliedIndex = applied.index();
        }
        if (!jobs.isEmpty()) {
            long oldest = signal instanceof ReplicaSignal.LeadershipLost
                    ? Long.MAX_VALUE
                    : context.clock().getAsLong() - ABANDONED_MILLIS;
            jobs.entrySet().stream()
                    .filter(job -> job.getValue().requestedAtMillis <= oldest)
                    .map(Map.Entry::getKey)
                    .toList()
                    .forEach(this::cancel);
        }
    }

    /** Passes an event that the leader has accepted to its entity's replay. A new life replaces the replay, and an import restarts it. */
    public void onProposed(EntityEvent event) {
        String id = event.entityId();
        ReplayJob<Command> job = jobs.isEmpty() ? null : jobs.get(id);
        if (job == null) {
            return;
        } else if (event instanceof EntityEvent.Imported || RebuiltState.isIn(event)) {
            cancel(id);
            return;
        }
        try {
            if (job.isOutdatedBy(event)) {
                job.cancel();
                job = job.next(newReplay(id));
                jobs.put(id, job);
            }
            if (event instanceof Happened happened) {
                job.onProposed(happened.numbered());
            }
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            cancel(id); // The next request starts another replay, which reports a lasting error.
        }
    }

    private EntityReplay<Command> newReplay(String id) {
        return new EntityReplay<>(behaviors.apply(id), codec);
    }

    /** Keeps a pending replay until it is finished or the leadership ends, although no client asks for it. */
    void keep(String id) {
        Objects.requireNonNull(jobs.get(id)).requestedAtMillis = Long.MAX_VALUE;
    }

    private void cancel(String id) {
        Optional.ofNullable(jobs.remove(id)).ifPresent(ReplayJob::cancel);
    }

    public Effect<EntityEvent, EntityTable> onInspect(EntityTable entities, Inspect<Command> query) {
        return effects.reply(
                query.replyTo(), inspections.handle(query, recordOf(entities, query.entityId()), appliedIndex));
    }

    public Effect<EntityEvent, EntityTable> onExport(EntityTable entities, RebuildCommand.Export<Command> export) {
        return effects.reply(export.replyTo(), exports.handle(export, entities));
    }

    public Effect<EntityEvent, EntityTable> onListEntities(EntityTable entities, ListEntities<Command> list) {
        SliceRange range = entities.rangeOrAll();
        if (!range.contains(list.slice())) {
            throw range.moved(key);
        }
        return effects.reply(list.replyTo(), new Listing(entities.page(pageOf(entities, list)), range.endSlice()));
    }

    public Effect<EntityEvent, EntityTable> onRebuild(EntityTable entities, Rebuild<Command> request) {
        Outcome outcome = advance(entities, request.entityId());
        // An unchanged state is written too, because other replicas may have another one.
        Effect<EntityEvent, EntityTable> effect = outcome.reply().status() == Status.PENDING
                ? readWhenCommitted(request.entityId(), _ -> {})
                : effects.persist(request.writes() ? outcome.events() : List.of());
        return effect.thenReply(request.replyTo(), _ -> outcome.reply());
    }

    public static PageQuery pageOf(EntityTable entities, ListEntities<?> list) {
        return new PageQuery(list.slice(), entities.rangeOrAll().endSlice(), list.after(), PAGE_SIZE);
    }

    @Nullable
    EntityRecord recordOf(EntityTable entities, String id) {
        EntityRecord record = entities.findOwned(key, id);
        return record == null ? null : record.orFailed(id);
    }

    /** Returns the effect that lets a pending replay read the history, once the commands before it are committed. */
    Effect<EntityEvent, EntityTable> readWhenCommitted(String id, Consumer<CompletionStage<?>> onStarted) {
        ReplayJob<Command> job = Objects.requireNonNull(jobs.get(id));
        return Decisions.effectOf(new Step.Callback(() -> onStarted.accept(job.read(appliedIndex)), true));
    }

    /** Starts the replay of an entity, or finishes it if it is ready. An absent one is replayed too, because a faulty handler may have deleted it. */
    Outcome advance(EntityTable entities, String id) {
        EntityRecord record = recordOf(entities, id);
        long lastSequenceNr = record instanceof FailedEntityRecord failed
                ? failed.lastSequenceNr()
                : record == null ? ReplayJob.ABSENT : record.sequenceNr();
        try {
            ReplayJob<Command> job =
                    jobs.computeIfAbsent(id, _ -> new ReplayJob<>(id, lastSequenceNr, newReplay(id), history, codec));
            job.requestedAtMillis = context.clock().getAsLong();
            if (!job.catchUp()) {
                return Outcome.of(Status.PENDING, "");
            }
            jobs.remove(id);

            Optional<String> refusal = record == null ? job.refusal() : job.replay.refusal(lastSequenceNr);
            return refusal.isPresent() ? Outcome.of(Status.REFUSED, refusal.get()) : replace(id, record, job.replay);
        } catch (Throwable e) {
            cancel(id);
            return new Outcome(Reply.of(ApplicationExceptionPolicy.contain(e)), List.of());
        }
    }

    private Outcome replace(String id, @Nullable EntityRecord record, EntityReplay<Command> replay)
            throws KryoSerializationException {
        RestingValue state = replay.serialized();
        List<EntityEvent> events = new ArrayList<>(List.of(RebuiltState.event(id, replay.sequenceNr(), state)));
        if (state == null) {
            // In a dispute, other replicas may have an entity that the leader lacks.
            return new Outcome(
                    Reply.of(record == null ? Status.ABSENT : Status.REMOVED, ""),
                    record != null || context.isDisputed().getAsBoolean() ? events : List.of());
        }
        ReplacedTimers<Command> timers = replay.timersOf(record);
        long[] times = timers.afterRebuild(replay.timers(), context.clock().getAsLong());
        // An event that a timer persists would end the import.
        if (times.length > 0 && (timers.running().length > 0 || !replay.isImportRunning())) {
            events.add(EntityRecord.timersSet(id, times));
        } else if (times.length > 0 && !hasLoggedRunningImport) {
            hasLoggedRunningImport = true;
            LOG.warn(
                    "A rebuild starts no timers for {} \"{}\" and other entities whose import is not recorded as finished. They start"
                            + " with EntityImport.finish(), or with the entity's next event.",
                    key.name(),
                    id);
        }
        boolean isSame = record != null
                && !(record instanceof FailedEntityRecord)
                && record.hasStateOf(new EntityRecord(state), codec);
        return new Outcome(Reply.of(isSame ? Status.UNCHANGED : Status.CHANGED, ""), events);
    }
}
