package org.uitto.entity.internal.rebuild;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.Key;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Chunk;
import org.uitto.entity.internal.rebuild.RebuildCommand.EventRange;
import org.uitto.entity.internal.rebuild.RebuildCommand.Rows;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.history.EventPage;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.replicated.internal.machine.EntityAddressing;

/** Writes the JSON lines of one page of an export. What cannot be exported gets a line with an {@code error}. Used by one thread at a time. */
public final class ExportWriter {
    private final ActorSystem<?> system;
    private final KryoCodec codec;
    private final long pageId;
    private final StringBuilder text = new StringBuilder();
    private final JsonWriter json = new JsonWriter(JsonWriter.MAX_LINE_CHARS);
    private int omissionCount;

    /** The entity type that each line names; empty for none. */
    private String typeName = "";

    ExportWriter(ActorSystem<?> system, long pageId) {
        this.system = system;
        this.codec = KryoCodec.get(system);
        this.pageId = pageId;
    }

    /** Creates a writer for a scan. Each line names the entity type, unless {@code typeName} is empty. */
    public ExportWriter(ActorSystem<?> system, String typeName) {
        this(system, 0);
        this.typeName = typeName;
    }

    public StringBuilder text() {
        return text;
    }

    public int omissionCount() {
        return omissionCount;
    }

    Chunk toPage(long next) {
        return new Chunk(Status.FOUND, text.toString(), pageId, text.length(), omissionCount, next);
    }

    Chunk toPage(Rows rows) {
        Function<byte[], StoredValue> values = StoredValue.reader(codec);
        for (int i = 0; i < rows.entityIds().size(); i++) {
            Map<String, Object> line = lineOf(rows.entityIds().get(i));
            line.put("key", Key.ofBytes(rows.keys().get(i)).parts());
            try {
                Object value = values.apply(rows.values().get(i)).value(codec);
                if (value instanceof Done) {
                    add(line);
                } else {
                    if (isOfSeveralKinds(value.getClass())) {
                        line.put("class", value.getClass().getName());
                    }
                    addValue(line, "value", value);
                }
            } catch (KryoSerializationException e) {
                addError(line, String.valueOf(e.getMessage()));
            }
        }
        return toPage(rows.entityIds().size());
    }

    /** A view does not declare the class of its values, so one that shares a supertype of the application with others must be named. */
    private static boolean isOfSeveralKinds(Class<?> type) {
        return ClassModel.supertypesOf(type)
                .anyMatch(each -> each != KryoSerializable.class && !ClassPathIndex.isLibraryClass(each));
    }

    public void addState(String id, long sequenceNr, long[] times, RestingValue serialized) {
        try {
            Object state = codec.wake(serialized);
            Map<String, Object> line = lineOf(id);
            line.put("sequence_nr", sequenceNr);
            line.put("class", state.getClass().getName());
            if (times.length > 0) {
                line.put(
                        "timers",
                        IntStream.range(0, times.length / 2)
                                .mapToObj(timer -> Instant.ofEpochMilli(times[2 * timer + 1]))
                                .sorted()
                                .toList());
            }
            addValue(line, "state", state);
        } catch (KryoSerializationException e) {
            addError(id, String.valueOf(e.getMessage()));
        }
    }

    public void addError(String id, String error) {
        addError(lineOf(id), error);
    }

    /** Adds the part of {@code page} that is in {@code range}. */
    void addEvents(String group, EventRange range, EventPage page, EntityAddressing addressing) {
        if (page.firstIndex() > range.firstIndex()) {
            addError(
                    new LinkedHashMap<>(Map.of("kind", "gap")),
                    "The events of group " + group + " from log index " + range.firstIndex() + " to "
                            + Math.min(page.firstIndex() - 1, range.lastIndex())
                            + " are not retained (uitto.events.keep)");
        }
        for (EventReader.Persisted command : new EventReader(system, addressing).read(page, range.firstIndex())) {
            if (command.index() <= range.lastIndex()) {
                command.withoutBlanks().forEach(event -> addEvent((EntityEvent) event, command.timeMillis()));
            }
        }
    }

    private void addEvent(EntityEvent event, long timeMillis) {
        Map<String, Object> line = lineOf(event.entityId());
        line.putAll(InspectionHandler.fieldsOf(event, timeMillis));
        switch (event) {
            case Happened happened
            when !RebuiltState.isIn(event) -> {
                String kind = String.valueOf(line.get("kind"));
                Object value = Objects.requireNonNull(line.remove(kind));
                if (happened.event() instanceof StoredValue unreadable) {
                    line.put("class", unreadable.className(codec));
                    addError(line, "The classes of the group's leader cannot deserialize this event");
                } else {
                    addValue(line, kind, value);
                }
            }
            case EntityEvent.Deleted _ -> add(line);
            case EntityEvent.Erased _, EntityEvent.HandoverErased _ -> {
                line.put("kind", "erased");
                add(line);
            }
            case Happened _,
                    EntityEvent.TimersSet _,
                    EntityEvent.Divided _,
                    EntityEvent.Imported _,
                    EntityEvent.Stashed _,
                    EntityEvent.Unstashed _,
                    EntityEvent.Remembered _,
                    EntityEvent.SplitUpdated _,
                    EntityEvent.SlicesMoved _,
                    EntityEvent.SlicesReleased _,
                    EntityEvent.ChunkCopied _ -> {}
        }
    }

    /** The fields may not show all of a value that neither Kryo nor Jackson serializes, so its bytes are added. */
    private void addValue(Map<String, Object> line, String field, Object value) {
        try {
            Map<String, Object> complete = new LinkedHashMap<>(line);
            complete.put(field, value);
            Serializer serializer = codec.bindings().delegateFor(value);
            if (serializer != null
                    && !serializer.getClass().getName().startsWith("org.apache.pekko.serialization.jackson")) {
                complete.put("manifest", Serializers.manifestFor(serializer, value));
                complete.put("base64", codec.bindings().toBinary(serializer, value));
            }
            add(complete);
        } catch (Throwable e) {
            addError(line, ApplicationExceptionPolicy.describe(ApplicationExceptionPolicy.contain(e)));
        }
    }

    private Map<String, Object> lineOf(String id) {
        Map<String, Object> line = new LinkedHashMap<>();
        if (!typeName.isEmpty()) {
            line.put("type", typeName);
        }
        line.put("id", id);
        return line;
    }

    private void addError(Map<String, Object> line, String error) {
        line.put("error", error);
        add(line);
        omissionCount++;
    }

    private void add(Map<String, Object> line) {
        text.append(json.toLine(line)).append('\n');
    }
}
