package org.uitto.entity.internal.rebuild;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.json.JsonDiff;
import org.uitto.entity.internal.json.JsonParser;
import org.uitto.entity.internal.json.JsonReader;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Repair;
import org.uitto.entity.internal.rebuild.RebuildCommand.RepairReply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.ImportOffset;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.Effect;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Previews and commits a {@link Repair}. The leader keeps nothing between the two, so a failover may separate them.
 *
 * <p>The code of a preview covers the serialized state. If a new leader serializes an equal state differently, the
 * operator needs another preview.
 */
public final class RepairHandler<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(RepairHandler.class);

    private record Plan(List<String> difference, List<EntityEvent> events) {}

    private final RebuildHandler<Command> rebuilds;
    private final StateMachineContext context;
    private final KryoCodec codec;

    public RepairHandler(RebuildHandler<Command> rebuilds) {
        this.rebuilds = rebuilds;
        this.context = rebuilds.context;
        this.codec = KryoCodec.get(context.system());
    }

    public Effect<EntityEvent, EntityTable> handle(EntityTable entities, Repair<Command> repair) {
        if (!OperatorAccess.get(context.system()).accepts(repair.token())) {
            return reply(
                    repair, Status.LOGIN_REQUIRED, context.system().address().toString());
        }
        EntityRecord record = rebuilds.recordOf(entities, repair.entityId());
        if (record == null) {
            return reply(repair, Status.REFUSED, "it does not exist");
        }
        try {
            ImportOffset offset = entities.importOf(rebuilds.key.sliceOf(repair.entityId()), repair.entityId());
            return previewOrCommit(repair, record, offset != null && !offset.isClosed());
        } catch (IllegalArgumentException | KryoSerializationException e) {
            return reply(repair, Status.REFUSED, String.valueOf(e.getMessage()));
        } catch (Throwable e) {
            return reply(
                    repair, Status.REFUSED, ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(e)));
        }
    }

    private Effect<EntityEvent, EntityTable> reply(Repair<Command> repair, Status status, String text) {
        return rebuilds.effects.reply(repair.replyTo(), new RepairReply(status, text, List.of(), ""));
    }

    private Effect<EntityEvent, EntityTable> previewOrCommit(
            Repair<Command> repair, EntityRecord record, boolean isImportOpen) throws KryoSerializationException {
        String id = repair.entityId();
        String code = codeOf(repair, record);
        require(
                repair.code().orElse(code).equals(code),
                "the entity or the requested change is not the same as in the preview, or that was made in another cluster. Look at the difference again");
        Plan plan = repair.json().isPresent()
                ? replacement(id, record, repair.json().get(), isImportOpen)
                : new Plan(
                        List.of("- state: "
                                + InspectionHandler.lastGoodJson(record, codec).orElse("(cannot be shown)")),
                        List.of(new EntityEvent.Deleted(id)));
        if (repair.code().isEmpty()) {
            String error = record instanceof FailedEntityRecord failed
                    ? failed.failure().text()
                    : "";
            return rebuilds.effects.reply(
                    repair.replyTo(), new RepairReply(Status.FOUND, error, plan.difference(), code));
        }
        return rebuilds.effects
                .persist(plan.events())
                .thenRun(() -> LOG.warn(
                        "An operator has {} {} {} at sequence number {}",
                        repair.json().isPresent() ? "replaced the state of" : "deleted",
                        rebuilds.key.name(),
                        JsonWriter.toJson(id),
                        lastSequenceNr(record)))
                .thenReply(repair.replyTo(), _ -> new RepairReply(Status.CHANGED, "", List.of(), code));
    }

    /**
     * Includes the state, because a rebuild, another repair or a new life can change it under the same sequence number. The history and the
     * cluster's name keep a code from working in a restored copy.
     */
    private String codeOf(Repair<Command> repair, EntityRecord record) throws KryoSerializationException {
        Object state = record instanceof FailedEntityRecord failed
                ? failed.lastState()
                : StoredValue.of(record.serialized(codec));
        String digested = JsonWriter.toJson(List.of(
                context.system().settings().config().getString("uitto.cluster"),
                rebuilds.historyId,
                rebuilds.key.name(),
                repair.entityId(),
                repair.json(),
                lastSequenceNr(record),
                state instanceof StoredValue stored ? UUID.nameUUIDFromBytes(stored.toBytes()) : ""));
        return HexFormat.of()
                .toHexDigits(UUID.nameUUIDFromBytes(digested.getBytes(UTF_8)).getLeastSignificantBits());
    }

    private static long lastSequenceNr(EntityRecord record) {
        return record instanceof FailedEntityRecord failed ? failed.lastSequenceNr() : record.sequenceNr();
    }

    @SuppressWarnings("unchecked") // The class of the state is checked.
    private Plan replacement(String id, EntityRecord record, String json, boolean isImportOpen)
            throws KryoSerializationException {
        var behavior = (ReplicatedBehavior<Command, Object, Object>) rebuilds.behaviors.apply(id);
        require(
                RecoveryPolicy.of(behavior, context.system().settings().config()) != RecoveryPolicy.ALWAYS,
                "its recovery() ignores snapshots, so the next leader would undo the repair. Correct it with an event");
        require(
                context.isStateTrusted().getAsBoolean(),
                "the leader's states may be incomplete or have diverged. See \"uitto status\"");
        HandlerRunner<Command, Object, Object> runner = HandlerRunner.ofEntity(behavior);
        Object old = InspectionHandler.lastGoodState(record, codec);
        Object before = treeOf(old);
        RestingValue serialized = codec.rest(read(JsonParser.parse(json), old, runner));

        // The difference shows what a replica reads, after any constructor and serializer.
        Object stored = codec.wake(serialized);
        List<String> difference = new ArrayList<>();
        if (old != null
                && old.getClass() != stored.getClass()
                && ClassModel.of(stored.getClass()).isObject()) {
            difference.add("- class: " + old.getClass().getName());
            difference.add("+ class: " + stored.getClass().getName());
        }
        difference.addAll(JsonDiff.between(before, treeOf(stored)));

        Object state = runner.fromSnapshot(stored);
        require(
                runner.stateClass().isInstance(state),
                "the state must be a " + runner.stateClass().getName());
        require(!runner.isDeleted(state), "this state counts as deleted. Use --delete");
        ReplacedTimers<Command> timers = ReplacedTimers.of(record, runner, codec);
        long[] times = timers.afterRepair(runner.timers(state), context.clock().getAsLong());
        require(
                !isImportOpen || times.length == 0 || timers.running().length > 0,
                "it has only imported events, and this state would start its first timer, whose event would end the import."
                        + " Call EntityImport.finish() first; if you have, correct the entity with a command");
        EntityEvent replaced = RebuiltState.event(id, lastSequenceNr(record), serialized);
        return new Plan(
                difference,
                times.length == 0 ? List.of(replaced) : List.of(replaced, EntityRecord.timersSet(id, times)));
    }

    private static @Nullable Object treeOf(@Nullable Object state) {
        return JsonParser.parse(JsonWriter.toJson(state, InspectionHandler.MAX_STATE_CHARACTERS));
    }

    /** The JSON of a state does not name its class. That is the class of the old state, or of the empty one, unless the operator adds an {@code @class}. */
    private Object read(@Nullable Object json, @Nullable Object old, HandlerRunner<Command, Object, Object> runner) {
        Object like = old != null && !(old instanceof Done)
                ? old
                : runner.emptyState() == null ? null : runner.toSnapshot(runner.emptyState());
        Class<?> own = like == null ? runner.stateClass() : JsonReader.classOf(like);
        boolean mayChangeClass = json instanceof Map<?, ?> fields
                && fields.containsKey(JsonReader.CLASS)
                && runner.stateClass() != Object.class
                && runner.stateClass().isAssignableFrom(own);
        Set<Class<?>> declared = ClassModel.reachable(
                List.of(own, runner.stateClass()), type -> ClassModel.of(type).declaredClasses());
        JsonReader reader = new JsonReader(name -> declared.stream()
                .filter(type -> type.getName().equals(name))
                .findFirst()
                .or(() -> registered(name)));
        Object state = reader.read(json, DeclaredType.of(mayChangeClass ? runner.stateClass() : own), like, "state");
        if (state == null) {
            throw new IllegalArgumentException("the state cannot be null. Use --delete");
        }
        return state;
    }

    /** Returns a class that Kryo would also instantiate for a message. It does not initialize any other. */
    private Optional<Class<?>> registered(String name) {
        try {
            Class<?> type =
                    Class.forName(name, false, context.system().dynamicAccess().classLoader());
            return codec.isRegistered(type) ? Optional.of(type) : Optional.empty();
        } catch (ClassNotFoundException | LinkageError _) {
            return Optional.empty();
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
