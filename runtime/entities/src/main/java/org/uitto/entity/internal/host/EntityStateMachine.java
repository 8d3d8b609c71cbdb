package org.uitto.entity.internal.host;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityCommand.Count;
import org.uitto.entity.EntityCommand.Delete;
import org.uitto.entity.EntityCommand.ForgetImport;
import org.uitto.entity.EntityCommand.GetGroups;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityCommand.ListIds;
import org.uitto.entity.EntityCommand.Ring;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.StartEntity;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.rebuild.EntityRecovery;
import org.uitto.entity.internal.rebuild.RebuildCommand.Repair;
import org.uitto.entity.internal.rebuild.RebuildHandler;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.scan.HeldReadHandler;
import org.uitto.entity.internal.scan.HeldType;
import org.uitto.entity.internal.scan.HoldRegistry;
import org.uitto.entity.internal.scan.ScanHandler;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.split.MoveHandler;
import org.uitto.entity.internal.split.SplitHandler;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.entity.internal.storage.SplitState;
import org.uitto.entity.internal.timers.EntityTimers;
import org.uitto.entity.internal.transaction.OpenPart;
import org.uitto.entity.internal.transaction.RangeCommand;
import org.uitto.entity.internal.transaction.RecentChanges;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.entity.internal.unique.UniqueKeys;
import org.uitto.entity.internal.unique.UniqueRequests;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.index.IndexedViews;
import org.uitto.entity.internal.view.index.ViewIndex;
import org.uitto.entity.internal.view.index.ViewRowCheck;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.PartCheck;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * The state machine of a group that hosts all entities of a type, or those of some of its slices. It dispatches each command
 * and event to the entity concerned, whose handlers see only its own state.
 */
final class EntityStateMachine<Command> implements StateMachine<EntityCommand<Command>, EntityEvent, EntityTable> {
    /** A commit with more events is a replay of the log, in which an entity probably has several. */
    private static final int REPLAY_EVENTS = 1_000;

    private final EntityHost<Command> definition;
    private final StateMachineContext context;
    private final EntityTypeKey<Command> key;
    private final EntityHostParameters setup;
    private final KryoCodec codec;
    private final EffectFactory<EntityEvent, EntityTable> effects;
    private final EntityEventHandler<Command> events;
    private final GroupCount groupCount;
    private final EntityInvoker<Command> invoker;
    private final EntityTimers<Command> timers;
    private final EntityImporter<Command> importer;
    private final SplitHandler splits;
    private final MoveHandler moves;
    private final ActiveEntityCache<Command> active;
    private final EntityStore store;
    private final UniqueKeys unique;
    private final ViewFunctions views;

    /** Null without references, and in a test kit without a log. */
    private final @Nullable ReferenceCheck references;

    private boolean isInSharedLog;

    // Null in a test kit, which retains no events.
    private final @Nullable RebuildHandler<Command> rebuilds;
    private final @Nullable EntityRecovery<Command> recovery;
    private final @Nullable HoldRegistry holds;

    // Null unless this node leads.
    private @Nullable Mailboxes<EntityCommand<Command>> mailboxes;
    private @Nullable ActivationHandler<Command> leader;
    private @Nullable RecentChanges recentChanges;

    /** The split state that was last passed to the handovers. */
    private @Nullable SplitState passedOn;

    /** Whether the last committed state was {@linkplain EntityTable#isFilling filling}. */
    private boolean wasFilling;

    /** The events of the present commit that have been applied. */
    private long eventCount;

    EntityStateMachine(EntityHost<Command> definition, StateMachineContext context) {
        this.definition = definition;
        this.context = context;
        this.key = definition.key;
        this.setup = definition.setup;
        this.codec = KryoCodec.get(context.system());
        this.effects = definition.Effect();
        MutableStateCopier guard = MutableStateCopier.ofEntities(codec);
        guard.reportTo(context.changes());
        this.active = new ActiveEntityCache<>(
                context.system(),
                key,
                definition.behaviors.andThen(this::observed),
                codec,
                guard,
                context.storage() == null ? null : context.storage().replica());
        active.useMemoryLimit(HeapMonitor.get(context.system())::isFull);
        this.views = new ViewFunctions(definition.views, codec, definition::passiveBehavior);
        active.useViews(views);
        EntityStore.Host storeHost = new StoreHost<>(definition, context.system(), active);
        this.store = new EntityStore(key, context, storeHost, new IndexedViews(key, context, storeHost, views));
        active.setPassivatesEarly(!store.usesDisk());
        this.unique = new UniqueKeys(key, definition.constraints, context, active::compute, store);
        this.references = context.storage() == null ? null : ReferenceCheck.of(key, context.system(), unique);
        this.events =
                new EntityEventHandler<>(key, codec, active, store.versions().differences());
        if (context.storage() != null) {
            active.observeStateClasses(context.storage().onStateClass());
        }
        this.holds = setup.history() == null
                ? null
                : new HoldRegistry(new HeldType(
                        key,
                        setup.history().node(),
                        definition.hostedClasses.getFirst(),
                        definition.inspector::rowClass,
                        definition::passiveBehavior));
        this.groupCount = new GroupCount(setup, effects);
        this.invoker = new EntityInvoker<>(context, key, events, groupCount, guard);
        this.timers = new EntityTimers<>(key, invoker::startForTimer, events::speculate, context.clock());
        this.importer = new EntityImporter<>(key, invoker, effects, events);
        this.splits = new SplitHandler(key, effects, setup.splits());
        this.moves = new MoveHandler(
                key, context, setup.history() == null ? null : setup.history().node(), events::speculate);
        events.observeCopiedPages(moves::onCopied);
        this.rebuilds = setup.history() == null
                ? null
                : new RebuildHandler<>(
                        key,
                        definition::passiveBehavior,
                        context,
                        effects,
                        setup.history(),
                        definition.definition().addressing());
        this.recovery = rebuilds == null ? null : new EntityRecovery<>(rebuilds);
    }

    @Override
    public EntityTable emptyState() {
        unique.onStateDiscarded();
        withHolds(HoldRegistry::onStateDiscarded);
        return store.emptyState(definition.emptyState());
    }

    @Override
    public EntityStore store() {
        return store;
    }

    @Override
    public Decision<EntityEvent, EntityTable> handle(EntityTable entities, EntityCommand<Command> command) {
        moves.requireInService(entities, command);
        splits.requireNotFenced(command, EntityEnvelopes.addresseeOf(command));
        Decision<EntityEvent, EntityTable> own = releasingHolds(EntityCommands.handle(this, entities, command));
        if (own.events().isEmpty() || command instanceof UniqueCommand || command instanceof MoveCommand) {
            return own;
        } else if (command instanceof Import
                || command instanceof Repair
                || (activatedBy(command) != null && !(command instanceof Ring))) {
            ViewRowCheck.requireValidRows(entities, own.state());
        }
        Decision<EntityEvent, EntityTable> decision = unique.complete(entities, events.withEndOfLife(own))
                .withGrowth(() ->
                        isExempt(command) ? -1 : EntityGrowth.of(key, codec, entities, own.events(), own.state()));
        if (references != null && !isInSharedLog) {
            references.checkAlone(entities, decision);
        }
        // The next command may start an activation, which must not act on an uncommitted deletion or import.
        boolean replacesState = activatedBy(command) == null && EntityEnvelopes.addresseeOf(command) != null;

        if (!replacesState || decision.hasBarrier()) {
            return decision;
        }
        return decision.withBarrier(
                leader != null && own.events().getFirst() instanceof Deleted deleted
                        ? leader.activations.dropOfStash(entities, deleted.entityId())
                        : () -> {});
    }

    /** A leader does not apply its own events again when they are committed. */
    private Decision<EntityEvent, EntityTable> releasingHolds(Decision<EntityEvent, EntityTable> decision) {
        List<EntityEvent> own = decision.events();
        return own.isEmpty() || !isErasure(own.getLast())
                ? decision
                : decision.withFirstStep(new Step.Callback(() -> withHolds(HoldRegistry::onErased), true));
    }

    private void withHolds(Consumer<HoldRegistry> action) {
        Optional.ofNullable(holds).ifPresent(action);
    }

    private static boolean isErasure(Object event) {
        return event instanceof EntityEvent.Erased || event instanceof EntityEvent.HandoverErased;
    }

    /** A stashed command was accepted within the memory limit. A timer can send messages to the actor without end, so these only use the reserve. */
    private boolean isExempt(EntityCommand<Command> command) {
        return command instanceof ActivationCommand<Command> own
                && (own.isFromStash() || context.hasMemoryReserve().getAsBoolean());
    }

    @Override
    public Decision<EntityEvent, EntityTable> read(EntityTable entities, EntityCommand<Command> command) {
        moves.requireInService(entities, command);
        splits.requireNotFenced(command, EntityEnvelopes.addresseeOf(command));
        ExtendedViewRequest<Command> request = ExtendedViewRequest.of(command);
        if (request != null) {
            var result = ViewIndex.query(
                    key, entities, splits.readableUpTo(entities, request.basic().endSlice()), request);
            return Decision.of(
                    entities,
                    List.of(new Step.Reply(
                            request.replyTo().unsafeUpcast(), new DeferredReply(result, request.skipsFailed()))));
        }
        return switch (command) {
            case ScanMessage.Hold<Command> hold -> {
                splits.readableUpTo(entities, hold.endSlice());
                HoldRegistry registry = Objects.requireNonNull(holds);
                yield Decision.of(
                        entities,
                        List.of(new Step.Reply(
                                context.system().ignoreRef(),
                                hold.isBorrowed() ? registry.borrow(entities) : registry.hold(entities))));
            }
            case ScanMessage.HeldRead<Command> read -> {
                splits.readableUpTo(entities, read.endSlice());
                yield Decision.of(
                        entities,
                        List.of(new Step.Reply(
                                read.replyTo().unsafeUpcast(),
                                HeldReadHandler.serve(context, Objects.requireNonNull(holds), entities, read))));
            }
            case ScanMessage.Open<Command> open ->
                onScan(entities, open, (group, hold) -> replyTo(entities, group, hold));
            case ScanMessage.OpenInLog<Command> open -> onScan(entities, open.request(), open.parts());
            case UniqueCommand.Inspect<Command> query -> unique.requests().onInspect(entities, query);
            case MoveCommand.Measure<Command> query -> moves.onMeasure(entities, query, views);
            case MoveCommand.SendChunk<Command> query ->
                moves.onSendChunk(entities, query, invoker.restoreIdsIn(entities));
            case ShardingEnvelope<Command> envelope -> {
                String id = counted(envelope);
                Decision<EntityEvent, EntityTable> plain = invoker.handlePlain(entities, id, envelope.message());
                yield plain != null
                        ? plain
                        : invoker.startPassive(entities, id)
                                .handle(envelope.message(), ActivationHandler.Source.CLIENT);
            }
            default -> EntityCommands.handle(this, entities, command);
        };
    }

    private Decision<EntityEvent, EntityTable> onScan(
            EntityTable entities, ScanMessage.Open<Command> open, BiFunction<String, Object, Object> parts) {
        ScanHandler scans =
                new ScanHandler(context, Objects.requireNonNull(setup.history()).node());
        return decide(entities, effects.reply(open.replyTo(), scans.open(open, leader != null, parts)));
    }

    /** Serves a part of a scan in a group of its own. */
    @SuppressWarnings("unchecked") // A hold suits any type.
    private Object replyTo(EntityTable entities, String group, Object hold) {
        if (entities.range() != null && !group.equals(entities.range().groupOf(key))) {
            throw new IllegalArgumentException(group + " is in another log than " + key.name());
        }
        return ((Step.Reply)
                        read(entities, (EntityCommand<Command>) hold).steps().getFirst())
                .message();
    }

    /** Counts a command for automatic splits, and returns its entity id. */
    private String counted(ShardingEnvelope<Command> envelope) {
        if (setup.usage() != null) {
            setup.usage().onCommand(key.sliceOf(envelope.entityId()));
        }
        return envelope.entityId();
    }

    Decision<EntityEvent, EntityTable> decide(EntityTable entities, Effect<EntityEvent, EntityTable> effect) {
        return events.decide(entities, effect);
    }

    UniqueRequests uniqueRequests() {
        return unique.requests();
    }

    Decision<EntityEvent, EntityTable> onGetEnforcement(
            EntityTable entities, UniqueCommand.GetEnforcement<Command> query) {
        unique.indexIfDue(entities); // The protocol version may have advanced since the last entry.
        return unique.requests().onGetEnforcement(entities, query);
    }

    Decision<EntityEvent, EntityTable> onRange(EntityTable entities, RangeCommand<Command> command) {
        splits.readableUpTo(entities, EntityTypeKey.SLICES); // Rejects it once the type has moved.
        return Objects.requireNonNull(recentChanges, "Only a leader checks queries")
                .handle(entities, command);
    }

    Decision<EntityEvent, EntityTable> onOpen(EntityTable entities, OpenPart<Command> open) {
        splits.readableUpTo(entities, EntityTypeKey.SLICES); // Rejects it once the type has moved.
        return Decision.of(
                entities, List.of(new Step.Reply(open.replyTo().unsafeUpcast(), definition.hostedClasses.getFirst())));
    }

    /** The new group of a split does not know the restores of its parent, to which a {@link RestoreAware} entity may still have to react. */
    Effect<EntityEvent, EntityTable> onUpdateSplit(EntityTable entities, SplitCommand.UpdateSplit<?> update) {
        if (update.split().phase() == Split.Phase.PLANNED
                && !update.split().isMove()
                && !invoker.restoreIdsIn(entities).isEmpty()
                && definition.inspector.isRestoreAware()) {
            throw new RejectionException(
                    Rejection.of(
                            "Entity type " + key.name()
                                    + " cannot be split after a restore or a recovery, because its entities could miss that restore, and a sequence could repeat numbers. Keep its groups as they are."));
        }
        return splits.onUpdate(entities, update);
    }

    MoveHandler moves() {
        return moves;
    }

    SplitHandler splits() {
        return splits;
    }

    RebuildHandler<Command> rebuilds() {
        return Objects.requireNonNull(rebuilds, "A test kit retains no events");
    }

    Decision<EntityEvent, EntityTable> onEnvelope(EntityTable entities, ShardingEnvelope<Command> envelope) {
        if (envelope.message() instanceof StartEntity) {
            return leader == null ? Decision.none(entities) : leader.start(entities, counted(envelope));
        }
        String id = counted(envelope);
        boolean needsActivation = definition.activation.remembers()
                || definition.activation.stopMessage().isPresent();
        Decision<EntityEvent, EntityTable> plain =
                needsActivation ? null : invoker.handlePlain(entities, id, envelope.message());
        return plain != null
                ? plain
                : invoker.startForClient(entities, id).handle(envelope.message(), ActivationHandler.Source.CLIENT);
    }

    Decision<EntityEvent, EntityTable> onActivation(EntityTable entities, ActivationCommand<Command> own) {
        return Objects.requireNonNull(leader).handle(entities, own);
    }

    Decision<EntityEvent, EntityTable> onTimer(EntityTable entities, Ring<Command> fired) {
        return fired.entityId().equals(GroupCount.TIMER_ID)
                ? decide(entities, groupCount.onTimer(entities))
                : timers.onTimer(entities, fired);
    }

    Decision<EntityEvent, EntityTable> onImport(EntityTable entities, Import<Command> batch) {
        return importer.onImport(entities, batch);
    }

    Effect<EntityEvent, EntityTable> onForgetImport(EntityTable entities, ForgetImport<Command> forget) {
        entities.findOwned(key, forget.entityId()); // Rejects an entity of another group.
        return importer.onForget(forget);
    }

    Effect<EntityEvent, EntityTable> onRecover(EntityTable entities, EntityRecovery.Recover<Command> recover) {
        return Objects.requireNonNull(recovery).handle(entities, recover);
    }

    Effect<EntityEvent, EntityTable> onCount(EntityTable entities, Count<Command> count) {
        splits.requireUnsplit(entities);
        return effects.reply(count.replyTo(), entities.count());
    }

    Effect<EntityEvent, EntityTable> onGetGroups(EntityTable entities, GetGroups<Command> query) {
        splits.requireInitialLayout(entities);
        return groupCount.onQuery(entities, query);
    }

    Effect<EntityEvent, EntityTable> onListIds(EntityTable entities, ListIds<Command> list) {
        splits.requireUnsplit(entities);
        return effects.reply(
                list.replyTo(),
                entities.page(PageQuery.of(key, entities, EntityTypeKey.SLICES, list.after(), list.limit())));
    }

    Effect<EntityEvent, EntityTable> onDelete(EntityTable entities, Delete<Command> delete) {
        String id = delete.entityId();
        boolean exists = entities.findOwned(key, id) != null;
        return !exists && entities.mailboxOf(id).isEmpty()
                ? effects.reply(delete.replyTo(), false)
                : effects.persist(new Deleted(id)).thenReply(delete.replyTo(), _ -> exists);
    }

    Effect<EntityEvent, EntityTable> onErase(EntityTable entities, EntityCommand.Erase<Command> erase) {
        String id = erase.entityId();
        entities.findOwned(key, id); // Rejects an entity of another group.
        return effects.persist(List.of(new Deleted(id), new EntityEvent.Erased(id)))
                .thenReply(erase.replyTo(), _ -> true);
    }

    /** Applies an event for a test kit, and throws if its entity cannot. */
    EntityTable speculate(EntityTable entities, EntityEvent event) {
        return unique.follow(entities, event, events.speculate(entities, event));
    }

    @Override
    public boolean isAllowedInDispute(EntityTable entities, Object command, boolean isRead) {
        String id = isRead ? null : activatedBy(command);
        return RebuildHandler.needs(command)
                || (command instanceof ScanMessage.Open<?> open && !open.needsFollower())
                || command instanceof EntityRecovery.Recover
                || command instanceof UniqueCommand.GetEnforcement
                || (id != null && recovery != null && recovery.ignoresStoredState(entities, id));
    }

    @Override
    public boolean hasStashedKey(EntityTable entities, Object command, String key) {
        String id = activatedBy(command);
        return id != null
                && leader != null
                && leader.stashedKeys.contains(entities.mailboxOf(id).stash(), key);
    }

    @Override
    public @Nullable EntityCommand<Command> prerequisite(EntityTable entities, EntityCommand<Command> command) {
        if (entities.isOutOfService()) {
            return null;
        }
        String id = activatedBy(command);
        EntityCommand<Command> wait = unique.prerequisite(
                entities,
                command instanceof Import || command instanceof Repair ? EntityEnvelopes.addresseeOf(command) : id,
                command instanceof ActivationCommand<Command> own && own.isFromStash());
        if (id == null || wait != null) {
            return wait;
        } else if (recovery != null && recovery.isDue(entities, id)) {
            return new EntityRecovery.Recover<>(id);
        }
        return leader == null || command instanceof ActivationCommand
                ? null
                : leader.activations.startBeforeCommand(entities, id);
    }

    /** Returns the entity whose behavior handles {@code command}, if there is one. */
    private @Nullable String activatedBy(Object command) {
        return command instanceof ShardingEnvelope || command instanceof Ring || command instanceof ActivationCommand
                ? EntityEnvelopes.addresseeOf(command)
                : null;
    }

    private ReplicatedBehavior<Command, ?, ?> observed(ReplicatedBehavior<Command, ?, ?> behavior) {
        if (recovery != null) {
            recovery.observe(behavior);
        }
        return behavior;
    }

    @Override
    public EntityTable apply(EntityTable entities, List<EntityEvent> logged) {
        EntityTable after = entities;
        eventCount += logged.size();
        // The disk store needs the rows for the size of its changes.
        active.setDefersRows(eventCount > REPLAY_EVENTS && !entities.isOnDisk());
        try {
            for (EntityEvent event : logged) {
                unique.onApplied(event);
                if (isErasure(event)) {
                    withHolds(HoldRegistry::onErased);
                }
                after = events.apply(after, event);
            }
        } finally {
            active.setDefersRows(false);
        }
        return after;
    }

    @Override
    public EntityTable restore(Object snapshot) {
        EntityTable entities = (EntityTable) snapshot;
        unique.onStateDiscarded();
        withHolds(HoldRegistry::onStateDiscarded);
        // The disk store has tried to recover its failed entities.
        return store.withViews(
                entities.isOnDisk() ? entities : events.failures().restored(entities));
    }

    @Override
    public Optional<Checksum> checksum(EntityTable entities) {
        return entities.failedCount() == 0
                ? Optional.of(sessions -> definition
                        .inspector
                        .codeOf(definition.hostedClasses, entities)
                        .of(context.system(), entities)
                        .compute(sessions))
                : Optional.empty();
    }

    @Override
    @SuppressWarnings("unchecked") // The mailboxes of a replica accept the commands of all its layers.
    public void onNotice(EntityTable entities, ReplicaNotice notice) {
        switch (notice) {
            case ReplicaNotice.Proposed proposed -> {
                onProposed(proposed.decision());
                if (recentChanges != null) {
                    recentChanges.onProposed(proposed.decision().events(), entities);
                }
            }
            case ReplicaNotice.Signaled signaled -> onSignal(entities, signaled.signal());
            case ReplicaNotice.Elected elected -> mailboxes = (Mailboxes<EntityCommand<Command>>) elected.mailboxes();
            case ReplicaNotice.LineageChanged changed -> {
                invoker.onRestores(changed.restoreIds());
                if (rebuilds != null) {
                    rebuilds.onHistory(changed.historyId());
                }
            }
            case ReplicaNotice.Stopped _ -> {
                onStopped(entities);
                unique.onStateDiscarded();
                withHolds(HoldRegistry::onStateDiscarded);
                active.close();
                store.close();
            }
            case ReplicaNotice.Rejected rejected
            when rejected.command() instanceof UniqueCommand.Task<?> task
                    && task.entityId().isEmpty() -> unique.onTaskRejected(rejected.reason());
            case ReplicaNotice.Rejected rejected
            when leader != null && rejected.command() instanceof ActivationCommand<?> own ->
                leader.onRejected(entities, (ActivationCommand<Command>) own, rejected.reason());
            case ReplicaNotice.Rejected _ -> {}
        }
    }

    private void onProposed(Decision<?, ?> proposed) {
        if (leader != null) {
            leader.activations.onProposed(proposed);
        }
        for (Object each : proposed.events()) {
            if (rebuilds != null && each instanceof EntityEvent event) {
                rebuilds.onProposed(event);
            }
        }
    }

    private void onSignal(EntityTable entities, ReplicaSignal signal) {
        eventCount = 0;
        if (rebuilds != null && recovery != null) {
            rebuilds.onSignal(signal);
            recovery.repairIfDisputed(entities);
        }
        switch (signal) {
            case ReplicaSignal.LeadershipGained gained -> {
                var activations = new Activations<>(
                        gained.term(), definition, context, Objects.requireNonNull(mailboxes), active);
                onLeadership(new ActivationHandler<>(activations, definition, context, invoker, events, timers));
                recentChanges = new RecentChanges(key, views, gained.term(), context.clock());
                wasFilling = entities.isFilling();
                if (!wasFilling) {
                    unique.onCommitted(entities);
                    activations.resume(entities);
                }
            }
            case ReplicaSignal.LeadershipLost _ -> {
                onStopped(entities);
                mailboxes = null;
                recentChanges = null;
                onLeadership(null);
            }
            case ReplicaSignal.Applied _, ReplicaSignal.RecoveryCompleted _ -> onProgress(entities, signal);
        }
    }

    private void onProgress(EntityTable entities, ReplicaSignal signal) {
        if (entities.isFilling()) {
            wasFilling = true;
            return;
        }
        if (wasFilling) {
            onFilled(entities);
        }
        if (signal instanceof ReplicaSignal.Applied) {
            passOn(entities);
        }
        groupCount.onCommitted(entities);
        unique.onCommitted(entities);
        if (leader != null) {
            leader.activations.onCommitted(entities);
        }
    }

    /** Starts the work of a leader that had to wait for the last page of a move. */
    private void onFilled(EntityTable entities) {
        wasFilling = false;
        if (leader != null) {
            unique.onLeadership(mailboxes);
            leader.activations.resume(entities);
        }
    }

    private void onStopped(EntityTable entities) {
        if (leader != null) {
            leader.activations.end(entities);
        }
    }

    private void onLeadership(@Nullable ActivationHandler<Command> next) {
        leader = next;
        invoker.onLeadership(next);
        timers.onLeadershipChanged();
        unique.onLeadership(mailboxes);
        if (recovery != null) {
            recovery.onLeadership(mailboxes);
        }
        setup.onLeadership().accept(next != null);
    }

    /** Offers the committed state to the splits of this node. */
    @SuppressWarnings("ReferenceEquality") // Comparing the entities of a handover would be slow.
    private void passOn(EntityTable entities) {
        if (setup.usage() != null && context.isStateTrusted().getAsBoolean()) {
            setup.usage().onCommitted(entities);
        }
        if (entities.splitState() != passedOn && context.storage() != null) {
            context.storage().handOver().get().ifPresent(committed -> {
                passedOn = entities.splitState();
                setup.handovers().update(committed.withState(entities));
            });
        }
    }

    @Override
    public TimerSchedule<EntityCommand<Command>> timers(EntityTable entities) {
        if (entities.isFilling()) {
            return new TimerSchedule<>(Timers.none(), Collections::emptyIterator);
        }
        return new TimerSchedule<>(
                timers.addNext(groupCount.timers(entities), entities), () -> timers.corrections(entities));
    }

    @Override
    public FailedEntities failures(EntityTable entities) {
        return events.failures().in(entities);
    }

    @Override
    public Constraints constraints(EntityTable entities) {
        return entities.isOutOfService() ? Constraints.NONE : unique.requests().status(entities);
    }

    @Override
    public @Nullable PartCheck joinLog() {
        isInSharedLog = true;
        return references;
    }

    @Override
    public Optional<String> constraintOn(EntityTable entities, String type) {
        return entities.isOutOfService() ? Optional.empty() : unique.referenceWith(entities, type);
    }
}
