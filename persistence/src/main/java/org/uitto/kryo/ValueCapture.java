package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.builtin.LeafValueSerializer;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Keeps the bytes of a value while it is deserialized, if {@link KryoCodec#rest} is certain to return the same for the
 * result. The value is still read with all checks. One per Kryo instance.
 *
 * <p>That is certain if each object has the id and the schema of this release, and is a built-in scalar, an
 * {@code Optional}, an immutable list, an enum constant, or a record that stores its arguments. All these are
 * immutable, so no constructor can change an argument either. The bytes of any other class depend on code that the
 * writer's release may not have had: a serializer, a comparator or a migration.
 *
 * <p>The value itself must also have no {@linkplain SerializerBindings delegate}. Kryo writes it within its event all the
 * same, but on its own it is a payload.
 */
@InternalApi
@SuppressWarnings("ReferenceEquality") // Schemas are interned, and a miss only repeats a comparison.
public final class ValueCapture {
    /** The rule for one class id. */
    private static final class Rule {
        final boolean isStable;
        final boolean mayBeDelegated;
        final @Nullable ClassSchema schema;
        final SchemaCollector.Handle handle;

        /** The last schemas of a writer that included {@link #schema}. */
        @Nullable
        ClassShapes matched;

        Rule(boolean isStable, boolean mayBeDelegated, @Nullable ClassSchema schema) {
            this.mayBeDelegated = mayBeDelegated;
            this.isStable = isStable;
            this.schema = schema;
            this.handle = new SchemaCollector.Handle(schema);
        }
    }

    private final UittoKryo kryo;
    private final IdentityHashMap<Registration, Rule> rules = new IdentityHashMap<>(4);

    /** Null unless it captures. */
    private @Nullable ClassShapes writtenAs;

    private Class<?> outermost = Void.class;
    private int depth;
    private int classCount;
    private int start;

    ValueCapture(UittoKryo kryo) {
        this.kryo = kryo;
    }

    /**
     * Starts to capture the value in the next object, if that is an {@code outermost}, and if the reader
     * {@linkplain VersionListener#keepsBytes wants it}. For custom serializers.
     *
     * @param depth the number of objects around the value, each of which holds nothing else
     */
    public static void begin(Kryo kryo, Class<?> outermost, int depth) {
        ReadContext context = ((UittoKryo) kryo).readContext();
        VersionListener listener = context.versionListener();
        ValueCapture capture = ((UittoKryo) kryo).capture();
        capture.writtenAs = listener != null && listener.keepsBytes() ? context.schemas() : null;
        capture.outermost = outermost;
        capture.depth = depth;
        capture.classCount = 0;
    }

    /** Returns the serialized value of the object that was read since {@link #begin}; null if it must be serialized again. */
    public static @Nullable RestingValue end(Kryo kryo, Input input) {
        UittoKryo own = (UittoKryo) kryo;
        ValueCapture capture = own.capture();
        boolean hasValue = capture.isActive() && capture.classCount > capture.depth;
        capture.cancel();
        return hasValue
                ? RestingValue.copyOf(
                        input.getBuffer(),
                        capture.start,
                        input.position(),
                        own.collector().exactSchemas())
                : null;
    }

    boolean isActive() {
        return writtenAs != null;
    }

    void cancel() {
        writtenAs = null;
    }

    /** Takes the class of the next object, whose id starts at {@code position}. */
    void onClass(Registration registration, int position) {
        ClassShapes schemas = writtenAs;
        if (schemas == null) {
            return;
        }
        int number = classCount++;
        if (number == 0 && registration.getType() != outermost) {
            cancel();
        } else if (number >= depth) {
            if (number == depth) {
                start = position;
                kryo.collector().begin();
            }
            collect(registration, schemas, number == depth);
        }
    }

    private void collect(Registration registration, ClassShapes schemas, boolean isPayload) {
        Rule rule = rules.get(registration);
        if (rule == null) {
            rule = ruleFor(registration);
            rules.put(registration, rule);
        }
        if (isPayload && rule.mayBeDelegated) {
            cancel();
        } else if (rule.matched == schemas
                || (rule.isStable && (rule.schema == null || rule.schema.equals(schemas.find(registration.getId()))))) {
            rule.matched = schemas;
            kryo.collector().collect(rule.handle);
        } else {
            cancel();
        }
    }

    private Rule ruleFor(Registration registration) {
        int id = registration.getId();
        Class<?> type = registration.getType();
        Object serializer = registration.getSerializer();
        if (id < RegisteredType.FIRST_UITTO_ID) {
            return new Rule(
                    (serializer instanceof LeafValueSerializer && !type.isArray())
                            || type == Optional.class
                            || id == BuiltInTypes.IMMUTABLE_LIST_ID,
                    type == Optional.class, // That depends on its content.
                    null);
        }
        return new Rule(
                id >= RegisteredType.FIRST_USER_ID
                        && id == kryo.schemas().idOf(type)
                        && (serializer instanceof EnumByNameSerializer
                                || (serializer instanceof RecordSerializer && !ClassVersions.mayMigrate(type))),
                Objects.requireNonNull(kryo.codec()).bindings().delegateOf(type) != null,
                kryo.schemas().local(id));
    }
}
