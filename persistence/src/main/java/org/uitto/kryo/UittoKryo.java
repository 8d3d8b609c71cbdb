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
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.builtin.ArraySerializer;
import org.uitto.kryo.internal.builtin.CanonicalOrder;
import org.uitto.kryo.internal.builtin.CollectionSerializer;
import org.uitto.kryo.internal.builtin.JdkSerializers;
import org.uitto.kryo.internal.builtin.MapSerializer;
import org.uitto.kryo.internal.builtin.NoArgConstructor;
import org.uitto.kryo.internal.schema.ClassSchema;

/** Kryo with fixed ids, our own layouts in place of Kryo's for all that holds a count, and no references. */
@SuppressWarnings({"rawtypes", "unchecked"})
final class UittoKryo extends Kryo implements CanonicalOrder.Context {
    private static final int SCRATCH_BYTES = 512;
    private static final int MAX_SCRATCH_BYTES = 16 << 10;

    private final FixedClassResolver resolver;
    private final KryoLimits limits;
    private final SchemaRegistry shapes;
    private final SchemaCollector notes;
    private final ReadContext reading = new ReadContext();
    private final UnknownValueSkipper leftOut;
    private final Deque<Output> scratches = new ArrayDeque<>();
    private final RegisteredLibrarySerializer.Progress libraryProgress = new RegisteredLibrarySerializer.Progress();
    private int maxScratchBytes;
    private @Nullable KryoCodec codec;

    UittoKryo(SchemaRegistry shapes, KryoLimits limits, ClassLoader classLoader) {
        this(new FixedClassResolver(shapes.table()), shapes, limits, classLoader);
    }

    private UittoKryo(FixedClassResolver resolver, SchemaRegistry shapes, KryoLimits limits, ClassLoader classLoader) {
        super(resolver, null);
        this.resolver = resolver;
        this.limits = limits;
        this.maxScratchBytes = limits.maxMessageBytes();
        this.shapes = shapes;
        this.notes = new SchemaCollector(shapes);
        this.leftOut = new UnknownValueSkipper(limits, reading);
        setClassLoader(classLoader);
        setRegistrationRequired(true);
        setMaxDepth(limits.maxDepth());
        setOptimizedGenerics(false);
        setInstantiatorStrategy(NoArgConstructor::instantiator);
        resolver.open();
    }

    SchemaRegistry shapes() {
        return shapes;
    }

    /** The codec that has made it; null if it was made for a moment. */
    @Nullable
    KryoCodec codec() {
        return codec;
    }

    UittoKryo of(KryoCodec owner) {
        codec = owner;
        return this;
    }

    /**
     * Has the next values count as if each stood alone, however deep in an object they are: so they may be nested as deep within it as
     * by themselves. Until {@link #endAlone}.
     */
    void beginAlone() {
        setMaxDepth(limits.maxDepth() + getDepth());
    }

    void endAlone() {
        setMaxDepth(limits.maxDepth());
    }

    /** The shapes that the object being written has used. */
    SchemaCollector notes() {
        return notes;
    }

    /** How the object that is being read was written. */
    ReadContext reading() {
        return reading;
    }

    RegisteredLibrarySerializer.Progress libraryProgress() {
        return libraryProgress;
    }

    @Override
    public void reset() {
        super.reset();
        libraryProgress.isIdPending = false;
    }

    UnknownValueSkipper leftOut() {
        return leftOut;
    }

    /** An empty output that nobody else uses until it is {@link #giveBack given back}, or dropped after a failure. */
    @Override
    public Output takeScratch() {
        Output scratch = scratches.poll();
        byte[] buffer =
                scratch == null ? new byte[Math.min(SCRATCH_BYTES, limits.maxMessageBytes())] : scratch.getBuffer();
        int most = Math.max(buffer.length, maxScratchBytes);
        if (scratch == null) {
            return new Output(buffer, most);
        }
        scratch.setBuffer(buffer, most);
        return scratch;
    }

    /** What is written aside is part of an object that may have so many bytes. */
    void limitScratches(int maxBytes) {
        maxScratchBytes = maxBytes;
    }

    @Override
    public void giveBack(Output scratch) {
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
     * Only String counts as final. Every other field is written with its class, so that the layout of a class does not
     * change when the class of one of its fields becomes final or ceases to be.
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
            return noted(type, ClassSchema.Form.CONSTANT, new EnumByNameSerializer(type, shapes.idOf(type)));
        }
        if (type.isArray()) {
            return noted(type, ClassSchema.Form.ROW, new ArraySerializer(type, limits.counts()));
        }
        if (Collection.class.isAssignableFrom(type)) {
            return noted(type, ClassSchema.Form.ROW, CollectionSerializer.ofClass(type, limits.counts()));
        }
        if (Map.class.isAssignableFrom(type)) {
            return noted(type, ClassSchema.Form.PAIRS, MapSerializer.ofClass(type, limits.counts()));
        }
        return super.getDefaultSerializer(type);
    }

    private Serializer noted(Class type, ClassSchema.Form form, Serializer layout) {
        return new SchemaRecordingSerializer(type, form, layout, this);
    }

    @Override
    protected Serializer newDefaultSerializer(Class type) {
        try {
            return new NamedFieldSerializer(type, this);
        } catch (InaccessibleObjectException e) {
            Serializer layout = JdkSerializers.of(type);
            if (layout == null) {
                throw e;
            }
            return layout;
        }
    }

    @Override
    public boolean writesPositionIndependently() {
        return !AskHome.isEntered();
    }
}
