package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.builtin.ArraySerializer;
import org.uitto.kryo.internal.builtin.CanonicalOrder;
import org.uitto.kryo.internal.builtin.CollectionSerializer;
import org.uitto.kryo.internal.builtin.JdkSerializers;
import org.uitto.kryo.internal.builtin.MapSerializer;
import org.uitto.kryo.internal.builtin.NoArgConstructor;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Kryo with fixed class ids, without reference tracking, and with Uitto's own serializers for everything that contains
 * a count.
 */
@SuppressWarnings({"rawtypes", "unchecked"})
final class UittoKryo extends Kryo implements CanonicalOrder.Context {
    private static final int SCRATCH_BYTES = 512;
    private static final int MAX_SCRATCH_BYTES = 16 << 10;

    private final FixedClassResolver resolver;
    private final KryoLimits limits;
    private final SchemaRegistry schemas;
    private final ShapeReader shapeReader;
    private final SchemaCollector collector;
    private final ReadContext readContext = new ReadContext();
    private final ValueCapture capture = new ValueCapture(this);
    private final UnknownValueSkipper skipper;
    private final Deque<Output> scratches = new ArrayDeque<>();
    private final RegisteredLibrarySerializer.Progress libraryProgress = new RegisteredLibrarySerializer.Progress();
    private int maxScratchBytes;
    private @Nullable KryoCodec codec;

    /** The registration whose serializer is being created. */
    private @Nullable RegisteredType creating;

    UittoKryo(SchemaRegistry schemas, KryoLimits limits, ClassLoader classLoader) {
        this(new FixedClassResolver(schemas.table()), schemas, limits, classLoader);
    }

    private UittoKryo(FixedClassResolver resolver, SchemaRegistry schemas, KryoLimits limits, ClassLoader classLoader) {
        super(resolver, null);
        this.resolver = resolver;
        this.limits = limits;
        this.maxScratchBytes = limits.maxMessageBytes();
        this.schemas = schemas;
        this.shapeReader = new ShapeReader(schemas);
        this.collector = new SchemaCollector(schemas);
        this.skipper = new UnknownValueSkipper(limits, readContext);
        setClassLoader(classLoader);
        setRegistrationRequired(true);
        setMaxDepth(limits.maxDepth());
        setOptimizedGenerics(false);
        setInstantiatorStrategy(NoArgConstructor::instantiator);
        resolver.open();
    }

    ShapeReader shapeReader() {
        return shapeReader;
    }

    SchemaRegistry schemas() {
        return schemas;
    }

    /** The codec that owns this instance; null for a temporary one. */
    @Nullable
    KryoCodec codec() {
        return codec;
    }

    UittoKryo ownedBy(KryoCodec owner) {
        codec = owner;
        return this;
    }

    /**
     * Restarts the depth limit until {@link #endStandalone}, so that an embedded value may be nested as deeply as a
     * standalone one.
     */
    void beginStandalone() {
        setMaxDepth(limits.maxDepth() + getDepth());
    }

    void endStandalone() {
        setMaxDepth(limits.maxDepth());
    }

    /** A {@link RestingValue} stands for its value. */
    @Override
    public void writeClassAndObject(Output output, @Nullable Object object) {
        if (object instanceof RestingValue serialized) {
            serialized.write(this, output);
        } else {
            super.writeClassAndObject(output, object);
        }
    }

    /** Writes a {@linkplain SerializerBindings payload} with its class id. */
    void writePayload(Output output, @Nullable Object value) {
        if (value != null && codec != null && codec.bindings().delegateFor(value) != null) {
            output.writeVarInt(DelegatingSerializer.ID + 1, true);
            writeObject(output, value, getRegistration(DelegatingSerializer.ID).getSerializer());
        } else {
            writeClassAndObject(output, value);
        }
    }

    Serializer<?> newSerializer(RegisteredType registered) {
        RegisteredType enclosing = creating;
        creating = registered;
        try {
            return registered.serializerFactory().apply(this);
        } finally {
            creating = enclosing;
        }
    }

    /** Returns the plans of a new serializer. A class has one serializer for each id under which it is read. */
    ReadPlanCache newPlans(Class<?> type, @Nullable ClassSchema own) {
        RegisteredType writtenAs = creating != null && creating.type() == type
                ? creating
                : schemas.table().of(type);
        return new ReadPlanCache(type, writtenAs, own, readContext, schemas);
    }

    /** Returns the error message for an id in the input that no class has. */
    String describeUnknown(int id) {
        return KryoFailures.describeUnknown(id, readContext.schemas(), schemas.table());
    }

    SchemaCollector collector() {
        return collector;
    }

    ReadContext readContext() {
        return readContext;
    }

    ValueCapture capture() {
        return capture;
    }

    RegisteredLibrarySerializer.Progress libraryProgress() {
        return libraryProgress;
    }

    @Override
    public void reset() {
        super.reset();
        libraryProgress.isIdPending = false;
        capture.cancel();
    }

    UnknownValueSkipper skipper() {
        return skipper;
    }

    /**
     * Returns an empty output for exclusive use until it is {@linkplain #releaseScratch released}, or dropped after a
     * failure.
     */
    @Override
    public Output takeScratch() {
        Output scratch = scratches.poll();
        byte[] buffer =
                scratch == null ? new byte[Math.min(SCRATCH_BYTES, limits.maxMessageBytes())] : scratch.getBuffer();
        int maxBytes = Math.max(buffer.length, maxScratchBytes);
        if (scratch == null) {
            return new Output(buffer, maxBytes);
        }
        scratch.setBuffer(buffer, maxBytes);
        return scratch;
    }

    /** Limits the scratch outputs to the maximum size of the enclosing object. */
    void limitScratches(int maxBytes) {
        maxScratchBytes = maxBytes;
    }

    @Override
    public void releaseScratch(Output scratch) {
        if (scratch.getBuffer().length <= MAX_SCRATCH_BYTES) {
            scratch.reset();
            scratches.push(scratch);
        }
    }

    @Override
    public Registration getRegistration(Class type) {
        Registration registration = resolver.getRegistration(type);
        if (registration == null) {
            throw new UnregisteredClassInGraph(type);
        }
        return registration;
    }

    /**
     * Treats only String as final. Every other field is written with its class, so that the format does not change when
     * a field's class becomes final or non-final.
     */
    @Override
    public boolean isFinal(Class type) {
        return type == String.class;
    }

    @Override
    public Serializer getDefaultSerializer(Class type) {
        Serializer annotated = getDefaultSerializerForAnnotatedType(type);
        if (annotated != null) {
            return annotated;
        }
        if (type.isRecord()) {
            return new RecordSerializer(type, this);
        }
        if (type.isEnum()) {
            return new EnumByNameSerializer(type, this);
        }
        if (ScalaClasses.hasConstants(type)) {
            return withSchema(type, ClassSchema.Form.CONSTANT, new ScalaConstantSerializer(type, schemas.idOf(type)));
        }
        if (ByteString.class.isAssignableFrom(type)) {
            return new ByteStringSerializer.Registered(new NamedFieldSerializer(type, this));
        }
        if (type.isArray()) {
            return withSchema(type, ClassSchema.Form.ROW, new ArraySerializer(type, limits.counts()));
        }
        if (Collection.class.isAssignableFrom(type)) {
            return withSchema(type, ClassSchema.Form.ROW, CollectionSerializer.ofClass(type, limits.counts()));
        }
        if (Map.class.isAssignableFrom(type)) {
            return withSchema(type, ClassSchema.Form.PAIRS, MapSerializer.ofClass(type, limits.counts()));
        }
        return super.getDefaultSerializer(type);
    }

    private Serializer withSchema(Class type, ClassSchema.Form form, Serializer serializer) {
        return new SchemaRecordingSerializer(type, form, serializer, this);
    }

    @Override
    protected Serializer newDefaultSerializer(Class type) {
        try {
            return new NamedFieldSerializer(type, this);
        } catch (InaccessibleObjectException e) {
            Serializer serializer = JdkSerializers.of(type);
            if (serializer == null) {
                throw e;
            }
            return serializer;
        }
    }

    @Override
    public boolean writesPositionIndependently() {
        return !AskHome.isEntered();
    }
}
