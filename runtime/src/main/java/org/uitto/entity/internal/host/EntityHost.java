package org.uitto.entity.internal.host;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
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
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.split.SplitHandler;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.SliceRange;
import org.uitto.entity.internal.storage.SplitState;
import org.uitto.entity.internal.timers.EntityTimers;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.NestedBehaviorHost;
import org.uitto.replicated.internal.erasure.ErasingHost;
import org.uitto.replicated.internal.memory.HeapMonitor;

/**
 * The replicated actor that hosts all entities of a type, or those of some of its slices. It dispatches each command and
 * event to the entity concerned, whose handlers see only its own state.
 */
public final class EntityHost<Command> extends ReplicatedBehavior<EntityCommand<Command>, EntityEvent, EntityTable>
        implements NestedBehaviorHost, ErasingHost {
    private final EntityTypeKey<Command> key;
    private final KryoCodec codec;
    private final List<Class<?>> hostedClasses;
    private final MutableStateCopier guard;
    private final EntityHostParameters setup;
    private final EntityEventHandler<Command> events;
    private final GroupCount groupCount;
    private final EntityInvoker<Command> invoker;
    private final EntityTimers<Command> timers;
    private final EntityImporter<Command> importer;
    private final SplitHandler splits;
    private final Optional<String> thirdVersionReason;
    private LongSupplier clock = System::currentTimeMillis;
    private BooleanSupplier hasThirdVersion = () -> true;

    /** The split state that was last passed to the handovers. */
    private @Nullable SplitState passedOn;

    /**
     * @param behaviors creates the behavior of an entity from its id
     * @param thirdVersionReason why the entities need protocol version 3; empty if they do not
     * @param maxActiveCount the maximum number of active entities, at least 1
     */
    public EntityHost(
            ActorSystem<?> system,
            EntityTypeKey<Command> key,
            Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors,
            List<Class<?>> hostedClasses,
            Optional<String> thirdVersionReason,
            int maxActiveCount,
            EntityHostParameters setup) {
        this.key = key;
        this.setup = setup;
        this.codec = KryoCodec.get(system);
        this.hostedClasses = hostedClasses;
        this.thirdVersionReason = thirdVersionReason;
        this.guard = MutableStateCopier.ofEntities(codec);
        LongSupplier now = () -> clock.getAsLong();
        ActiveEntityCache<Command> active = new ActiveEntityCache<>(key, behaviors, codec, guard, maxActiveCount);
        active.useMemoryLimit(HeapMonitor.get(system)::isFull);
        this.events = new EntityEventHandler<>(key, codec, active);
        this.groupCount = new GroupCount(setup, Effect());
        this.invoker = new EntityInvoker<>(system, key, events, groupCount, now, () -> hasThirdVersion.getAsBoolean());
        this.timers = new EntityTimers<>(key, invoker::startForTimer, Effect(), now);
        this.importer = new EntityImporter<>(key, invoker, Effect());
        this.splits = new SplitHandler(key, Effect(), () -> hasThirdVersion.getAsBoolean());
    }

    @Override
    public Optional<Failures> failures() {
        return Optional.of(events.failures());
    }

    @Override
    public Optional<String> entityOf(Object event) {
        return event instanceof EntityEvent own && !own.entityId().isEmpty()
                ? Optional.of(own.entityId())
                : Optional.empty();
    }

    @Override
    public Object unwrapEvent(Object event) {
        return event instanceof Happened happened ? happened.event() : event;
    }

    @Override
    public @Nullable String addresseeOf(Object command) {
        if (command instanceof ShardingEnvelope<?> envelope) {
            return envelope.entityId();
        }
        return command instanceof Ring<?> fired ? fired.entityId() : null;
    }

    @Override
    public Impact impactOf(Object event) {
        if (event instanceof EntityEvent.Erased) {
            return Impact.ERASES;
        } else if (event instanceof EntityEvent.HandoverErased) {
            return Impact.ERASES_EXCEPT_COPY;
        }
        return event instanceof EntityEvent.SlicesReleased ? Impact.DROPS_COPIES : Impact.NONE;
    }

    @Override
    public List<Class<?>> hostedClasses() {
        return hostedClasses;
    }

    @Override
    public Optional<MutableStateCopier> guard() {
        return Optional.of(guard);
    }

    @Override
    public void useClock(LongSupplier replicaClock) {
        clock = replicaClock;
    }

    @Override
    public boolean needsThirdVersion() {
        return thirdVersionReason.isPresent() || inheritsState();
    }

    @Override
    public boolean inheritsState() {
        SliceRange range = setup.range();
        return range != null && range.number() >= range.groups();
    }

    @Override
    public CompletionStage<?> inheritedState() {
        return setup.handovers()
                .initialStateOf(Objects.requireNonNull(setup.range()).number());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Comparing the entities of a handover would be slow.
    public void passOn(Object state) {
        EntityTable entities = (EntityTable) state;
        if (setup.usage() != null) {
            setup.usage().onCommitted(entities);
        }
        if (entities.splitState() != passedOn) {
            passedOn = entities.splitState();
            setup.handovers().update(entities);
        }
    }

    @Override
    public void useThirdVersion(BooleanSupplier isAgreed) {
        hasThirdVersion = isAgreed;
    }

    @Override
    public Iterator<?> timerCorrections(Object state) {
        return timers.corrections((EntityTable) state);
    }

    @Override
    public int growth(Object before, List<?> persisted, Object after) {
        return EntityGrowth.of(key, codec, (EntityTable) before, persisted, (EntityTable) after);
    }

    @Override
    protected EntityTable emptyState() {
        return EntityTable.none(codec, setup.range());
    }

    @Override
    protected SignalHandler<EntityTable> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.LeadershipGained.class, (entities, gained) -> onLeadership(gained.term()))
                .onSignal(ReplicaSignal.LeadershipLost.class, (entities, lost) -> onLeadership(0))
                .onSignal(
                        ReplicaSignal.RecoveryCompleted.class,
                        (entities, recovered) -> groupCount.onCommitted(entities))
                .onSignal(ReplicaSignal.Applied.class, (entities, applied) -> groupCount.onCommitted(entities))
                .build();
    }

    private void onLeadership(long term) {
        invoker.onLeadership(term);
        timers.onLeadershipChanged();
        setup.onLeadership().accept(term > 0);
    }

    @Override
    protected Timers<EntityCommand<Command>> timers(EntityTable entities) {
        return timers.addNext(groupCount.timers(entities), entities);
    }

    @Override
    protected EventHandler<EntityTable, EntityEvent> eventHandler() {
        return events;
    }

    @Override
    protected CommandHandler<EntityCommand<Command>, EntityEvent, EntityTable> commandHandler() {
        if (thirdVersionReason.isEmpty()) {
            return this::handle;
        }
        return (entities, command) -> {
            Effect<EntityEvent, EntityTable> effect = handle(entities, command);
            if (!hasThirdVersion.getAsBoolean() && !Inside.events(effect).isEmpty()) {
                throw new IllegalStateException("Entity type " + key.name() + " needs protocol version 3, because "
                        + thirdVersionReason.get() + ". Its group has an earlier version, so nothing was persisted."
                        + " Update all nodes, then run \"uitto upgrade\"; see docs/operate/upgrade.md.");
            }
            return effect;
        };
    }

    private Effect<EntityEvent, EntityTable> handle(EntityTable entities, EntityCommand<Command> command) {
        if (command instanceof ShardingEnvelope<Command> envelope) {
            String id = envelope.entityId();
            if (setup.usage() != null) {
                setup.usage().onCommand(key.sliceOf(id));
            }
            return invoker.start(entities, id, entities.findOwned(key, id)).handle(envelope.message());
        } else if (command instanceof Ring<Command> fired) {
            return fired.entityId().equals(GroupCount.TIMER_ID)
                    ? groupCount.onTimer(entities)
                    : timers.onTimer(entities, fired);
        } else if (command instanceof Delete<Command> delete) {
            String id = delete.entityId();
            return entities.findOwned(key, id) == null
                    ? Effect().reply(delete.replyTo(), false)
                    : Effect().persist(new Deleted(id)).thenReply(delete.replyTo(), after -> true);
        } else if (command instanceof EntityCommand.Erase<Command> erase) {
            return onErase(entities, erase);
        } else if (command instanceof Count<Command> count) {
            splits.requireUnsplit(entities);
            return Effect().reply(count.replyTo(), entities.count());
        } else if (command instanceof GetGroups<Command> query) {
            splits.requireInitialLayout(entities);
            return groupCount.onQuery(entities, query);
        } else if (command instanceof Import<Command> batch) {
            return importer.onImport(entities, batch, hasThirdVersion.getAsBoolean());
        } else if (command instanceof ForgetImport<Command> forget) {
            entities.findOwned(key, forget.entityId()); // Rejects an entity of another group.
            return importer.onForget(forget);
        } else if (command instanceof SplitCommand<Command> split) {
            return splits.handle(entities, split);
        }
        splits.requireUnsplit(entities);
        ListIds<Command> list = (ListIds<Command>) command;
        int slice = list.after().map(key::sliceOf).orElse(0);
        return Effect().reply(list.replyTo(), entities.page(slice, EntityTypeKey.SLICES, list.after(), list.limit()));
    }

    private Effect<EntityEvent, EntityTable> onErase(EntityTable entities, EntityCommand.Erase<Command> erase) {
        String id = erase.entityId();
        entities.findOwned(key, id); // Rejects an entity of another group.
        return hasThirdVersion.getAsBoolean()
                ? Effect()
                        .persist(List.of(new Deleted(id), new EntityEvent.Erased(id)))
                        .thenReply(erase.replyTo(), after -> true)
                : Effect().reply(erase.replyTo(), false);
    }
}
