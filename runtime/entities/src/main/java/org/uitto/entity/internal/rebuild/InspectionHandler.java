package org.uitto.entity.internal.rebuild;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Inspect;
import org.uitto.entity.internal.rebuild.RebuildCommand.Reply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Renders states and events as JSON for operators, whose tools do not have the application's classes. Not thread-safe. */
final class InspectionHandler {
    /** Bounds the pages of readers that have gone. */
    private static final int MAX_PAGES = 32;

    /** A state may be mutable, so it is rendered on the replica's thread, which this protects. */
    static final int MAX_STATE_CHARACTERS = 4_000_000;

    private record PageKey(long readerId, String entityId, HistoryPosition from) {}

    private final ActorSystem<?> system;
    private final EntityHistory history;
    private final Map<PageKey, CompletableFuture<Reply>> pages = new LinkedHashMap<>();

    InspectionHandler(ActorSystem<?> system, EntityHistory history) {
        this.system = system;
        this.history = history;
    }

    Reply handle(Inspect<?> query, @Nullable EntityRecord record, long appliedIndex) {
        if (!OperatorAccess.get(system).accepts(query.token())) {
            return Reply.of(Status.LOGIN_REQUIRED, system.address().toString());
        } else if (query.from().isEmpty()) {
            return state(record);
        }
        PageKey key =
                new PageKey(query.readerId(), query.entityId(), query.from().get());
        CompletableFuture<Reply> page = pages.computeIfAbsent(
                key,
                _ -> history.read(key.entityId(), key.from(), appliedIndex, EventReader.CHECKING)
                        .thenApplyAsync(InspectionHandler::events, history.executor())
                        .exceptionally(Reply::of)
                        .toCompletableFuture());
        if (page.isDone()) {
            pages.remove(key);
            return page.join();
        } else if (pages.size() > MAX_PAGES) {
            pages.remove(pages.keySet().iterator().next());
        }
        return Reply.of(Status.PENDING, "");
    }

    private Reply state(@Nullable EntityRecord record) {
        if (record == null) {
            return Reply.of(Status.ABSENT, "");
        } else if (record instanceof FailedEntityRecord failed) {
            return Reply.of(
                    Status.REFUSED,
                    failed.failure().text()
                            + FailedEntityException.SEPARATOR
                            + lastGoodJson(failed, KryoCodec.get(system)).orElse(""));
        }
        try {
            return Reply.of(Status.FOUND, JsonWriter.toJson(record.state(KryoCodec.get(system)), MAX_STATE_CHARACTERS));
        } catch (IllegalArgumentException e) {
            return Reply.of(Status.REFUSED, e.getMessage() + ". Query the entity with a command, or export its type.");
        } catch (KryoSerializationException e) {
            return Reply.of(e);
        }
    }

    /** Returns a copy of the state, or of a failed entity's last good one; null if there is none that this node can read. */
    static @Nullable Object lastGoodState(EntityRecord record, KryoCodec codec) {
        try {
            if (record instanceof FailedEntityRecord failed) {
                return failed.lastState() instanceof StoredValue stored ? stored.value(codec) : failed.lastState();
            }
            return codec.wake(record.serialized(codec));
        } catch (KryoSerializationException _) {
            return null;
        }
    }

    /** Returns the {@link #lastGoodState} as JSON, unless that is too large. */
    static Optional<String> lastGoodJson(EntityRecord record, KryoCodec codec) {
        try {
            return Optional.ofNullable(lastGoodState(record, codec))
                    .map(state -> JsonWriter.toJson(state, MAX_STATE_CHARACTERS));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Reply events(EntityHistory.Page page) {
        StringJoiner lines = new StringJoiner("\n");
        if (page.followsGap()) {
            lines.add(JsonWriter.toJson(Map.of("kind", "gap")));
        }
        for (HistoryEntry entry : page.entries()) {
            entry.events()
                    .forEach(event -> lines.add(new JsonWriter(Integer.MAX_VALUE)
                            .toLine(fieldsOf(event, entry.timeMillis()))
                            .toString()));
        }
        return new Reply(Status.FOUND, lines.toString(), page.isLast() ? Optional.empty() : Optional.of(page.next()));
    }

    static Map<String, Object> fieldsOf(Object event, long timeMillis) {
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("kind", "deleted"));
        fields.put("time", Instant.ofEpochMilli(timeMillis));
        if (event instanceof Happened happened) {
            String kind = happened.event() instanceof ImportedState ? "snapshot" : "event";
            Object value = happened.event() instanceof ImportedState imported ? imported.state() : happened.event();
            fields.put("kind", kind);
            fields.put("sequence_nr", happened.sequenceNr());
            fields.put("class", value.getClass().getName());
            fields.put("tags", happened.numbered().tags());
            fields.put(kind, value);
        }
        return fields;
    }
}
