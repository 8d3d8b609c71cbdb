package org.uitto.kryo;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import java.io.NotSerializableException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.RoundTripComparisonRules;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.kryo.internal.jackson.JacksonCache;
import org.uitto.kryo.internal.jackson.JacksonMapper;
import org.uitto.kryo.internal.jackson.JacksonMigrations;
import org.uitto.kryo.internal.jackson.JacksonMigrations.Format;
import org.uitto.kryo.internal.jackson.JacksonProperties;
import org.uitto.kryo.internal.jackson.JacksonVersionCheck;
import org.uitto.kryo.internal.jackson.WrappedValue;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Chooses the serializer of a <em>payload</em>: an application's value inside one of Uitto's own, such as the command, event or state of
 * an entity. A class with an explicit Kryo id is written by Kryo, unless {@code uitto.kryo.prefer-bindings} is on. Any other is delegated to the serializer that {@code
 * pekko.actor.serialization-bindings} names for it. Thread-safe.
 */
@InternalApi
public final class SerializerBindings {
    private final ExtendedActorSystem system;
    private final RegistrationTable table;
    private final boolean prefersBindings;
    private final Set<String> unchecked;
    private final Map<Class<?>, Optional<Serializer>> delegates = new ConcurrentHashMap<>();
    private final Map<Class<?>, Optional<Serializer>> enabled = new ConcurrentHashMap<>();

    private final JacksonCache jackson = new JacksonCache();
    private final JacksonMigrations migrations;
    private final JacksonVersionCheck versionCheck;
    private final DelegatedValueCheck readCheck;

    /** The settings in {@link #describeSetup}, rendered on first use. */
    private volatile @Nullable String settings;

    /** Looked up on first use, because Pekko creates this object while it initializes the extension. */
    private volatile @Nullable Serialization serialization;

    SerializerBindings(ExtendedActorSystem system, SchemaRegistry registry) {
        this.system = system;
        this.table = registry.table();
        this.versionCheck = new JacksonVersionCheck(registry.versions());
        this.migrations = new JacksonMigrations(system, registry.versions(), versionCheck);
        this.readCheck = new DelegatedValueCheck(system, this, registry);
        this.prefersBindings = system.settings().config().getBoolean("uitto.kryo.prefer-bindings");
        this.unchecked = Set.copyOf(system.settings().config().getStringList(RoundTripComparisonRules.SETTING));
    }

    /** Returns whether a binding overrides a Kryo id. Nodes that differ in this compute different checksums. */
    public boolean prefersBindings() {
        return prefersBindings;
    }

    /** Returns whether {@code uitto.kryo.skip-round-trip-check} lists this name. */
    public boolean isUnchecked(String name) {
        return unchecked.contains(name);
    }

    Set<String> unchecked() {
        return unchecked;
    }

    /** Returns the serializer to which a payload is delegated; null if Kryo writes it, or nothing does. */
    public @Nullable Serializer delegateFor(Object value) {
        Object content = WrappedValue.ofOptional(value);
        // Pekko's serializer of these wrappers finds that of their content.
        return content != null && delegateFor(content) != null
                ? boundTo(value.getClass())
                : delegateOf(value.getClass());
    }

    /** Returns the serializer to which payloads of this class are delegated, or null. */
    @Nullable
    Serializer delegateOf(Class<?> type) {
        Optional<Serializer> known = delegates.get(type);
        if (known == null) {
            RegisteredType registered = table.of(type);
            boolean mayDelegate = registered == null
                    || registered.isNamed()
                    || (prefersBindings && registered.id() >= RegisteredType.FIRST_USER_ID);
            known = Optional.ofNullable(mayDelegate ? boundTo(type) : null);
            delegates.put(type, known);
        }
        return known.orElse(null);
    }

    /** Returns the serializer that Pekko binds to a class; null if there is none, or it is Kryo or the disabled Java serializer. */
    public @Nullable Serializer boundTo(Class<?> type) {
        Serializer serializer = enabledFor(type);
        return serializer instanceof KryoSerializer ? null : serializer;
    }

    /** Returns the serializer that Pekko binds to a class; null if there is none, or it is the disabled Java serializer. */
    public @Nullable Serializer enabledFor(Class<?> type) {
        Optional<Serializer> known = enabled.get(type);
        if (known == null) {
            known = findEnabled(type);
            enabled.put(type, known);
        }
        return known.orElse(null);
    }

    /** Pekko logs a warning when it selects the Java serializer, even a disabled one, so it is asked only if there is another. */
    private Optional<Serializer> findEnabled(Class<?> type) {
        try {
            return CollectionConverters.asJava(serialization().bindings()).stream()
                            .anyMatch(binding -> binding._1().isAssignableFrom(type)
                                    && !(binding._2() instanceof DisabledJavaSerializer))
                    ? Optional.of(serialization().serializerFor(type))
                            .filter(serializer -> !(serializer instanceof DisabledJavaSerializer))
                    : Optional.empty();
        } catch (NotSerializableException _) {
            return Optional.empty();
        }
    }

    /** Calls a serializer other than Uitto's. One that writes actor references, such as Jackson's, needs this node's address. */
    public byte[] toBinary(Serializer serializer, Object value) {
        versionCheck.add(serializer, value);
        Object content = WrappedValue.ofOptional(value);
        Serializer inner = content == null ? null : delegateFor(content);
        if (content != null && inner != null) {
            versionCheck.add(inner, content);
        }
        return Serialization$.MODULE$.withTransportInformation(system, () -> serializer.toBinary(value));
    }

    /** Returns the manifest with which {@code serializer} writes {@code value}. */
    public String manifestOf(Serializer serializer, Object value) {
        return jackson.manifestOf(serializer, value);
    }

    /** Reads the result of {@link #toBinary}. Throws whatever the serializer throws, including checked exceptions. */
    public Object fromBinary(int serializerId, String manifest, byte[] bytes) {
        return Objects.requireNonNull(
                jackson.read(serialization(), serializerId, manifest, bytes),
                "The serializer's fromBinary returned null");
    }

    /** Returns the schemas that must accompany the result of {@link #toBinary}; none unless Jackson writes the value, or the content of a wrapper. */
    public ClassShapes schemasOf(Object value) {
        Object content = WrappedValue.contentOf(value);
        return content == null ? readCheck.schemasOf(value.getClass()) : schemasOf(content);
    }

    /**
     * Checks a result of {@link #fromBinary}, or the content of a wrapper, for data of another release.
     *
     * @param writtenAs the {@linkplain #schemasOf schemas} of the writer; none if they are unknown
     * @throws UnreadableBytesException if the class may have misread the bytes
     */
    public void checkRead(
            Object value, int serializerId, String manifest, byte[] bytes, ClassShapes writtenAs, ReadMode mode)
            throws UnreadableBytesException {
        Serializer serializer = serialization().serializerByIdentity().apply(serializerId);
        WrappedValue content = WrappedValue.in(value, serializer, bytes);
        if (content == null) {
            readCheck.check(value, new Format(serializer, manifest), bytes, writtenAs, mode);
        } else {
            checkRead(content.value(), content.serializerId(), content.manifest(), content.bytes(), writtenAs, mode);
        }
    }

    DelegatedValueCheck readCheck() {
        return readCheck;
    }

    JacksonVersionCheck versionCheck() {
        return versionCheck;
    }

    /** Describes, for {@link #obstacleToClass}, how {@code serializer} writes the class of {@code value}. */
    String describeClass(Serializer serializer, Object value) {
        return String.join(
                "\n",
                String.valueOf(serializer.identifier()),
                manifestOf(serializer, value),
                value.getClass().getName(),
                versionCheck.structureOf(serializer, value));
    }

    /** Returns why this process may be unable to read values of a class that another has described; empty if it can read all. */
    Optional<String> obstacleToClass(String description) {
        String[] lines = description.split("\n", 4);
        scala.Option<Serializer> found = serialization().serializerByIdentity().get(Integer.parseInt(lines[0]));
        if (found.isEmpty()) {
            return Optional.of("No serializer has the id " + lines[0] + ".");
        }
        Format format = new Format(found.get(), lines[1]);
        int own = migrations.versionOf(format.serializer(), lines[2]);
        if (migrations.isUnsupported(format, lines[2])) {
            return Optional.of("No JacksonMigration supports \"" + format.manifest() + "\".");
        }
        try {
            Class<?> type =
                    Class.forName(lines[2], false, system.dynamicAccess().classLoader());
            return JacksonMapper.of(format.serializer())
                    .filter(_ -> own == format.version() && !lines[3].isEmpty())
                    .flatMap(mapper -> JacksonVersionCheck.differenceTo(lines[3], type, mapper));
        } catch (ClassNotFoundException | LinkageError _) {
            return Optional.of("The class " + lines[2] + " is missing.");
        }
    }

    /** Describes the migrations between the Jackson properties of a class that may have been skipped. */
    public List<String> skippedMigrations(Class<?> type) {
        return versionCheck.skippedMigrations(type).toList();
    }

    /** Returns the Jackson properties that earlier releases had in a class, and that this one does not write. */
    public List<Omission> droppedProperties(Class<?> type) {
        return versionCheck.droppedFrom(type).stream()
                .distinct()
                .map(SerializerBindings::omissionOf)
                .toList();
    }

    private static Omission omissionOf(JacksonVersionCheck.Skipped skipped) {
        return new Omission(DelegatingSerializer.ID, skipped.key(), skipped.text());
    }

    /** Returns whether this node's classes have a Jackson property that was skipped; empty for any other omission. */
    public Optional<JacksonVersionCheck.Presence> presenceOf(Omission omission) {
        if (omission.classId() != DelegatingSerializer.ID || omission.part().isEmpty()) {
            return Optional.empty();
        }
        try {
            Class<?> type =
                    system.dynamicAccess().classLoader().loadClass(JacksonVersionCheck.classNameIn(omission.part()));
            return Optional.ofNullable(boundTo(type))
                    .flatMap(JacksonMapper::of)
                    .map(mapper -> JacksonVersionCheck.presenceOf(omission.part(), type, mapper));
        } catch (ClassNotFoundException _) {
            return Optional.of(JacksonVersionCheck.Presence.UNKNOWN);
        }
    }

    /** Returns what is known of the migrations of Jackson's serializers. */
    public JacksonMigrations migrations() {
        return migrations;
    }

    /** Returns the properties in the bytes of a serializer; empty unless it is Jackson's. */
    Optional<JacksonProperties> propertiesOf(int serializerId, byte[] bytes) {
        return JacksonProperties.of(serialization().serializerByIdentity().apply(serializerId), bytes);
    }

    /**
     * Returns a text that changes with the settings that select and configure serializers; empty if it cannot be determined.
     *
     * @param includesCode whether it also changes with any class of the application
     */
    public Optional<String> describeSetup(boolean includesCode) {
        String text = settings;
        if (text == null) {
            Config config = system.settings().config();
            text = Stream.of(
                            "pekko.actor.serializers",
                            "pekko.actor.serialization-bindings",
                            "pekko.serialization",
                            "uitto.kryo.registrations",
                            "uitto.kryo.former-ids")
                    .filter(config::hasPath)
                    .map(path -> config.getValue(path).render(ConfigRenderOptions.concise()))
                    .collect(Collectors.joining("", "", String.valueOf(prefersBindings)));
            settings = text;
        }
        OptionalLong code =
                includesCode ? ClassPathIndex.checksumOf(system.dynamicAccess().classLoader()) : OptionalLong.of(0);
        return code.isPresent() ? Optional.of(text + code.getAsLong()) : Optional.empty();
    }

    /** Returns a checksum of a value that {@link #fromBinary} has just returned. Unlike its bytes, it is the same for equal values. */
    public long checksum(Object deserialized) {
        return StructuralChecksum.of(deserialized, unchecked);
    }

    private Serialization serialization() {
        Serialization known = serialization;
        if (known == null) {
            known = SerializationExtension.get(system);
            serialization = known;
        }
        return known;
    }
}
