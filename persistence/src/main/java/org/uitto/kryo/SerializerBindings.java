package org.uitto.kryo;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
import org.uitto.kryo.internal.jackson.JacksonMessageCheck;
import org.uitto.kryo.internal.jackson.JacksonMigrations;
import org.uitto.kryo.internal.jackson.JacksonMigrations.Format;
import org.uitto.kryo.internal.jackson.JacksonProperties;
import org.uitto.kryo.internal.jackson.JacksonVersionCheck;
import org.uitto.kryo.internal.jackson.WrappedValue;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionListener;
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
    private final ClassVersions versions;
    private final boolean prefersBindings;
    private final Set<String> unchecked;
    private final Map<Class<?>, Optional<Serializer>> delegates = new ConcurrentHashMap<>();
    private final Map<Class<?>, Optional<Serializer>> enabled = new ConcurrentHashMap<>();

    private final JacksonCache jackson = new JacksonCache();
    private final JacksonMigrations migrations;
    private final JacksonVersionCheck versionCheck;
    private final JacksonMessageCheck messageCheck;

    /** The settings in {@link #describeSetup}, rendered on first use. */
    private volatile @Nullable String settings;

    /** Looked up on first use, because Pekko creates this object while it initializes the extension. */
    private volatile @Nullable Serialization serialization;

    SerializerBindings(ExtendedActorSystem system, RegistrationTable table, ClassVersions versions) {
        this.versions = versions;
        this.system = system;
        this.table = table;

        this.versionCheck = new JacksonVersionCheck(versions);
        this.messageCheck = new JacksonMessageCheck(system);
        this.migrations = new JacksonMigrations(system, versions, versionCheck);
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

    /**
     * Checks a result of {@link #fromBinary}, or the content of a wrapper, for data of another release.
     *
     *  @throws UnreadableBytesException if the class may have misread the bytes
     */
    public void checkRead(Object value, int serializerId, String manifest, byte[] bytes, ReadMode mode)
            throws UnreadableBytesException {
        Serializer serializer = serialization().serializerByIdentity().apply(serializerId);
        WrappedValue content = WrappedValue.in(value, serializer, bytes);
        if (content != null) {
            checkRead(content.value(), content.serializerId(), content.manifest(), content.bytes(), mode);
            return;
        }
        boolean isMessage = mode.equals(ReadMode.MESSAGE);
        VersionListener listener = mode instanceof VersionListener found ? found : null;
        // Without a record, the application may have deleted the migration under Uitto 0.5, and its data must still
        // open.
        if (migrations.lacksMigration(
                        new Format(serializer, manifest), value.getClass().getName())
                && (isMessage || (listener != null && versionCheck.isRecorded(value.getClass(), manifest)))) {
            throw new UnreadableBytesException(
                    "This release has no JacksonMigration for \"" + manifest
                            + "\", and would read it as version 1. Deploy one whose migration has that currentVersion or supportedForwardVersion; see docs/reference/class-changes.md",
                    null);
        }
        compareVersion(value, serializerId, manifest, bytes, listener);
        if (JacksonMapper.isUsedBy(serializer) && (isMessage || (listener != null && delegateFor(value) != null))) {
            Optional<UnaryOperator<Object>> transform = manifest.equals(manifestOf(serializer, value))
                    ? Optional.of(UnaryOperator.identity())
                            .filter(_ -> isMessage || versionCheck.isOpaque(serializer, value))
                    : migrations.transformOf(new Format(serializer, manifest), value.getClass());
            Optional<String> refusal = transform.flatMap(each -> messageCheck.check(value, serializer, bytes, each));
            if (refusal.isPresent()) {
                throw new UnreadableBytesException(refusal.get(), null);
            }
        }
    }

    /**
     * Compares the version of {@code value}, a result of {@link #fromBinary}, with the one that this node writes.
     *
     * @param listener is notified if this node would write it with another serializer or manifest
     * @throws UnreadableBytesException if the class misreads such bytes, or lacks the migration that an earlier release had for them
     */
    public void compareVersion(
            Object value, int serializerId, String manifest, byte[] bytes, @Nullable VersionListener listener)
            throws UnreadableBytesException {
        if (listener == null && !versions.wasMigrated(manifest)) {
            return;
        }
        Serializer serializer = delegateFor(value);
        if (serializer == null) {
            return;
        }
        Format stored = new Format(serialization().serializerByIdentity().apply(serializerId), manifest);
        Function<Object, byte[]> writer = written -> toBinary(serializer, written);
        Optional<String> refusal = listener == null
                ? Optional.empty()
                : versionCheck.check(value, bytes, stored, serializer, writer, listener);
        if (refusal.isPresent()) {
            throw new UnreadableBytesException(refusal.get(), null);
        }
        Format own = new Format(serializer, manifestOf(serializer, value));
        if (listener != null
                && JacksonMapper.isUsedBy(stored.serializer())
                && (listener.comparesValues()
                        || !own.equals(stored)
                        || versions.repeatedReads().hasDiffered(subjectOf(manifest)))
                && !Arrays.equals(bytes, writer.apply(value))) {
            requireRepeatable(manifest, () -> fromBinary(serializerId, manifest, bytes));
        }
        Optional<String> unmigrated = migrations.compare(value, bytes, stored, own, writer, listener);
        if (unmigrated.isPresent()) {
            throw new UnreadableBytesException(
                    "An earlier release has migrated \"" + manifest + "\", but this one would not migrate its property "
                            + unmigrated.get()
                            + ". Restore its JacksonMigration in pekko.serialization.jackson.migrations; see docs/reference/class-changes.md",
                    null);
        }
    }

    /** Refuses stored Jackson data, which its class changes, if that has another result each time. */
    void requireRepeatable(String manifest, Callable<Object> read) throws UnreadableBytesException {
        Optional<String> refusal = versions.repeatedReads().refusal(subjectOf(manifest), read, this::isSame);
        if (refusal.isPresent()) {
            throw new UnreadableBytesException(refusal.get(), null);
        }
    }

    private static String subjectOf(String manifest) {
        return "a property of \"" + manifest + "\"";
    }

    private boolean isSame(Object first, Object second) {
        Serializer serializer = Objects.requireNonNull(delegateFor(first));
        return isUnchecked(first.getClass().getName())
                || checksum(first) == checksum(second)
                || Arrays.equals(toBinary(serializer, first), toBinary(serializer, second));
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
