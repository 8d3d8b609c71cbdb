package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.Config;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.builtin.LibrarySerializer;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.Uses;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Serializes and deserializes registered objects like {@link KryoSerializer}, for callers that store the class id
 * themselves and combine many objects in one buffer. One per actor system. Thread-safe.
 *
 * <p>The bytes of an object do not include its class id, so the caller must keep the id in order to read them.
 */
@InternalApi
public final class KryoCodec implements Extension {
    private static final ExtensionId ID = new ExtensionId();
    private static final int CONTEXTS_PER_CORE = 4;

    private final ExtendedActorSystem system;
    private final KryoLimits limits;
    private final NamedClasses names;
    private final RegistrationTable table;
    private final boolean writesHashCodes;
    private final RegistrationHints hints;
    private final KryoFailures failures;
    private final KryoReader reader;
    private final KryoContextPool pool;
    private final int retainedBytes;
    private final MessageSchemaPolicy schemaPolicy;
    private final KryoWriter writer;
    private final SchemaRegistry schemas;
    private final SerializerBindings bindings;

    private KryoCodec(ExtendedActorSystem system) {
        Config config = system.settings().config().getConfig("uitto.kryo");
        ClassLoader classLoader = system.dynamicAccess().classLoader();
        this.system = system;
        this.limits = KryoLimits.of(config.getConfig("limits"));
        this.retainedBytes = (int) Math.min(config.getBytes("retained-buffer-bytes"), limits.maxMessageBytes());
        RegistrationTableBuilder builder = new RegistrationTableBuilder(system, limits);
        new ConfiguredRegistrations(classLoader, builder).register(config);
        this.names = builder.buildNames(classLoader);
        this.table = builder.build(names);
        this.writesHashCodes = table.all().stream()
                .anyMatch(type -> type.serializerFactory() instanceof RegisteredLibrarySerializer.Factory factory
                        && factory.library().form().isHashed());

        this.schemaPolicy = new MessageSchemaPolicy(config);
        ConstantDefaults defaults = new ConstantDefaults(() ->
                new UittoKryo(new SchemaRegistry(table, _ -> {}, _ -> List.of()), limits, classLoader).ownedBy(this));
        this.schemas = new SchemaRegistry(table, type -> declareSchema(type, classLoader), defaults::markersOf);
        this.bindings = new SerializerBindings(system, schemas);
        this.hints = new RegistrationHints(table, names, type -> hasDefaultSerializer(type, classLoader));
        this.failures = new KryoFailures(limits, hints, table);
        this.reader = new KryoReader(this, failures);
        this.writer = new KryoWriter(this, failures, schemaPolicy, new SerializationPurpose(system));
        int contexts = Integer.highestOneBit(Runtime.getRuntime().availableProcessors() * CONTEXTS_PER_CORE) * 2;
        this.pool = new KryoContextPool(
                contexts,
                () -> new KryoContext(
                        new UittoKryo(schemas, limits, classLoader).ownedBy(this), limits.maxMessageBytes()));
        createApplicationSerializers();
    }

    /** Returns the codec of an actor system, creating it on the first call. */
    public static KryoCodec get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /** Returns the codec that owns {@code kryo}, for use in a custom serializer. */
    public static KryoCodec of(Kryo kryo) {
        return Objects.requireNonNull(((UittoKryo) kryo).codec());
    }

    /**
     * Declares that all other nodes can read messages with embedded schemas. From then on, messages include them unless
     * the settings disable that.
     */
    public void describeMessages() {
        schemaPolicy.onUpgraded();
    }

    /** Returns whether this class has an id, so that its objects can be serialized. */
    public boolean isRegistered(Class<?> type) {
        return table.of(type) != null;
    }

    /** Returns the id that the configuration or a registrar has given to a class; -1 if there is none. */
    public int explicitIdOf(Class<?> type) {
        RegisteredType registered = table.of(type);
        return registered == null || registered.isNamed() ? -1 : registered.id();
    }

    /** Returns the name that identifies a class without an explicit id, which a rename with {@link Formerly} does not change. */
    public static String firstNameOf(Class<?> type) {
        return ClassNames.of(type).getFirst();
    }

    /** Returns the name of the class with this id, or the id if no class has it. */
    public String nameOf(int id) {
        return schemas.nameOf(id);
    }

    /** Declares the serializable classes that {@code code} uses, in case they cannot be searched for. */
    public void declareClassesOf(Class<?> code) {
        names.unlistedClassesOf(code).forEach(table::of);
    }

    /**
     * Returns a text that differs between nodes on which the configuration gives other ids to the same classes; empty if all of {@code
     * classes} have the explicit ids that they have always had.
     */
    public String describeIds(Collection<Class<?>> classes) {
        if (!names.hasFormerIds()
                && classes.stream().map(table::of).noneMatch(each -> each != null && each.isNamed())) {
            return "";
        }
        return "-ids"
                + table.all().stream()
                        .mapToLong(RegisteredType::id)
                        .filter(id -> id >= RegisteredType.FIRST_USER_ID)
                        .sum();
    }

    /** Returns whether the class is registered with a serializer of its own, not with one that Uitto derives from its fields. */
    public boolean hasCustomSerializer(Class<?> type) {
        if (type == ClassShapes.class) { // It is written as its bytes. Its other fields are caches.
            return true;
        }
        RegisteredType registered = table.of(type);
        return registered != null
                && registered.id() >= RegisteredType.FIRST_UITTO_ID
                && !schemas.isDerived(registered.id());
    }

    /** Returns the classes for which the application has registered a hand-written serializer. Not for users. */
    @InternalApi
    public List<Class<?>> classesWithApplicationSerializer() {
        return table.all().stream()
                .filter(registered -> registered.id() >= RegisteredType.FIRST_USER_ID)
                .<Class<?>>map(RegisteredType::type)
                .filter(this::hasCustomSerializer)
                .toList();
    }

    /** Returns whether a class is registered with this id. */
    public boolean knows(int id) {
        return table.byId(id) != null;
    }

    /**
     * Returns the id of an object's class, which {@link #fromBytes} needs to read it.
     *
     * @throws UnregisteredClassException if the class has no id
     */
    public int idOf(Object object) throws KryoSerializationException {
        return registered(object).id();
    }

    /** Returns the serializers of payloads without a Kryo id. */
    public SerializerBindings bindings() {
        return bindings;
    }

    /** Returns the known versions of the application's classes. */
    public ClassVersions versions() {
        return schemas.versions();
    }

    /** Lists all that keeps this node's classes from reading data with these schemas, which may include several versions of a class. */
    public List<Incompatibility> incompatibilities(Collection<ClassSchema> stored) {
        return SchemaComparison.of(schemas, stored);
    }

    /** Returns the schema of the local class that is read under this id, for an enum with all constants; null if there is none. */
    public @Nullable ClassSchema describe(int id) {
        ClassSchema schema = schemas.local(id);
        return schema == null || schema.form() != ClassSchema.Form.CONSTANT
                ? schema
                : EnumByNameSerializer.namesOf(
                                Objects.requireNonNull(table.byId(id)).type())
                        .addTo(schema);
    }

    /** Returns the ids of the classes. */
    public RegistrationTable registrations() {
        return table;
    }

    /** Returns the means to find out whether another release can read a value. */
    public Uses uses() {
        return new ValueUses(this);
    }

    /** Returns the limits of a message. */
    public KryoLimits limits() {
        return limits;
    }

    /** Returns the size limit of every message. */
    SizeLimit sizeLimit() {
        return new SizeLimit(limits.maxMessageBytes(), "uitto.kryo.limits.max-message-bytes");
    }

    /** Returns whether serialized values may contain hash codes, which can differ between JVMs. */
    boolean writesHashCodes() {
        return writesHashCodes;
    }

    KryoFailures failures() {
        return failures;
    }

    KryoWriter writer() {
        return writer;
    }

    KryoReader reader() {
        return reader;
    }

    SchemaRegistry schemas() {
        return schemas;
    }

    /** Serializes an object to a new array, without schemas. */
    public byte[] toBytes(Object object) throws KryoSerializationException {
        return writer.toBytes(object);
    }

    /**
     * Appends an object to {@code output}. After a failure, the caller must reset the position to discard the partial
     * bytes.
     */
    public void write(Object object, Output output) throws KryoSerializationException {
        writer.write(object, output);
    }

    /**
     * Writes an object as a remote message at the buffer's position, and advances the position.
     *
     * @throws java.nio.BufferOverflowException if it does not fit; the position is then unchanged
     */
    public void write(Object object, ByteBuffer buffer) throws KryoSerializationException {
        writer.write(object, buffer);
    }

    KryoContext borrow() {
        return pool.borrow();
    }

    void release(KryoContext context) {
        context.release(retainedBytes);
        pool.release(context);
    }

    /**
     * Reads an object from {@code length} bytes of {@code array} at {@code offset}. The array is neither copied nor
     * retained.
     *
     * @throws UnreadableBytesException if no class has the id, or the bytes are not exactly one object of that class
     */
    public Object fromBytes(int id, byte[] array, int offset, int length) throws KryoSerializationException {
        RegisteredType type = table.byId(id);
        if (type == null) {
            throw new UnreadableBytesException(KryoFailures.describeUnknown(id, null, table), null);
        }
        return reader.read(type, array, offset, length);
    }

    /** Serializes a {@linkplain SerializerBindings payload} to a form that can replace it within a larger object. */
    public RestingValue rest(Object value) throws KryoSerializationException {
        return rest(value, 0);
    }

    /** Like {@link #rest(Object)}, for a value that must also fit the depth limit inside of {@code depth} objects. */
    public RestingValue rest(Object value, int depth) throws KryoSerializationException {
        return writer.rest(value, depth);
    }

    /** Deserializes the result of {@link #rest}. */
    public Object wake(RestingValue resting) throws KryoSerializationException {
        KryoContext context = pool.borrow();
        try {
            return resting.value(context.kryo, context.input);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw new UnreadableBytesException(
                    "A value that was serialized on this node cannot be deserialized: " + e, e);
        } finally {
            release(context);
        }
    }

    /** Returns the registration that a manifest names. */
    RegisteredType ofManifest(String manifest, ClassShapes writtenAs) throws KryoSerializationException {
        RegisteredType type = table.byManifest(manifest);
        if (type == null) {
            throw failures.unknownManifest(manifest, writtenAs);
        }
        return type;
    }

    RegisteredType registered(Object object) throws KryoSerializationException {
        RegisteredType type = table.find(object.getClass());
        if (type == null) {
            throw failures.unregistered(object.getClass(), "", null);
        }
        return type.serializerFactory() instanceof RegisteredLibrarySerializer.Factory
                ? libraryFormat(type, object)
                : type;
    }

    /** Chooses the format of an outermost library collection, whose id is not part of its bytes. */
    private RegisteredType libraryFormat(RegisteredType type, Object object) {
        KryoContext context = pool.borrow();
        try {
            return RegisteredLibrarySerializer.succeeds(() -> context.write(type, object))
                    ? type
                    : Objects.requireNonNull(table.byId(LibrarySerializer.ID));
        } finally {
            release(context);
        }
    }

    private void declareSchema(RegisteredType registered, ClassLoader classLoader) {
        if (registered.isNamed()) {
            hasDefaultSerializer(registered.type(), classLoader);
        } else {
            new UittoKryo(schemas, limits, classLoader).ownedBy(this).getRegistration(registered.type());
        }
    }

    private boolean hasDefaultSerializer(Class<?> type, ClassLoader classLoader) {
        try {
            new UittoKryo(schemas, limits, classLoader).getDefaultSerializer(type);
            return true;
        } catch (RuntimeException | LinkageError _) {
            return false;
        }
    }

    /**
     * Checks that all classes reachable from the declarations of {@code types} have ids. Returns instructions for
     * registering the missing ones, or empty if there are none.
     */
    public Optional<String> missingRegistrations(Collection<? extends Type> types) {
        return unregisteredClasses()
                .visit(types, UnregisteredClassFinder.Position.NESTED)
                .instructions();
    }

    /** Starts a search for classes that need an id. */
    public UnregisteredClassFinder unregisteredClasses() {
        return new UnregisteredClassFinder(schemas, bindings, hints);
    }

    /**
     * Checks that Pekko binds this class to {@link KryoSerializer}. Returns the configuration to add, or empty if it
     * does.
     */
    public Optional<String> missingBinding(Class<?> type) {
        String choice;
        try {
            Object serializer = SerializationExtension.get(system).serializerFor(type);
            if (serializer instanceof KryoSerializer) {
                return Optional.empty();
            }
            choice = "Pekko binds " + type.getName() + " to "
                    + serializer.getClass().getName();
        } catch (Exception _) {
            choice = "Pekko has no serializer for " + type.getName();
        }
        return Optional.of(choice + ". Let it, or the sealed interface it belongs to, extend "
                + KryoSerializable.class.getName() + ", or add to the configuration:"
                + " pekko.actor.serialization-bindings { \"" + type.getName() + "\" = uitto-kryo }");
    }

    /**
     * Creates the serializers of the application's registrations at startup, so that an invalid one does not fail the first
     * message. Those of Uitto's own classes are created on first use, because a node needs few of them to start.
     */
    private void createApplicationSerializers() {
        KryoContext context = pool.borrow();
        for (RegisteredType type : table.all()) {
            try {
                if (type.id() >= RegisteredType.FIRST_USER_ID) {
                    context.kryo.getRegistration(type.type());
                }
            } catch (RuntimeException e) {
                throw new ConfigurationException(
                        type.origin() + ": " + type.type().getName() + " = " + type.id() + " is refused: "
                                + e.getMessage(),
                        e);
            }
        }
        release(context);
    }

    private static final class ExtensionId extends AbstractExtensionId<KryoCodec> {
        @Override
        public KryoCodec createExtension(ExtendedActorSystem system) {
            return new KryoCodec(system);
        }
    }
}
