package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.serialization.ThrowableNotSerializableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ExceptionBuilder;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ValueBuilder;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;
import org.uitto.kryo.internal.schema.FieldMatching;
import org.uitto.kryo.internal.schema.FieldSchema;

/**
 * Serializes an exception that has no serializer: its class name, its message, its causes, and the fields of the application's classes.
 * Reading runs no constructor of the exception's class, and leaves the stack trace empty. Thread-safe.
 *
 * <p>Layout: the class name, the message, the optional cause, the count of fields, and for each its name and, after their length, the bytes of
 * its value. A value is a kind (1 byte) followed by nothing for null, a {@link StoredValue}, the name of an enum constant, or the fields of a record.
 * Former names are stored where Uitto 0.5 ignores them: those of a field as a further, empty one named {@code name<former}, and those of
 * constants as a schema after the name.
 */
final class ExceptionCodec {
    private static final Logger LOG = LoggerFactory.getLogger(ExceptionCodec.class);
    private static final int MAX_DEPTH = 8;
    private static final String FORMERLY = "<";

    private static final byte NULL = 0;
    private static final byte VALUE = 1;
    private static final byte CONSTANT = 2;
    private static final byte RECORD = 3;

    private final KryoCodec kryo;
    private final ClassLoader classLoader;

    ExceptionCodec(ActorSystem<?> system) {
        this.kryo = KryoCodec.get(system);
        this.classLoader = system.dynamicAccess().classLoader();
    }

    /** Returns Pekko's substitute for an exception that cannot be serialized. */
    static Throwable substituteFor(Throwable exception) {
        return exception instanceof ThrowableNotSerializableException
                ? exception
                : new ThrowableNotSerializableException(
                        Objects.requireNonNullElse(exception.getMessage(), "null"),
                        exception.getClass().getName(),
                        null);
    }

    static boolean isCopyOf(Throwable original, @Nullable Object copy) {
        return copy instanceof Throwable other
                && other.getClass() == original.getClass()
                && Objects.equals(other.getMessage(), original.getMessage());
    }

    /** @throws IllegalArgumentException with the reason, if the exception would not be read back as it is */
    byte[] write(Throwable exception) {
        return write(exception, 0);
    }

    private byte[] write(Throwable exception, int depth) {
        try {
            Output output = new Output(256, -1);
            output.writeString(exception.getClass().getName());
            output.writeString(ExceptionBuilder.ownMessageOf(exception));
            Throwable cause = depth < MAX_DEPTH ? exception.getCause() : null;
            output.writeBoolean(cause != null);
            if (cause != null) {
                output.writeBytes(writeCause(cause, depth + 1));
            }
            writeFields(output, fieldsOf(exception.getClass()), exception, 0);
            Throwable copy = read(new Input(output.toBytes()), 0);
            if (!isCopyOf(exception, copy)) {
                throw new IllegalArgumentException("its message depends on a field that is not serialized");
            }
            var _ = copy.getCause(); // Throws if the class casts a cause that was replaced.
            return output.toBytes();
        } catch (Throwable e) {
            throw new IllegalArgumentException(
                    ApplicationExceptionPolicy.contain(e).getMessage(), e);
        }
    }

    private byte[] writeCause(Throwable cause, int depth) {
        try {
            return write(cause, depth);
        } catch (IllegalArgumentException _) {
            return write(substituteFor(cause), depth);
        }
    }

    private void writeFields(Output output, List<FieldModel> fields, Object owner, int depth)
            throws KryoSerializationException {
        List<String> renames = fields.stream()
                .flatMap(field ->
                        formerNamesOf(field).stream().distinct().map(former -> field.name() + FORMERLY + former))
                .toList();
        output.writeVarInt(renames.size() + fields.size(), true);
        for (String rename : renames) {
            output.writeString(rename);
            output.writeVarInt(0, true);
        }
        for (FieldModel field : fields) {
            Output value = new Output(64, -1);
            writeValue(value, field.type(), field.read(owner), depth);
            output.writeString(field.name());
            output.writeVarInt(value.position(), true);
            output.writeBytes(value.toBytes());
        }
    }

    private void writeValue(Output output, Class<?> declared, @Nullable Object value, int depth)
            throws KryoSerializationException {
        if (value == null) {
            output.writeByte(NULL);
        } else if (declared.isEnum() && !isKnownEverywhere(declared)) {
            output.writeByte(CONSTANT);
            output.writeString(((Enum<?>) value).name());
            ConstantNames renamed = constantsOf(declared).renamed();
            if (!renamed.formerNames().isEmpty()) {
                renamed.addTo(new ClassSchema(0, ClassSchema.Form.CONSTANT, List.of(), List.of()))
                        .write(output);
            }
        } else if (declared.isRecord() && !isKnownEverywhere(declared) && depth < MAX_DEPTH) {
            output.writeByte(RECORD);
            writeFields(output, ClassModel.of(declared).fields(), value, depth + 1);
        } else {
            output.writeByte(VALUE);
            output.writeBytes(StoredValue.of(kryo.rest(value)).toBytes());
        }
    }

    /** A class that only the field of another declares may be unknown to the reader. */
    private boolean isKnownEverywhere(Class<?> type) {
        return KryoSerializable.class.isAssignableFrom(type) ? kryo.isRegistered(type) : kryo.explicitIdOf(type) >= 0;
    }

    private static List<FieldModel> fieldsOf(Class<?> type) {
        Class<?> base = ExceptionBuilder.inaccessibleBaseOf(type);
        if (base != null) {
            throw new IllegalArgumentException("the fields of " + base.getName() + " are not accessible");
        }
        return ClassModel.of(type).serializedFields();
    }

    /** Returns the exception; empty if this process lacks its class, or cannot read its fields. */
    Optional<Throwable> read(Input input) {
        try {
            return Optional.of(read(input, 0));
        } catch (Throwable e) {
            LOG.debug("Cannot deserialize the exception of a reply", ApplicationExceptionPolicy.contain(e));
            return Optional.empty();
        }
    }

    private Throwable read(Input input, int depth) throws Exception {
        String name = input.readString();
        String message = input.readString();
        Throwable cause = input.readBoolean() && depth < MAX_DEPTH ? read(input, depth + 1) : null;
        Map<String, Input> values = readFields(input);
        Class<? extends Throwable> type;
        try {
            type = Class.forName(name, false, classLoader).asSubclass(Throwable.class);
        } catch (ClassNotFoundException _) {
            return new ThrowableNotSerializableException(Objects.requireNonNullElse(message, "null"), name, cause);
        }
        List<FieldModel> fields = fieldsOf(type);
        Throwable exception = ExceptionBuilder.create(type, message, cause, true);
        exception.setStackTrace(new StackTraceElement[0]); // The caller of a procedure sets its frames.
        Map<FieldModel, Input> matched = match(fields, values);
        for (FieldModel field : fields) {
            Input value = matched.get(field);
            if (value != null) {
                field.field().set(exception, readValue(value, field.type(), 0));
            }
        }
        return exception;
    }

    /** Assigns the stored values to fields, by the present and former names of either version. */
    private Map<FieldModel, Input> match(List<FieldModel> fields, Map<String, Input> values) {
        List<String> stored = values.keySet().stream()
                .filter(name -> !name.contains(FORMERLY))
                .toList();
        FieldMatching matching = new FieldMatching(
                schemaOf(fields.stream().map(field -> named(field.name(), formerNamesOf(field)))),
                schemaOf(stored.stream()
                        .map(name -> named(
                                name,
                                values.keySet().stream()
                                        .filter(key -> key.startsWith(name + FORMERLY))
                                        .map(key -> key.substring(name.length() + 1))
                                        .toList()))));
        if (!matching.ambiguousNames().isEmpty()) {
            throw new IllegalArgumentException(
                    "the names " + matching.ambiguousNames() + " have belonged to several fields");
        }
        Map<FieldModel, Input> matched = new HashMap<>();
        for (int i = 0; i < stored.size(); i++) {
            if (matching.target(i) != FieldMatching.NONE) {
                matched.put(fields.get(matching.target(i)), values.get(stored.get(i)));
            }
        }
        return matched;
    }

    private FieldSchema named(String name, List<String> formerNames) {
        return FieldSchema.of(name, formerNames, Object.class, Object.class, kryo.registrations());
    }

    private static ClassSchema schemaOf(Stream<FieldSchema> fields) {
        return new ClassSchema(0, ClassSchema.Form.FIELDS, fields.toList(), List.of());
    }

    private static ConstantNames constantsOf(Class<?> type) {
        return new ConstantNames(ClassModel.of(type).constants().stream()
                .collect(Collectors.toMap(FieldModel::name, ExceptionCodec::formerNamesOf)));
    }

    private static List<String> formerNamesOf(FieldModel field) {
        Formerly formerly = field.field().getAnnotation(Formerly.class);
        return formerly == null ? List.of() : List.of(formerly.value());
    }

    private static Map<String, Input> readFields(Input input) {
        Map<String, Input> values = new LinkedHashMap<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            String name = input.readString();
            int length = input.readVarInt(true);
            int start = input.position();
            input.skip(length);
            if (values.put(name, new Input(input.getBuffer(), start, length)) != null) {
                throw new IllegalArgumentException("it has two fields with the name " + name);
            }
        }
        return values;
    }

    private @Nullable Object readValue(Input input, Class<?> declared, int depth) throws Exception {
        byte kind = input.readByte();
        if (kind == CONSTANT) {
            String name = input.readString();
            ConstantNames writer = input.position() < input.limit()
                    ? ConstantNames.in(ClassSchema.read(input))
                    : new ConstantNames(Map.of());
            String own = constantsOf(declared).resolve(name, writer).orElse("");
            for (Object constant : declared.getEnumConstants()) {
                if (((Enum<?>) constant).name().equals(own)) {
                    return constant;
                }
            }
            throw new IllegalArgumentException(declared.getName() + " has no constant " + name);
        } else if (kind == RECORD && depth < MAX_DEPTH) {
            List<FieldModel> fields = ClassModel.of(declared).fields();
            Map<FieldModel, Input> values = match(fields, readFields(input));
            List<@Nullable Object> arguments = new ArrayList<>();
            for (FieldModel field : fields) {
                arguments.add(readValue(Objects.requireNonNull(values.get(field)), field.type(), depth + 1));
            }
            return ValueBuilder.canonicalConstructorOf(declared).newInstance(arguments.toArray());
        }
        return kind == NULL
                ? null
                : StoredValue.ofBytes(input.readBytes(input.limit() - input.position()), kryo)
                        .value(kryo);
    }
}
