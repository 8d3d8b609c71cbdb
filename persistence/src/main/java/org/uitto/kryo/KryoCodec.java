package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.Config;
import java.lang.reflect.Type;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.internal.builtin.LibrarySerializer;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Turns registered objects into bytes and back: what {@link KryoSerializer} does, for callers that keep the id themselves and
 * gather many objects in one run of bytes. One per actor system. Thread-safe.
 *
 * <p>The bytes of an object are its layout alone. Its id, which is needed to read them, is the caller's to keep.
 */
@InternalApi
public final class KryoCodec implements Extension {
    private static final ExtensionId ID = new ExtensionId();
    private static final int CONTEXTS_PER_CORE = 4;

    private final ExtendedActorSystem system;
    private final KryoLimits limits;
    private final RegistrationTable table;
    private final RegistrationHints advice;
    private final KryoFailures failures;
    private final KryoContextPool pool;
    private final int retainedBytes;
    private final MessageSchemaPolicy descriptions;
    private final SerializationPurpose remoting;
    private final KnownShapes shapes;

    private KryoCodec(ExtendedActorSystem system) {
        Config config = system.settings().config().getConfig("uitto.kryo");
        ClassLoader classLoader = system.dynamicAccess().classLoader();
        this.system = system;
        this.limits = KryoLimits.of(config.getConfig("limits"));
        this.retainedBytes = (int) Math.min(config.getBytes("retained-buffer-bytes"), limits.maxMessageBytes());
        RegistrationTableBuilder builder = new RegistrationTableBuilder(system, limits);
        new ConfiguredRegistrations(classLoader, builder).register(config);
        this.table = builder.build();
        this.descriptions = new MessageSchemaPolicy(config);
        this.remoting = new SerializationPurpose(system);
        this.shapes = new KnownShapes(table);
        this.advice = new RegistrationHints(table, type -> hasLayout(type, classLoader));
        this.failures = new KryoFailures(limits, advice);
        int contexts = Integer.highestOneBit(Runtime.getRuntime().availableProcessors() * CONTEXTS_PER_CORE) * 2;
        this.pool = new KryoContextPool(
                contexts,
                () -> new KryoContext(new UittoKryo(shapes, limits, classLoader).of(this), limits.maxMessageBytes()));
        makeEveryLayout();
    }

    /** The codec of an actor system, made with the first call. */
    public static KryoCodec get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /** The codec on whose behalf {@code kryo} writes or reads, for a hand-written layout. */
    public static KryoCodec of(Kryo kryo) {
        return Objects.requireNonNull(((UittoKryo) kryo).codec());
    }

    /** All other nodes can read messages that say how their classes look: so they do, unless the settings say otherwise. */
    public void describeMessages() {
        descriptions.agreed();
    }

    /** Whether objects of this class have an id and can be written. */
    public boolean isRegistered(Class<?> type) {
        return table.of(type) != null;
    }

    /** Returns whether the class is registered with a serializer of its own, not with one that Uitto derives from its fields. */
    public boolean hasCustomSerializer(Class<?> type) {
        RegisteredType registered = table.of(type);
        return registered != null
                && registered.id() >= RegisteredType.FIRST_UITTO_ID
                && !shapes.isDerived(registered.id());
    }

    /** Whether a class has this id. */
    public boolean knows(int id) {
        return table.byId(id) != null;
    }

    /**
     * The id of an object's class, which {@link #fromBytes} needs to read it again.
     *
     * @throws UnregisteredClassException if it has none
     */
    public int idOf(Object object) throws KryoSerializationException {
        return registered(object).id();
    }

    /** What a message may hold. */
    public KryoLimits limits() {
        return limits;
    }

    /** The limit that holds for every message. */
    SizeLimit sizeLimit() {
        return new SizeLimit(limits.maxMessageBytes(), "uitto.kryo.limits.max-message-bytes");
    }

    KryoFailures failures() {
        return failures;
    }

    KnownShapes shapes() {
        return shapes;
    }

    /** Writes an object to a new array, without the shapes of its classes. */
    public byte[] toBytes(Object object) throws KryoSerializationException {
        RegisteredType type = registered(object);
        KryoContext context = pool.borrow();
        try {
            context.write(type, object);
            return context.output.toBytes();
        } catch (Throwable e) {
            throw failures.unwritable(type, UserFailures.contain(e));
        } finally {
            giveBack(context);
        }
    }

    /**
     * Writes an object to a new array, with the shapes of its classes behind it unless it is part of a message to a node that may
     * not understand them.
     */
    byte[] toDescribedBytes(Object object) throws KryoSerializationException {
        RegisteredType type = registered(object);
        KryoContext context = pool.borrow();
        try {
            context.write(type, object);
            ClassShapes shapes = context.exactShapes();
            // Whether it is for a message takes long to find out.
            if (!shapes.isEmpty() && (descriptions.areSent() || !remoting.isWriting())) {
                ValueWithSchema.describe(context.output, shapes);
            }
            return context.output.toBytes();
        } catch (Throwable e) {
            throw failures.unwritable(type, UserFailures.contain(e));
        } finally {
            giveBack(context);
        }
    }

    private static void describe(KryoContext context) {
        ClassShapes shapes = context.exactShapes();
        if (!shapes.isEmpty()) {
            ValueWithSchema.describe(context.output, shapes);
        }
    }

    /**
     * Writes an object behind what {@code output} holds already. Whatever was written of it when this fails stays there: the
     * caller sets the position back.
     */
    public void write(Object object, Output output) throws KryoSerializationException {
        RegisteredType type = registered(object);
        KryoContext context = pool.borrow();
        try {
            context.write(type, object, output);
        } catch (Throwable e) {
            throw failures.unwritable(type, UserFailures.contain(e));
        } finally {
            giveBack(context);
        }
    }

    /**
     * Writes an object to a buffer, from its position on, which moves behind it: as a message to another node.
     *
     * @throws java.nio.BufferOverflowException if it does not fit; the position is then unchanged
     */
    public void write(Object object, ByteBuffer buffer) throws KryoSerializationException {
        RegisteredType type = registered(object);
        KryoContext context = pool.borrow();
        try {
            try {
                context.limit(buffer.remaining());
                context.write(type, object);
                if (descriptions.areSent()) {
                    describe(context);
                }
            } catch (Throwable thrown) {
                Throwable e = UserFailures.contain(thrown);
                if (KryoFailures.isOverflow(e) && buffer.remaining() < limits.maxMessageBytes()) {
                    throw new BufferOverflowException();
                }
                throw failures.unwritable(type, e);
            }
            buffer.put(context.output.getBuffer(), 0, context.output.position());
        } finally {
            giveBack(context);
        }
    }

    KryoContext borrow() {
        return pool.borrow();
    }

    void giveBack(KryoContext context) {
        context.release(retainedBytes);
        pool.giveBack(context);
    }

    /**
     * Writes the length of an object's bytes (4 bytes) and its bytes, or nothing if it fails.
     *
     * @param context of the caller, who gives it back
     * @param limit how large it may be
     * @return the shapes that whoever reads it needs
     */
    ClassShapes appendWithLength(
            KryoContext context, RegisteredType type, Object object, Output target, SizeLimit limit)
            throws KryoSerializationException {
        try {
            context.limit(limit.maxBytes());
            context.write(type, object);
            if (context.output.position() > limit.maxBytes()) {
                throw failures.tooLarge(type, limit, null);
            }
            target.writeInt(context.output.position());
            target.writeBytes(context.output.getBuffer(), 0, context.output.position());
            return context.shapes();
        } catch (KryoSerializationException tooLarge) {
            throw tooLarge;
        } catch (Throwable e) {
            throw failures.unwritable(type, limit, UserFailures.contain(e));
        }
    }

    /**
     * Reads the object of {@code length} bytes of {@code array} from {@code offset}. The array is not copied, and not kept.
     *
     * @throws UnreadableBytesException if no class has the id, or the bytes are not exactly one object of that class
     */
    public Object fromBytes(int id, byte[] array, int offset, int length) throws KryoSerializationException {
        RegisteredType type = table.byId(id);
        if (type == null) {
            throw new UnreadableBytesException(FixedClassResolver.unknownId(id), null);
        }
        return read(type, array, offset, length);
    }

    /** Reads the object that takes all that is left of {@code buffer}, whose position moves to its limit. */
    Object read(RegisteredType type, ByteBuffer buffer) throws KryoSerializationException {
        int length = buffer.remaining();
        failures.requireReadable(type, length);
        if (buffer.hasArray()) {
            int offset = buffer.arrayOffset() + buffer.position();
            buffer.position(buffer.limit());
            return read(type, buffer.array(), offset, length);
        }
        KryoContext context = pool.borrow();
        try {
            return readWhole(context, type, context.copyOf(buffer), 0, length);
        } finally {
            giveBack(context);
        }
    }

    Object read(RegisteredType type, byte[] array, int offset, int length) throws KryoSerializationException {
        Objects.checkFromIndexSize(offset, length, array.length);
        failures.requireReadable(type, length);
        KryoContext context = pool.borrow();
        try {
            return readWhole(context, type, array, offset, length);
        } finally {
            giveBack(context);
        }
    }

    /**
     * Reads an object whose shapes came by another way.
     *
     * @param context of the caller, who gives it back
     */
    Object read(
            KryoContext context,
            RegisteredType type,
            byte[] array,
            int offset,
            int length,
            ClassShapes writtenAs,
            @Nullable Consumer<Omission> omissions)
            throws KryoSerializationException {
        Objects.checkFromIndexSize(offset, length, array.length);
        failures.requireReadable(type, length);
        return readUnchecked(context, type, array, offset, length, writtenAs, omissions);
    }

    /** Turns a value to bytes that can stand for it in a larger object. */
    public RestingValue rest(Object value) throws KryoSerializationException {
        RegisteredType type = registered(value);
        KryoContext context = pool.borrow();
        try {
            return RestingValue.of(context.kryo, value, context.output);
        } catch (Throwable e) {
            throw failures.unwritable(type, UserFailures.contain(e));
        } finally {
            giveBack(context);
        }
    }

    /** The value that {@link #rest} has turned to bytes, or one that is equal to it. */
    public Object wake(RestingValue resting) throws KryoSerializationException {
        KryoContext context = pool.borrow();
        try {
            return resting.value(context.kryo, context.input);
        } catch (Throwable thrown) {
            Throwable e = UserFailures.contain(thrown);
            throw new UnreadableBytesException("A value that was turned to bytes here can't be read: " + e, e);
        } finally {
            giveBack(context);
        }
    }

    /** The registration that a manifest names. */
    RegisteredType registered(String manifest) throws KryoSerializationException {
        RegisteredType type = table.byManifest(manifest);
        if (type == null) {
            throw failures.unknownManifest(manifest);
        }
        return type;
    }

    RegisteredType registered(Object object) throws KryoSerializationException {
        RegisteredType type = table.of(object.getClass());
        if (type == null) {
            throw failures.unregistered(object.getClass(), "", null);
        }
        return type.layout() instanceof RegisteredLibrarySerializer.Factory ? libraryFormat(type, object) : type;
    }

    /** Chooses the format of an outermost library collection, whose id is not part of its bytes. */
    private RegisteredType libraryFormat(RegisteredType type, Object object) {
        KryoContext context = pool.borrow();
        try {
            return RegisteredLibrarySerializer.succeeds(() -> context.write(type, object))
                    ? type
                    : Objects.requireNonNull(table.byId(LibrarySerializer.ID));
        } finally {
            giveBack(context);
        }
    }

    private boolean hasLayout(Class<?> type, ClassLoader classLoader) {
        try {
            new UittoKryo(shapes, limits, classLoader).getDefaultSerializer(type);
            return true;
        } catch (RuntimeException | LinkageError e) {
            return false;
        }
    }

    /**
     * What to do so that all that values of {@code types} are made of has an id, as far as their declarations tell; empty if it has.
     */
    public Optional<String> missingRegistrations(Collection<? extends Type> types) {
        DeclaredClasses declared = new DeclaredClasses(shapes);
        types.forEach(declared::visit);
        return declared.unregistered().isEmpty() ? Optional.empty() : Optional.of(advice.on(declared.unregistered()));
    }

    /**
     * What to add to the configuration so that Pekko gives objects of this class to {@link KryoSerializer}; empty if it does.
     */
    public Optional<String> missingBinding(Class<?> type) {
        String choice;
        try {
            Object serializer = SerializationExtension.get(system).serializerFor(type);
            if (serializer instanceof KryoSerializer) {
                return Optional.empty();
            }
            choice = "Pekko gives " + type.getName() + " to "
                    + serializer.getClass().getName();
        } catch (Exception e) {
            choice = "Pekko knows no serializer for " + type.getName();
        }
        return Optional.of(choice + ". Let it, or the sealed interface it belongs to, extend "
                + KryoSerializable.class.getName() + ", or add to the configuration:"
                + " pekko.actor.serialization-bindings { \"" + type.getName() + "\" = uitto-kryo }");
    }

    /** Reads an object that may have its shapes behind it. */
    private Object readWhole(KryoContext context, RegisteredType type, byte[] array, int offset, int length)
            throws KryoSerializationException {
        int shapesBytes = ValueWithSchema.shapesLength(array, offset, length);
        int valueBytes = ValueWithSchema.valueLength(length, shapesBytes);
        ClassShapes shapes;
        try {
            shapes = context.shapesOf(array, offset + valueBytes, shapesBytes);
        } catch (IllegalArgumentException e) {
            throw failures.unreadable(type, length, valueBytes, e);
        }
        return readUnchecked(context, type, array, offset, valueBytes, shapes, null);
    }

    private Object readUnchecked(
            KryoContext context,
            RegisteredType type,
            byte[] array,
            int offset,
            int length,
            ClassShapes writtenAs,
            @Nullable Consumer<Omission> omissions)
            throws KryoSerializationException {
        context.input.setBuffer(array, offset, length);
        Object object;
        try {
            object = context.read(type, context.input, writtenAs, omissions);
        } catch (Throwable e) {
            throw failures.unreadable(type, length, context.input.position() - offset, UserFailures.contain(e));
        }
        if (object == null || context.input.remaining() > 0) {
            throw failures.trailing(type, length, context.input.remaining());
        }
        return object;
    }

    /** Finds out now, and not with the first message, whether all layouts can be made. */
    private void makeEveryLayout() {
        KryoContext context = pool.borrow();
        for (RegisteredType type : table.all()) {
            try {
                context.kryo.getRegistration(type.type());
            } catch (RuntimeException e) {
                throw new ConfigurationException(
                        type.origin() + ": " + type.type().getName() + " = " + type.id() + " is refused: "
                                + e.getMessage(),
                        e);
            }
        }
        giveBack(context);
    }

    private static final class ExtensionId extends AbstractExtensionId<KryoCodec> {
        @Override
        public KryoCodec createExtension(ExtendedActorSystem system) {
            return new KryoCodec(system);
        }
    }
}
