package org.uitto.entity.internal.rebuild;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.Effect;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.StateMachineContext;

/** Rebuilds an entity before its first command on a leader, if the {@link RecoveryPolicy} of its type asks for that. Not thread-safe. */
public final class EntityRecovery<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityRecovery.class);

    /** An entity that has been forgotten is recovered again, like a passivated one in Pekko. */
    private static final int MAX_REMEMBERED = 100_000;

    private static final int MAX_WARNINGS = 20;
    private static final int MAX_REPLAYS = 64;

    /** The next step of an entity's recovery. The leader sends it to itself, so it is never serialized. */
    public record Recover<Command>(String entityId) implements EntityCommand<Command> {}

    private enum Phase {
        WRITING,
        RECOVERED,
        REFUSED
    }

    private final RebuildHandler<Command> rebuilds;
    private final EntityTypeKey<Command> key;
    private final StateMachineContext context;

    /** Of this leadership; the least recently used first. */
    private final Map<String, Phase> phases = new LinkedHashMap<>(16, 0.75f, true);

    private final Set<String> replaying = new HashSet<>();

    /** The entities that are held until fewer than {@link #MAX_REPLAYS} are replaying. */
    private final Queue<String> waiting = new ArrayDeque<>();

    private @Nullable RecoveryPolicy policy;
    private @Nullable Mailboxes<EntityCommand<Command>> mailboxes;
    private @Nullable CompletableFuture<?> groupRebuild;
    private int warningCount;

    public EntityRecovery(RebuildHandler<Command> rebuilds) {
        this.rebuilds = rebuilds;
        this.key = rebuilds.key;
        this.context = rebuilds.context;
    }

    /** Takes the policy from the first behavior that is created. */
    public void observe(ReplicatedBehavior<?, ?, ?> behavior) {
        if (policy == null) {
            policy = RecoveryPolicy.of(behavior, context.system().settings().config());
            if (policy != RecoveryPolicy.NEVER) {
                LOG.info(
                        "Entities of {} are recovered from their events {}",
                        key.name(),
                        policy == RecoveryPolicy.ALWAYS ? "on each new leader" : "if their states cannot be read");
            }
        }
    }

    /** Forgets all recoveries. {@code ofTerm} is null if this node no longer leads */
    public void onLeadership(@Nullable Mailboxes<EntityCommand<Command>> ofTerm) {
        mailboxes = ofTerm;
        phases.clear();
        replaying.clear();
        waiting.clear();
        if (groupRebuild != null) {
            groupRebuild.cancel(false);
        }
        groupRebuild = null;
    }

    /** Returns whether the commands of an entity have to wait for a {@link Recover}. */
    public boolean isDue(EntityTable entities, String id) {
        if (policyFor(entities, id) == RecoveryPolicy.NEVER) {
            return false;
        }
        Phase phase = phases.get(id);
        if (phase != null) {
            return phase == Phase.WRITING;
        }
        EntityRecord record = entities.find(key.sliceOf(id), id);
        if (record == null || (policy == RecoveryPolicy.IF_UNREADABLE && isReadable(id, record))) {
            remember(id, Phase.RECOVERED);
            return false;
        }
        return true;
    }

    private RecoveryPolicy policyFor(EntityTable entities, String id) {
        if (policy == null && entities.isLoaded(id) && entities.find(key.sliceOf(id), id) != null) {
            try {
                observe(rebuilds.behaviors.apply(id));
            } catch (Throwable e) {
                ApplicationExceptionPolicy.contain(e); // The command fails for the same reason, and reports it.
            }
        }
        return policy == null ? RecoveryPolicy.NEVER : policy;
    }

    private boolean isReadable(String id, EntityRecord record) {
        if (record instanceof FailedEntityRecord) {
            return false;
        }
        try {
            HandlerRunner.ofEntity(rebuilds.behaviors.apply(id))
                    .fromSnapshot(record.state(KryoCodec.get(context.system())));
            return true;
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            return false;
        }
    }

    /** Returns whether the commands of an entity are safe in a dispute, because they never see its stored state. */
    public boolean ignoresStoredState(EntityTable entities, String id) {
        boolean ignores = policyFor(entities, id) == RecoveryPolicy.ALWAYS && phases.get(id) != Phase.REFUSED;
        repairIfDisputed(entities);
        return ignores;
    }

    /** Rebuilds the whole group, because the replicas would otherwise disagree on the entities that get no command. */
    public void repairIfDisputed(EntityTable entities) {
        if (groupRebuild != null
                && groupRebuild.isDone()
                && !context.isDisputed().getAsBoolean()) {
            groupRebuild = null;
        } else if (policy == RecoveryPolicy.ALWAYS
                && mailboxes != null
                && context.isDisputed().getAsBoolean()
                && (groupRebuild == null || groupRebuild.isCompletedExceptionally())) {
            SliceRange range = entities.rangeOrAll();
            LOG.warn(
                    "Rebuilding the entities of {} from their events, because the replicas' states differ",
                    range.groupOf(key));
            groupRebuild = new RebuildRun(new RebuildClient(rebuilds.history.router, key), key, true, _ -> {})
                    .slices(range)
                    .toCompletableFuture();
        }
    }

    public Effect<EntityEvent, EntityTable> handle(EntityTable entities, Recover<Command> command) {
        String id = command.entityId();
        if (phases.remove(id, Phase.WRITING)) {
            return refuse(
                    id,
                    "the leader has rejected its state, because of its size, a unique constraint or the memory limit");
        }
        if (replaying.size() >= MAX_REPLAYS && !replaying.contains(id)) {
            Objects.requireNonNull(mailboxes).hold(id);
            waiting.add(id);
            return rebuilds.effects.none();
        }
        RebuildHandler.Outcome outcome = advance(entities, id);
        switch (outcome.reply().status()) {
            case PENDING -> {
                return holdWhileReading(command);
            }
            case REFUSED -> {
                return refuse(id, outcome.reply().text());
            }
            case CHANGED, REMOVED -> {
                remember(id, Phase.WRITING);
                return rebuilds.effects.persist(outcome.events()).thenRun(() -> remember(id, Phase.RECOVERED));
            }
            case UNAVAILABLE -> warn(id, outcome.reply().text() + ". Its commands wait");
            default -> remember(id, Phase.RECOVERED);
        }
        return rebuilds.effects.none();
    }

    /** Advances a replay. If it ends, also by an exception, the next waiting entity takes its place. */
    private RebuildHandler.Outcome advance(EntityTable entities, String id) {
        replaying.remove(id);
        try {
            RebuildHandler.Outcome outcome = rebuilds.advance(entities, id);
            if (outcome.reply().status() == RebuildCommand.Status.PENDING) {
                replaying.add(id);
            }
            return outcome;
        } finally {
            if (mailboxes != null && replaying.size() < MAX_REPLAYS && !waiting.isEmpty()) {
                String next = waiting.remove();
                replaying.add(next);
                mailboxes.addFirst(new Recover<>(next));
                mailboxes.release(next);
            }
        }
    }

    private Effect<EntityEvent, EntityTable> holdWhileReading(Recover<Command> command) {
        Mailboxes<EntityCommand<Command>> ofTerm = Objects.requireNonNull(mailboxes);
        ofTerm.hold(command.entityId());
        rebuilds.keep(command.entityId());
        return rebuilds.readWhenCommitted(
                command.entityId(),
                reading -> reading.whenComplete((_, _) -> ofTerm.execute(() -> {
                    ofTerm.addFirst(command);
                    ofTerm.release(command.entityId());
                })));
    }

    private Effect<EntityEvent, EntityTable> refuse(String id, String reason) {
        remember(id, Phase.REFUSED);
        warn(id, reason + ". It keeps its stored state");
        return rebuilds.effects.none();
    }

    private void warn(String id, String reason) {
        if (warningCount < MAX_WARNINGS) {
            warningCount++;
            LOG.warn(
                    "Cannot recover {} \"{}\" from its events: {}. \"uitto rebuild\" lists all such entities.",
                    key.name(),
                    id,
                    reason);
        }
    }

    private void remember(String id, Phase phase) {
        phases.put(id, phase);
        if (phases.size() > MAX_REMEMBERED) {
            phases.remove(phases.keySet().iterator().next());
        }
    }
}
