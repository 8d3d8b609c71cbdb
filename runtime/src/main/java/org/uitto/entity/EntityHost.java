package org.uitto.entity;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.EntityCommand.Count;
import org.uitto.entity.EntityCommand.Delete;
import org.uitto.entity.EntityCommand.ForgetImport;
import org.uitto.entity.EntityCommand.GetGroups;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityCommand.ListIds;
import org.uitto.entity.EntityCommand.Ring;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Divided;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.EntityEvent.TimersSet;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.HostedBehavior;
import org.uitto.replicated.internal.behavior.HostedTimers;
import org.uitto.replicated.internal.behavior.HostedTimers.Due;
import org.uitto.replicated.internal.behavior.HostingBehavior;
import org.uitto.replicated.internal.behavior.StateGuard;
import org.uitto.replicated.internal.codec.TransitionCheck;

/**
 * All entities of a type, or of some of its slots, as one replicated actor. Each command and event concerns one of them, whose own handlers are
 * given its own state and nothing else.
 *
 * <p>In how many groups a type is, the first of them has in its log: the leader that is asked first, or wants more than one, puts there what its
 * settings say. Nobody is told a number that is not there.
 */
final class EntityHost<Command> extends ReplicatedBehavior<EntityCommand<Command>, EntityEvent, Entities>
        implements HostingBehavior {
    private static final Logger LOG = LoggerFactory.getLogger(EntityHost.class);

    /** How many alarms may ring before the first of them is committed. */
    private static final int ALARMS_AT_ONCE = 32;

    /** When a timer rings again whose entity can't even be asked for it. */
    private static final long PUT_OFF_MILLIS = 60_000;

    /** Whose timer it is that has the type divided. No entity has this id. */
    private static final String NOBODY = "";

    private record Foreseen(EntityInstance<?> life, EntityEvent event, Object before, Object after) {}

    private final EntityTypeKey<Command> key;
    private final KryoCodec codec;
    private final TransitionCheck roundTrips;
    private final List<Class<?>> hostedClasses;
    private final ActiveEntityCache<Command> awake;
    private final StateGuard guard;
    private final EntityFailures<Command> failures;
    private final HostSetup setup;
    private LongSupplier clock = System::currentTimeMillis;
    private BooleanSupplier hasThirdVersion = () -> true;

    /** The term of this node's leadership; 0 if it does not lead. */
    private long term;

    private long leadsSinceMillis;

    /**
     * The alarms that have rung in this term and are not committed, and after how long each rings again. One that comes back was rejected:
     * it is put off without its entity, for all others wait behind the first few.
     */
    private final Map<NextTimer, Long> ringing = new HashMap<>();

    /** What the events of the last command come to, in their order: they are about to happen, and need not be applied twice. */
    private final Queue<Foreseen> foreseen = new ArrayDeque<>();

    /** See {@link SliceTable#prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int fetched;

    private boolean hasSaidStop;
    private boolean hasSaidPart;

    /**
     * @param behaviors makes the behavior of an entity, given its id
     * @param awakeCount how many entities may be awake, at least 1
     */
    EntityHost(
            ActorSystem<?> system,
            EntityTypeKey<Command> key,
            Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors,
            List<Class<?>> hostedClasses,
            int awakeCount,
            HostSetup setup) {
        this.key = key;
        this.setup = setup;
        this.codec = KryoCodec.get(system);
        this.roundTrips = new TransitionCheck(system, true, () -> clock.getAsLong());
        this.hostedClasses = hostedClasses;
        this.guard = StateGuard.ofEntities(codec);
        this.awake = new ActiveEntityCache<>(key, behaviors, codec, guard, awakeCount);
        this.failures = new EntityFailures<>(
                key,
                codec,
                awake,
                (entities, cell, event) -> apply(entities, key.slotOf(event.entityId()), cell, event, null));
    }

    @Override
    public Optional<Failures> failures() {
        return Optional.of(failures);
    }

    @Override
    public List<Class<?>> hostedClasses() {
        return hostedClasses;
    }

    @Override
    public Optional<StateGuard> guard() {
        return Optional.of(guard);
    }

    @Override
    public void goBy(LongSupplier replicasClock) {
        clock = replicasClock;
    }

    @Override
    public void useThirdVersion(BooleanSupplier isAgreed) {
        hasThirdVersion = isAgreed;
    }

    @Override
    public Iterator<?> timerCorrections(Object state) {
        leadsSinceMillis = Math.min(leadsSinceMillis, clock.getAsLong());
        return ((Entities) state)
                .timers()
                .map(alarm -> new Ring<>(alarm.entityId(), alarm.atMillis()))
                .iterator();
    }

    @Override
    public void expect(Object state, List<?> coming) {
        List<String> ids = new ArrayList<>(coming.size());
        for (Object each : coming) {
            if (each instanceof ShardingEnvelope<?> envelope) {
                ids.add(envelope.entityId());
            } else if (each instanceof Happened happened) {
                ids.add(happened.entityId());
            }
        }
        fetched += ((Entities) state).prefetch(key, ids);
    }

    @Override
    protected Entities emptyState() {
        return Entities.none(codec, setup.range());
    }

    @Override
    protected SignalHandler<Entities> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.LeadershipGained.class, (entities, gained) -> lead(gained.term()))
                .onSignal(ReplicaSignal.LeadershipLost.class, (entities, lost) -> lead(0))
                .onSignal(ReplicaSignal.RecoveryCompleted.class, (entities, recovered) -> sayPart(entities.range()))
                .onSignal(ReplicaSignal.Applied.class, (entities, applied) -> sayPart(entities.range()))
                .build();
    }

    private void lead(long newTerm) {
        term = newTerm;
        leadsSinceMillis = clock.getAsLong();
        ringing.clear();
    }

    private void sayPart(@Nullable SliceRange committed) {
        if (committed != null && !hasSaidPart) {
            hasSaidPart = true;
            setup.whenKnown().accept(committed);
        }
    }

    /** The next alarms; those behind them follow when these have rung. */
    @Override
    protected Timers<EntityCommand<Command>> timers(Entities entities) {
        Timers<EntityCommand<Command>> timers = Timers.none();
        if (isToBeDivided(entities)) {
            timers = timers.at(NOBODY, Instant.EPOCH, new Ring<>(NOBODY, 0));
        }
        for (NextTimer alarm : entities.nextTimers(ALARMS_AT_ONCE)) {
            timers = timers.at(
                    alarm, Instant.ofEpochMilli(alarm.atMillis()), new Ring<>(alarm.entityId(), alarm.atMillis()));
        }
        return timers;
    }

    @Override
    protected CommandHandler<EntityCommand<Command>, EntityEvent, Entities> commandHandler() {
        return this::handle;
    }

    private Effect<EntityEvent, Entities> handle(Entities entities, EntityCommand<Command> command) {
        if (command instanceof ShardingEnvelope<Command> envelope) {
            String id = envelope.entityId();
            Told told = new Told(id, failures.activate(entities, id, find(entities, id)), isToBeDivided(entities));
            return handle(told, envelope.message());
        } else if (command instanceof Ring<Command> ring) {
            return !ring.entityId().equals(NOBODY)
                    ? ring(entities, ring)
                    : isToBeDivided(entities) ? divide() : Effect().none();
        } else if (command instanceof Delete<Command> delete) {
            String id = delete.entityId();
            return find(entities, id) == null
                    ? Effect().reply(delete.replyTo(), false)
                    : Effect().persist(new Deleted(id)).thenReply(delete.replyTo(), after -> true);
        } else if (command instanceof Count<Command> count) {
            return Effect().reply(count.replyTo(), entities.count());
        } else if (command instanceof GetGroups<Command> question) {
            return entities.groups() == 0 && question.settles()
                    ? divide().thenReply(question.replyTo(), Entities::groups)
                    : Effect().reply(question.replyTo(), entities.groups());
        } else if (command instanceof Import<Command> order) {
            return bring(entities, order);
        } else if (command instanceof ForgetImport<Command> order) {
            String id = order.entityId();
            return Effect()
                    .persist(List.of(new Deleted(id), new Imported(id, "", 0)))
                    .thenReply(order.replyTo(), after -> ImportAnswer.NOTHING);
        }
        ListIds<Command> list = (ListIds<Command>) command;
        int slot = list.after().map(key::slotOf).orElse(0);
        return Effect().reply(list.replyTo(), entities.page(slot, list.after(), list.limit()));
    }

    private Effect<EntityEvent, Entities> bring(Entities entities, Import<Command> order) {
        String id = order.entityId();
        EntityRecord cell = find(entities, id);
        ImportAnswer standing = ImportHandler.status(cell, entities.imports().find(key.slotOf(id), id), order);
        if (!ImportHandler.isNext(order, standing)) {
            return Effect().reply(order.replyTo(), standing);
        }
        ActiveEntity<Command> entity = failures.activate(entities, id, cell);
        Told told = new Told(id, entity, isToBeDivided(entities));
        told.isChanged = order.isLast();
        List<EntityEvent> events = new ArrayList<>();
        ImportAnswer answer = ImportHandler.apply(order, entity, told, events, hasThirdVersion.getAsBoolean());
        return Effect().persist(events).thenReply(order.replyTo(), after -> answer);
    }

    private boolean isToBeDivided(Entities entities) {
        return entities.groups() == 0 && setup.groups() > 1;
    }

    private Effect<EntityEvent, Entities> divide() {
        return Effect().persist(new Divided(setup.groups()));
    }

    /** Throws an {@link IllegalArgumentException} if another group has the slot of the entity. */
    private @Nullable EntityRecord find(Entities entities, String id) {
        int slot = key.slotOf(id);
        SliceRange part = entities.range();
        if (part != null && !part.contains(slot)) {
            throw new IllegalArgumentException("Entity \"" + id + "\" of " + key.name() + " is in "
                    + SliceRange.of(slot, part.groups()).groupOf(key) + ", one of the " + part.groups()
                    + " groups of this type, and "
                    + part.groupOf(key) + " has " + part + ". ClusterSharding.entityRefFor finds the right one.");
        }
        return entities.find(slot, id);
    }

    private Effect<EntityEvent, Entities> handle(Told told, Command command) {
        return told.life.behavior().handle(told.state, command, told, told.life.initialSignals(told.state, term));
    }

    private Effect<EntityEvent, Entities> ring(Entities entities, Ring<Command> ring) {
        String id = ring.entityId();
        EntityRecord cell = entities.find(key.slotOf(id), id);
        long now = clock.getAsLong();
        if (!(cell instanceof TimedEntityRecord)) {
            return Effect().none();
        }
        NextTimer alarm = NextTimer.of(cell.times(), id);
        if (alarm.atMillis() != ring.atMillis()) {
            return Effect().none(); // Something has happened to it since.
        } else if (alarm.atMillis() > now) {
            return correctTimers(cell, id, now);
        }
        Long waitMillis = ringing.putIfAbsent(alarm, PUT_OFF_MILLIS);
        Effect<EntityEvent, Entities> effect =
                waitMillis == null ? ring(entities, cell, alarm, now) : set(id, later(cell, alarm, now + waitMillis));
        return effect.thenRun(() -> ringing.remove(alarm));
    }

    private Effect<EntityEvent, Entities> ring(Entities entities, EntityRecord cell, NextTimer alarm, long now) {
        String id = alarm.entityId();
        long[] times = later(cell, alarm, now + PUT_OFF_MILLIS);
        try {
            Told told = new Told(id, failures.activate(entities, id, cell), false);
            HostedTimers<Command, Object> timers = told.life.timers();
            if (timers == null) { // Another version of the application has set them.
                return set(id, HostedTimers.NONE);
            }
            Optional<Due<Command>> due = timers.due(told.state, cell.times(), alarm.index(), now, leadsSinceMillis);
            if (due.isEmpty()) { // Here too.
                return set(id, timers.after(told.state, cell.times(), told.state, now));
            }
            times = later(cell, alarm, due.get().againAtMillis());
            ringing.put(alarm, due.get().againAtMillis() - now);
            told.times = times;
            return handle(told, due.get().command());
        } catch (Throwable e) {
            LOG.warn(
                    "An entity of {} failed when a timer of it rang, which will ring again: {}",
                    key.name(),
                    id,
                    UserFailures.contain(e));
            return set(id, times);
        }
    }

    /** Brings forward the times that were set by a clock that was ahead. */
    private Effect<EntityEvent, Entities> correctTimers(EntityRecord cell, String id, long now) {
        ActiveEntity<Command> entity = awake.activate(cell, id);
        HostedTimers<Command, Object> timers = entity.instance().timers();
        long[] times = timers == null ? cell.times() : timers.after(entity.state(), cell.times(), entity.state(), now);
        return Arrays.equals(times, cell.times()) ? Effect().none() : set(id, times);
    }

    /** The times of an entity, with another one for the ring that is next. */
    private static long[] later(EntityRecord cell, NextTimer alarm, long atMillis) {
        long[] times = cell.times().clone();
        times[alarm.index() + 1] = atMillis;
        return times;
    }

    private Effect<EntityEvent, Entities> set(String id, long[] times) {
        return Effect().persist(TimersSet.of(id, times));
    }

    /** An entity that is told something. */
    private final class Told implements HostedBehavior.Whole<Object, Object, EntityEvent> {
        final String id;
        final EntityInstance<Command> life;
        final Object state;
        long[] timesBefore;

        /** Those that go on if the command changes nothing. */
        long[] times;

        private final boolean isTooEarly;
        private boolean isChanged;

        /** @param isTooEarly whether it is yet to be said in which group the entity is */
        Told(String id, ActiveEntity<Command> entity, boolean isTooEarly) {
            this.id = id;
            this.isTooEarly = isTooEarly;
            this.life = entity.instance();
            this.state = entity.state();
            this.timesBefore = timesOf(entity.record());
            this.times = timesBefore;
            foreseen.clear();
        }

        @Override
        public boolean isOver(Object after) {
            boolean isOver = life.isDeleted(after);
            if (isOver) { // Whoever begins anew has no timers yet.
                timesBefore = HostedTimers.NONE;
                times = HostedTimers.NONE;
            }
            return isOver;
        }

        @Override
        public EntityEvent inWhole(Object event, Object before, Object after) {
            if (isTooEarly) {
                throw new IllegalStateException("The entities of " + key.name() + " are about to be spread over "
                        + setup.groups() + " groups: send the command again, by ClusterSharding.entityRefFor");
            }
            roundTrips.require(List.of(event), after);
            isChanged = true;
            Happened happened = new Happened(id, event);
            foreseen.add(new Foreseen(life, happened, before, after));
            return happened;
        }

        @Override
        public Optional<EntityEvent> inAddition(@Nullable Object after) {
            HostedTimers<Command, Object> timers = life.timers();
            boolean isAsBefore = !isChanged && times == timesBefore;
            if (timers == null || isAsBefore || after == null || life.isDeleted(after)) {
                return Optional.empty();
            }
            long[] next = timers.after(state, times, after, clock.getAsLong());
            return Arrays.equals(next, timesBefore) ? Optional.empty() : Optional.of(TimersSet.of(id, next));
        }

        @Override
        public void stop() {
            if (!hasSaidStop) {
                hasSaidStop = true;
                LOG.info("An entity of {} asks to be stopped: it rests by itself, so nothing is done", key.group());
            }
        }
    }

    @Override
    protected EventHandler<Entities, EntityEvent> eventHandler() {
        return this::after;
    }

    private Entities after(Entities entities, EntityEvent event) {
        if (event instanceof Divided divided) {
            return entities.withRange(new SliceRange(0, divided.groups()));
        }
        String id = event.entityId();
        int slot = key.slotOf(id);
        EntityRecord cell = find(entities, id);
        if (event instanceof Imported imported) { // So those before it were none of its own.
            return entities.withImport(slot, id, imported.offset());
        } else if (event instanceof Deleted) {
            return without(entities, slot, id, cell).withOwnEvent(slot, id);
        }
        Foreseen head = foreseen.peek();
        Entities next =
                isolated(entities, slot, cell, event, head != null && head.event() == event ? foreseen.poll() : null);
        return event instanceof Happened ? next.withOwnEvent(slot, id) : next;
    }

    /** @param proposed null if the event is committed; otherwise a failure rejects the command instead of failing the entity */
    private Entities isolated(
            Entities entities, int slot, @Nullable EntityRecord cell, EntityEvent event, @Nullable Foreseen proposed) {
        if (cell instanceof FailedEntityRecord failed) {
            return failures.append(entities, failed, event, proposed != null);
        } else if (proposed != null) {
            return apply(entities, slot, cell, event, proposed);
        } else if (event instanceof Happened happened && happened.event() instanceof StoredValue) {
            return failures.unreadable(entities, cell, happened);
        }
        try {
            return apply(entities, slot, cell, event, null);
        } catch (Throwable e) {
            return failures.failed(entities, cell, event, UserFailures.contain(e));
        }
    }

    private Entities apply(
            Entities entities, int slot, @Nullable EntityRecord cell, EntityEvent event, @Nullable Foreseen proposed) {
        String id = event.entityId();
        if (event instanceof Happened happened) {
            ActiveEntity<Command> before = awake.activate(cell, id);
            Object after = after(before, happened.event(), proposed);
            return before.instance().isDeleted(after)
                    ? without(entities, slot, id, cell)
                    : entities.with(slot, id, cell, awake.next(id, before, after, timesOf(cell)));
        } else if (event instanceof TimersSet set && cell != null) {
            long[] times = set.times().stream().mapToLong(Long::longValue).toArray();
            return entities.with(slot, id, cell, awake.withTimes(id, cell, times));
        }
        return entities;
    }

    private Entities without(Entities entities, int slot, String id, @Nullable EntityRecord cell) {
        awake.evict(id);
        return entities.without(slot, id, cell);
    }

    private Object after(ActiveEntity<Command> before, Object event, @Nullable Foreseen proposed) {
        Object after = proposed != null && proposed.life() == before.instance() && proposed.before() == before.state()
                ? proposed.after()
                : before.instance().apply(before.state(), event);
        if (after == null) { // It could be written, and not be read again.
            throw new IllegalStateException("The event handler of " + key.name() + " has no state after "
                    + event.getClass().getName()
                    + ": an entity always has one. To end it, let its behavior implement Deletable.");
        }
        return after;
    }

    private static long[] timesOf(@Nullable EntityRecord cell) {
        return cell == null ? HostedTimers.NONE : cell.times();
    }
}
