package org.uitto.kryo;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.jackson.JacksonMapper;
import org.uitto.kryo.internal.jackson.JacksonMessageCheck;
import org.uitto.kryo.internal.jackson.JacksonMigrations.Format;
import org.uitto.kryo.internal.jackson.JacksonSignature;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionListener;

/**
 * Refuses a value of another serializer than Kryo that its class has not read whole. A Jackson value is checked only if its {@link
 * JacksonSignature} is not the reader's own: a message by its content, and a stored value by the recorded structures, and also by its content
 * if those may not show all properties. Thread-safe.
 */
final class DelegatedValueCheck {
    private final SerializerBindings bindings;
    private final SchemaRegistry registry;
    private final ClassVersions versions;
    private final JacksonMessageCheck contentCheck;
    private final Map<Class<?>, JacksonSignature> signatures = new ConcurrentHashMap<>();
    private final Map<Class<?>, ClassShapes> schemas = new ConcurrentHashMap<>();

    DelegatedValueCheck(ExtendedActorSystem system, SerializerBindings bindings, SchemaRegistry registry) {
        this.bindings = bindings;
        this.registry = registry;
        this.versions = registry.versions();
        this.contentCheck = new JacksonMessageCheck(system);
    }

    /** Returns the signature of a class that is bound to Jackson, and otherwise nothing. */
    ClassShapes schemasOf(Class<?> type) {
        ClassShapes known = schemas.get(type);
        if (known == null) {
            Serializer bound = bindings.boundTo(type);
            known = bound != null && JacksonMapper.isUsedBy(bound)
                    ? registry.intern(
                            ClassShapes.of(List.of(signatureOf(type, bound).schema())))
                    : ClassShapes.NONE;
            schemas.put(type, known);
        }
        return known;
    }

    /** @param reader serves for a class that is no longer bound to Jackson */
    private JacksonSignature signatureOf(Class<?> type, Serializer reader) {
        JacksonSignature known = signatures.get(type);
        if (known == null) { // Outside of the map's lock, because it may initialize the application's classes.
            JacksonMapper mapper = Optional.ofNullable(bindings.boundTo(type))
                    .flatMap(JacksonMapper::of)
                    .or(() -> JacksonMapper.of(reader))
                    .orElseThrow();
            known = new JacksonSignature(mapper, type, () -> bindings.describeSetup(true), registry::intern);
            signatures.put(type, known);
        }
        return known;
    }

    /** Checks a {@code value} that was read from {@code bytes}. */
    void check(Object value, Format stored, byte[] bytes, ClassShapes writtenAs, ReadMode mode)
            throws UnreadableBytesException {
        boolean isMessage = mode.equals(ReadMode.MESSAGE);
        VersionListener listener = mode instanceof VersionListener found ? found : null;
        // Without a record, the application may have deleted the migration under Uitto 0.5, and its data must still
        // open.
        if (bindings.migrations().lacksMigration(stored, value.getClass().getName())
                && (isMessage
                        || (listener != null
                                && bindings.versionCheck().isRecorded(value.getClass(), stored.manifest())))) {
            throw new UnreadableBytesException(
                    "This release has no JacksonMigration for \"" + stored.manifest()
                            + "\", and would read it as version 1. Deploy one whose migration has that currentVersion or supportedForwardVersion; see docs/reference/class-changes.md",
                    null);
        }
        if (JacksonMapper.isUsedBy(stored.serializer())
                && (isMessage || (listener != null && bindings.delegateFor(value) != null))) {
            JacksonSignature own = signatureOf(value.getClass(), stored.serializer());
            boolean isSameVersion = stored.isSameVersion(bindings.manifestOf(stored.serializer(), value));
            if (!isSameVersion || !own.isIn(writtenAs::find)) {
                JacksonSignature.Writer writer = own.writerOf(stored.manifest(), writtenAs::find);
                checkStructure(value, stored, bytes, writer, listener);
                compareVersion(value, stored, bytes, listener);
                Optional<UnaryOperator<Object>> transform = isSameVersion
                        ? Optional.of(UnaryOperator.identity()).filter(_ -> isMessage || writer.isOpaque())
                        : bindings.migrations().transformOf(stored, value.getClass());
                refuseIf(transform.flatMap(each -> contentCheck.check(
                        value, stored.serializer(), bytes, each, writer, isMessage || !isSameVersion)));
                return;
            }
        }
        compareVersion(value, stored, bytes, listener);
    }

    private void checkStructure(
            Object value,
            Format stored,
            byte[] bytes,
            JacksonSignature.Writer writer,
            @Nullable VersionListener listener)
            throws UnreadableBytesException {
        Serializer own = bindings.delegateFor(value);
        if (listener != null && own != null) {
            refuseIf(bindings.versionCheck()
                    .check(value, bytes, stored, own, written -> bindings.toBinary(own, written), writer, listener));
        }
    }

    /**
     * Compares the version of {@code value} with the one that this node writes.
     *
     * @param listener is notified if this node would write it with another serializer or manifest
     * @throws UnreadableBytesException if the class lacks the migration that an earlier release had for such bytes, or gives varying results
     */
    private void compareVersion(Object value, Format stored, byte[] bytes, @Nullable VersionListener listener)
            throws UnreadableBytesException {
        String manifest = stored.manifest();
        if (listener == null && !versions.wasMigrated(manifest)) {
            return;
        }
        Serializer serializer = bindings.delegateFor(value);
        if (serializer == null) {
            return;
        }
        bindings.versionCheck().add(serializer, value);
        Function<Object, byte[]> writer = written -> bindings.toBinary(serializer, written);
        Format own = new Format(serializer, bindings.manifestOf(serializer, value));
        if (listener != null
                && JacksonMapper.isUsedBy(stored.serializer())
                && (listener.comparesValues()
                        || !own.equals(stored)
                        || versions.repeatedReads().hasDiffered(subjectOf(manifest)))
                && !Arrays.equals(bytes, writer.apply(value))) {
            requireRepeatable(
                    manifest, () -> bindings.fromBinary(stored.serializer().identifier(), manifest, bytes));
        }
        Optional<String> unmigrated = bindings.migrations().compare(value, bytes, stored, own, writer, listener);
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
        refuseIf(versions.repeatedReads().refusal(subjectOf(manifest), read, this::isSame));
    }

    private static void refuseIf(Optional<String> refusal) throws UnreadableBytesException {
        if (refusal.isPresent()) {
            throw new UnreadableBytesException(refusal.get(), null);
        }
    }

    private static String subjectOf(String manifest) {
        return "a property of \"" + manifest + "\"";
    }

    private boolean isSame(Object first, Object second) {
        Serializer serializer = Objects.requireNonNull(bindings.delegateFor(first));
        return bindings.isUnchecked(first.getClass().getName())
                || bindings.checksum(first) == bindings.checksum(second)
                || Arrays.equals(bindings.toBinary(serializer, first), bindings.toBinary(serializer, second));
    }
}
