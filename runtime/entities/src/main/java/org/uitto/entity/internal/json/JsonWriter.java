package org.uitto.entity.internal.json;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.ScalaClasses;

/** Writes any state or event as one line of JSON, from its fields. It needs no annotations and no JSON library. {@link JsonReader} needs the value to read it back. An object has an {@code @class} where its declaration does not show that. */
public final class JsonWriter {
    /** Protects the node's heap, because JSON can be far larger than the serialized value. */
    public static final int MAX_LINE_CHARS =
            (int) Math.min(1 << 28, Runtime.getRuntime().maxMemory() / 16);

    private static final int MAX_DEPTH = 200;

    private record Part(@Nullable Object value, DeclaredType declared) {}

    /** @param label its name as JSON, with the colon */
    private record LabeledField(String label, FieldModel model) {}

    private final StringBuilder json = new StringBuilder();
    private final List<Object> enclosing = new ArrayList<>();

    /** The classes that have turned out to be written as objects. */
    private final Map<Class<?>, List<LabeledField>> objects = new HashMap<>();

    private final int maxLength;

    /** Whether decimals are strings, and unordered containers are sorted. {@link JsonReader} needs their own order. */
    private boolean isExact;

    /** Creates a writer for many {@linkplain #toLine lines} of at most about {@code maxLength} characters. Not thread-safe. */
    public JsonWriter(int maxLength) {
        this.maxLength = maxLength;
    }

    public static String toJson(@Nullable Object value) {
        return toJson(value, Integer.MAX_VALUE);
    }

    /** Gives up with an {@link IllegalArgumentException} at about {@code maxLength} characters, or if the value is nested too deeply. */
    public static String toJson(@Nullable Object value, int maxLength) {
        JsonWriter writer = new JsonWriter(maxLength);
        writer.writeRoot(value);
        return writer.json.toString();
    }

    /** Writes a part of a value, as it appears within the whole. */
    public static String toJson(@Nullable Object value, DeclaredType declared) {
        JsonWriter writer = new JsonWriter(Integer.MAX_VALUE);
        writer.write(value, declared);
        return writer.json.toString();
    }

    /** Writes a part of a value with decimals as strings, which no parser rounds, and with its hash tables sorted. Gives up like {@link #toJson(Object, int)}. */
    public static String toExactJson(@Nullable Object value, DeclaredType declared, int maxLength) {
        JsonWriter writer = new JsonWriter(maxLength);
        writer.isExact = true;
        writer.write(value, declared);
        return writer.json.toString();
    }

    /** Writes an object with these fields, one of which names the class of another. The next call reuses the result. */
    public StringBuilder toLine(Map<String, Object> fields) {
        json.setLength(0);
        enclosing.clear();
        writeObject(fields, true, this::writeRoot);
        return json;
    }

    private void writeRoot(@Nullable Object value) {
        write(
                value,
                value == null || value instanceof String || value instanceof Long
                        ? DeclaredType.UNKNOWN
                        : DeclaredType.of(
                                value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass()));
    }

    private void requireRoom(int length) {
        if (length > maxLength - json.length()) {
            throw new IllegalArgumentException("its JSON exceeds " + maxLength + " characters");
        }
    }

    private void write(@Nullable Object value, DeclaredType declared) {
        requireRoom(1);
        switch (value) {
            case null -> json.append("null");
            case String text -> writeString(text);
            case Integer _, Long _ -> json.append(((Number) value).longValue());
            case BigDecimal _, scala.math.BigDecimal _ when isExact -> writeString(value.toString());
            case Boolean _ -> json.append(value);
            case Object _ when isJsonNumber(value) -> json.append(value);
            case Done _ -> write(null, declared); // The stored form of a null state.
            case Optional<?> optional -> write(optional.orElse(null), declared.argument(0, 1));
            case scala.Option<?> option -> write(option.isEmpty() ? null : option.get(), declared.argument(0, 1));
            case ByteString bytes -> write(bytes.toArrayUnsafe(), declared);
            case ByteBuffer buffer -> write(ByteString.fromByteBuffer(buffer.duplicate()), declared);
            case byte[] bytes -> writeString(Base64.getEncoder().encodeToString(bytes));
            default -> writeNested(value, declared);
        }
    }

    private void writeNested(Object value, DeclaredType declared) {
        if (enclosing.size() < MAX_DEPTH && !isEnclosing(value)) {
            enclosing.add(value);
            writeComposite(value, declared);
            enclosing.removeLast();
        } else if (!isEnclosing(value) && maxLength < Integer.MAX_VALUE) {
            throw new IllegalArgumentException("its objects are nested more than " + MAX_DEPTH + " levels deep");
        } else {
            writeString("(cyclic or too deeply nested)");
        }
    }

    @SuppressWarnings("ReferenceEquality") // A cycle is one of references.
    private boolean isEnclosing(Object value) {
        for (int i = 0; i < enclosing.size(); i++) {
            if (enclosing.get(i) == value) {
                return true;
            }
        }
        return false;
    }

    private static boolean isJsonNumber(Object value) {
        return value instanceof Number number
                && Double.isFinite(number.doubleValue())
                && (ClassModel.isJdk(value.getClass()) || ScalaClasses.isOfLibrary(value.getClass()));
    }

    private void writeComposite(Object value, DeclaredType declared) {
        List<LabeledField> fields = objects.get(value.getClass());
        if (fields != null) {
            writeFields(value, declared, fields);
            return;
        }
        Class<?> type = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        CollectionContents contents = CollectionContents.of(value);
        String text = contents == null ? textOf(value) : null;
        if (text != null && isOneOfSeveralEnums(value, declared)) {
            writeObject(new TreeMap<>(Map.of("@class", type.getName(), "value", text)), true, this::writeString);
        } else if (text != null) {
            writeString(text);
        } else if (contents != null && contents.isMap()) {
            writeMap(contents, declared);
        } else if (contents != null) {
            writeArray(contents.items(), contents.isOrdered(), item -> write(item, declared.argument(0, 1)));
        } else if (type.isArray()) {
            writeArray(
                    IntStream.range(0, Array.getLength(value))::iterator,
                    true,
                    (Integer i) -> write(Array.get(value, i), DeclaredType.UNKNOWN));
        } else {
            writeFields(value, declared, objects.computeIfAbsent(type, JsonWriter::fieldsOf));
        }
    }

    private static boolean isOneOfSeveralEnums(Object value, DeclaredType declared) {
        return value instanceof Enum && declared.raw().isInterface();
    }

    private static List<LabeledField> fieldsOf(Class<?> type) {
        Set<String> names =
                new HashSet<>(Throwable.class.isAssignableFrom(type) ? Set.of("message", "cause") : Set.of());
        List<LabeledField> fields = new ArrayList<>();
        for (FieldModel field : ClassModel.of(type).serializedFields()) { // One of a superclass may have the same name.
            StringBuilder label = new StringBuilder();
            appendString(label, names.add(field.name()) ? field.name() : field.qualifiedName());
            fields.add(new LabeledField(label + ":", field));
        }
        return fields;
    }

    private void writeFields(Object value, DeclaredType declared, List<LabeledField> fields) {
        int start = json.length();
        if (fields.isEmpty() || value.getClass() != declared.raw()) {
            writeField(start, "\"@class\":", value.getClass().getName(), DeclaredType.UNKNOWN);
        }
        if (value instanceof Throwable exception) {
            writeField(start, "\"message\":", exception.getMessage(), DeclaredType.UNKNOWN);
            writeField(start, "\"cause\":", exception.getCause(), DeclaredType.UNKNOWN);
        }
        for (LabeledField field : fields) {
            writeField(start, field.label, field.model.read(value), field.model.declaredType());
        }
        json.append('}');
    }

    /** @param start the position of the object, which its first field opens */
    private void writeField(int start, String label, @Nullable Object value, DeclaredType declared) {
        json.append(json.length() == start ? '{' : ',').append(label);
        write(value, declared);
    }

    /** Returns null unless the value is written as a string. An application's {@code toString} may omit anything, so it is not called. */
    @SuppressWarnings("JavaUtilDate")
    private static @Nullable String textOf(Object value) {
        Class<?> type = value.getClass();
        return switch (value) {
            case Enum<?> constant -> constant.name();
            case scala.Product constant when ScalaClasses.isSingleton(type) -> constant.productPrefix();
            // Its own text lacks the milliseconds, and depends on the node's time zone.
            case Date date when type == Date.class -> date.toInstant().toString();
            case Calendar calendar ->
                calendar.toInstant() + "[" + calendar.getTimeZone().getID() + "]";
            case TimeZone zone -> zone.getID();
            case Pattern pattern when pattern.flags() != 0 -> pattern + " (flags " + pattern.flags() + ")";
            default -> hasOwnText(value) ? value.toString() : null;
        };
    }

    private static boolean hasOwnText(Object value) {
        Class<?> type = value.getClass();
        return value instanceof scala.Enumeration.Value
                || value instanceof RecipientRef
                || value instanceof org.apache.pekko.actor.ActorRef
                || value instanceof ClassicActorSystemProvider
                || ProtobufMessages.includes(type)
                || (ClassModel.isJdk(type)
                        && !(value instanceof Throwable)
                        && ClassModel.of(type).overrides("toString"));
    }

    /** Writes an object if the keys have distinct texts, and otherwise an array of objects with a {@code key} and a {@code value}. */
    private void writeMap(CollectionContents map, DeclaredType declared) {
        Map<String, Part> byText = new LinkedHashMap<>();
        for (Object item : map.items()) {
            Object key = map.keyOf(item);
            String text = key == null || isJsonNumber(key)
                    ? String.valueOf(key)
                    : CollectionContents.of(key) != null || isOneOfSeveralEnums(key, declared.argument(0, 2))
                            ? null
                            : textOf(key);
            if (text == null
                    || byText.put(text, new Part(((Map.Entry<?, ?>) item).getValue(), declared.argument(1, 2)))
                            != null) {
                writeArray(map.items(), map.isOrdered(), entry -> writeEntry((Map.Entry<?, ?>) entry, declared));
                return;
            }
        }
        writeObject(byText, map.isOrdered(), part -> write(part.value, part.declared));
    }

    private void writeEntry(Map.Entry<?, ?> entry, DeclaredType map) {
        json.append("{\"key\":");
        write(entry.getKey(), map.argument(0, 2));
        json.append(",\"value\":");
        write(entry.getValue(), map.argument(1, 2));
        json.append('}');
    }

    private <T> void writeObject(Map<String, T> fields, boolean isOrdered, Consumer<T> writer) {
        JsonItems.append(json.append('{'), fields.entrySet(), isExact && !isOrdered, field -> {
            writeString(field.getKey());
            json.append(':');
            writer.accept(field.getValue());
        });
        json.append('}');
    }

    private <T> void writeArray(Iterable<T> items, boolean isOrdered, Consumer<T> writer) {
        JsonItems.append(json.append('['), items, isExact && !isOrdered, writer);
        json.append(']');
    }

    private void writeString(String text) {
        requireRoom(text.length());
        appendString(json, text);
    }

    /** Appends a JSON string. Control characters and unpaired surrogates are escaped. */
    public static void appendString(StringBuilder json, String text) {
        json.append('"');
        int plainCount = 0;
        while (plainCount < text.length() && isPlain(text.charAt(plainCount))) {
            plainCount++;
        }
        if (plainCount == text.length()) {
            json.append(text);
        } else {
            text.codePoints().forEach(each -> {
                if (Character.isISOControl(each) || Character.getType(each) == Character.SURROGATE) {
                    json.append("\\u").append(HexFormat.of().toHexDigits((char) each));
                } else {
                    json.append(each == '"' || each == '\\' ? "\\" : "").appendCodePoint(each);
                }
            });
        }
        json.append('"');
    }

    private static boolean isPlain(char each) {
        return each != '"' && each != '\\' && !Character.isISOControl(each) && !Character.isSurrogate(each);
    }
}
