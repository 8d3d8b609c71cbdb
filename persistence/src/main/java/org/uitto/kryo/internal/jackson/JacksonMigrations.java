package org.uitto.kryo.internal.jackson;

import com.typesafe.config.Config;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.internal.Reflection;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.VersionListener;
import scala.collection.immutable.List$;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag$;

/** Recognizes other versions of a class by their manifests, and records what their migrations change, which reveals one that is removed too early. Thread-safe. */
public final class JacksonMigrations {
    private static final String MIGRATION = "org.apache.pekko.serialization.jackson.JacksonMigration";
    private static final Pattern MANIFEST_VERSION = Pattern.compile("#(\\d{1,9})$");

    /** For each manifest, the migrations of this many values are analyzed. */
    private static final int MAX_SAMPLES = 20;

    private static final int MAX_NAMES_PER_SAMPLE = 10;

    /** The serializer and the manifest of a value. */
    public record Format(Serializer serializer, String manifest) {
        public int version() {
            return versionIn(manifest);
        }

        /** Returns whether another manifest names the same class and version. Version 1 has a suffix only if the class has a migration. */
        public boolean isSameVersion(String other) {
            return manifest.equals(other)
                    || (version() == versionIn(other)
                            && JacksonMapper.classNameIn(manifest).equals(JacksonMapper.classNameIn(other)));
        }
    }

    private final ExtendedActorSystem system;
    private final ClassVersions versions;
    private final JacksonVersionCheck structures;
    private final Map<String, Integer> sampleCounts = new ConcurrentHashMap<>();
    private final Set<String> classesWithMigratedValues = ConcurrentHashMap.newKeySet();

    /** Whether a stored format is newer than the one that this node writes, by these two. */
    private final Map<List<Format>, Boolean> newer = new ConcurrentHashMap<>();

    private final Map<List<Object>, Boolean> lacking = new ConcurrentHashMap<>();
    private final Map<List<Object>, Optional<UnaryOperator<Object>>> transforms = new ConcurrentHashMap<>();

    /** Creates an instance that records its findings in {@code versions}. */
    public JacksonMigrations(ExtendedActorSystem system, ClassVersions versions, JacksonVersionCheck structures) {
        this.structures = structures;
        this.system = system;
        this.versions = versions;
    }

    /**
     * Compares the format of {@code bytes} with that in which this node writes {@code value}, which it has read from them.
     *
     * @param writer serializes a value in the format {@code own}
     * @param listener is notified if the formats differ
     * @return a property that an earlier release has migrated in such bytes, if this one lacks that migration
     */
    public Optional<String> compare(
            Object value,
            byte[] bytes,
            Format stored,
            Format own,
            Function<Object, byte[]> writer,
            @Nullable VersionListener listener) {
        String className = value.getClass().getName();
        String manifest = stored.manifest;
        boolean isNewer = !own.manifest.equals(manifest)
                && newer.computeIfAbsent(List.of(stored, own), _ -> checkIfNewer(stored, own, className));
        boolean isMigrated = !isNewer && versionIn(own.manifest) > versionIn(manifest);
        boolean hasSameSerializer = own.serializer.identifier() == stored.serializer.identifier();
        if (isMigrated) {
            versions.addMigratedManifest(manifest);
        }
        ClassVersions visible = versions.exchange().visibleTo(listener);
        boolean comparesProperties = isMigrated
                ? sampleCounts.getOrDefault(manifest, 0) < MAX_SAMPLES
                : hasSameSerializer && visible.wasMigrated(manifest);
        if (comparesProperties && JacksonMapper.isUsedBy(stored.serializer) && JacksonMapper.isUsedBy(own.serializer)) {
            JacksonProperties before =
                    JacksonProperties.of(stored.serializer, bytes).orElseThrow();
            JacksonProperties after =
                    JacksonProperties.of(own.serializer, writer.apply(value)).orElseThrow();
            // Without the migration, new values get the old manifest again. Only their properties tell them apart.
            Optional<String> unmigrated = before.namesNotSharedWith(after).stream()
                    .filter(name -> !isMigrated && visible.wasMigrated(manifest, name))
                    .findFirst();
            if (unmigrated.isPresent() && !precedesMigration(stored)) {
                return unmigrated;
            } else if (isMigrated) {
                addSample(className, manifest, before, after);
            }
        }
        if (listener != null && !(hasSameSerializer && own.manifest.equals(manifest))) {
            listener.onOtherVersion(className, isNewer);
        } else if (listener != null && listener.comparesValues() && JacksonMapper.isUsedBy(own.serializer)) {
            reportUndeclaredChange(className, own, bytes, writer.apply(value), listener);
        }
        return Optional.empty();
    }

    /** Returns whether this release writes a version, and only reads the next one. It is then older than the migration, and has not removed it. */
    private boolean precedesMigration(Format stored) {
        int version = versionIn(stored.manifest);
        return JacksonMapper.of(stored.serializer)
                .map(mapper -> migrationsIn(mapper.settings(system)).get(JacksonMapper.classNameIn(stored.manifest)))
                .filter(migration -> currentVersionOf(migration) == version
                        && declaredBy(migration, "supportedForwardVersion") > version)
                .isPresent();
    }

    /** Reports data that an alias or a constructor has changed. If a value is gone, a newer class may have written it. */
    private void reportUndeclaredChange(
            String className, Format format, byte[] stored, byte[] current, VersionListener listener) {
        if (!Arrays.equals(stored, current)) {
            JacksonProperties before =
                    JacksonProperties.of(format.serializer, stored).orElseThrow();
            JacksonProperties after =
                    JacksonProperties.of(format.serializer, current).orElseThrow();
            if (!before.values().equals(after.values())) {
                listener.onOtherVersion(className, structures.reportUnknownValues(format.manifest, before, after));
                if (after.hasValuesAddedTo(before)) {
                    structures
                            .namesIn(format.manifest)
                            .forEach(name -> versions.addMigrationInput(format.manifest, name));
                }
            }
        }
    }

    private void addSample(String className, String manifest, JacksonProperties before, JacksonProperties after) {
        List<String> changed = before.namesNotSharedWith(after);
        changed.stream().limit(MAX_NAMES_PER_SAMPLE).forEach(name -> versions.addMigratedProperty(manifest, name));
        if (!changed.isEmpty()) {
            sampleCounts.merge(manifest, 1, Integer::sum);
        } else if (!before.equals(after)) {
            classesWithMigratedValues.add(className);
        }
    }

    /** The migration that reads a manifest decides, because a renamed class counts its versions from the start. Warns if there is none. */
    private boolean checkIfNewer(Format stored, Format own, String className) {
        Optional<JacksonMapper> mapper = JacksonMapper.of(stored.serializer);
        Optional<Object> migration = mapper.map(
                found -> migrationsIn(found.settings(system)).get(JacksonMapper.classNameIn(stored.manifest)));
        boolean isNewer = versionIn(stored.manifest)
                > migration.map(this::currentVersionOf).orElse(versionIn(own.manifest));
        if (isNewer && lacksMigration(stored, className)) {
            LoggerFactory.getLogger(JacksonMigrations.class)
                    .warn(
                            "This node has no JacksonMigration for \"{}\", so it may misread such data, and writes version 1, which nodes with the migration"
                                    + " transform again. Keep a migration with its currentVersion; see docs/reference/class-changes.md.",
                            stored.manifest);
        }
        return isNewer;
    }

    /** Returns whether Jackson data has a version for which its serializer has no migration. Pekko then reads it as version 1. */
    public boolean lacksMigration(Format stored, String className) {
        return stored.manifest.indexOf('#') >= 0
                && lacking.computeIfAbsent(
                        List.of(stored, className),
                        _ -> versionIn(stored.manifest) > 1
                                && JacksonMapper.isUsedBy(stored.serializer)
                                && !hasMigration(stored.serializer, JacksonMapper.classNameIn(stored.manifest))
                                && !hasMigration(stored.serializer, className));
    }

    /** Returns whether Jackson data has a higher version than the migration of its class reads. */
    public boolean isUnsupported(Format stored, String className) {
        return JacksonMapper.of(stored.serializer)
                .map(mapper -> migrationsIn(mapper.settings(system)).get(className))
                .map(migration -> stored.version() > declaredBy(migration, "supportedForwardVersion"))
                .orElseGet(() -> lacksMigration(stored, className));
    }

    /** Returns the version that {@code serializer} writes for a class; 1 unless it is Jackson's and has a migration. */
    public int versionOf(Serializer serializer, String className) {
        return JacksonMapper.of(serializer)
                .map(mapper -> migrationsIn(mapper.settings(system)).get(className))
                .map(this::currentVersionOf)
                .orElse(1);
    }

    private int currentVersionOf(Object migrationClass) {
        return declaredBy(migrationClass, "currentVersion");
    }

    private int declaredBy(Object migrationClass, String method) {
        return (Integer) Reflection.get(create(migrationClass), MIGRATION, method);
    }

    private Object create(Object migrationClass) {
        return system.dynamicAccess()
                .createInstanceFor(migrationClass.toString(), List$.MODULE$.empty(), ClassTag$.MODULE$.AnyRef())
                .get();
    }

    /** Returns what a migration does to the {@code JsonNode} of a value before Jackson reads it as {@code type}; empty if none applies. */
    public Optional<UnaryOperator<Object>> transformOf(Format stored, Class<?> type) {
        return transforms.computeIfAbsent(
                List.of(stored, type),
                _ -> JacksonMapper.of(stored.serializer).flatMap(mapper -> {
                    Map<String, Object> all = migrationsIn(mapper.settings(system));
                    return Optional.ofNullable(all.getOrDefault(
                                    JacksonMapper.classNameIn(stored.manifest), all.get(type.getName())))
                            .filter(migration -> currentVersionOf(migration) != stored.version())
                            .map(migration -> transformBy(create(migration), mapper, stored.version()));
                }));
    }

    private static UnaryOperator<Object> transformBy(Object migration, JacksonMapper mapper, int version) {
        Class<?> base = Stream.<Class<?>>iterate(migration.getClass(), Class::getSuperclass)
                .filter(type -> type.getName().equals(MIGRATION))
                .findFirst()
                .orElseThrow();
        Method transform = Reflection.method(
                base,
                "transform",
                int.class,
                mapper.method("readTree", byte[].class).getReturnType());
        return node -> Reflection.call(transform, migration, version, node);
    }

    /** Returns whether a Jackson serializer has a migration for this class. One that writes no class names has it for a supertype. */
    public boolean hasMigration(String className) {
        return CollectionConverters.asJava(SerializationExtension.get(system).serializerByIdentity()).values().stream()
                .anyMatch(serializer -> hasMigration(serializer, className));
    }

    private boolean hasMigration(Serializer serializer, String className) {
        return JacksonMapper.of(serializer).stream()
                .map(mapper -> mapper.settings(system))
                .anyMatch(settings -> migrationsIn(settings).keySet().stream()
                        .anyMatch(name -> name.equals(className)
                                || (!settings.getBoolean("type-in-manifest") && isSubtype(className, name))));
    }

    private static Map<String, Object> migrationsIn(Config settings) {
        return settings.getObject("migrations").unwrapped();
    }

    private boolean isSubtype(String className, String supertype) {
        ClassLoader loader = system.dynamicAccess().classLoader();
        try {
            return loader.loadClass(supertype).isAssignableFrom(loader.loadClass(className));
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    /** Returns whether a migration of this class has changed values but no properties. Its old data then looks like data without the migration. */
    public boolean hasMigratedValues(String className) {
        return classesWithMigratedValues.contains(className);
    }

    /** Pekko's Jackson serializers append the version of a migration to the class name. */
    static int versionIn(String manifest) {
        Matcher version = MANIFEST_VERSION.matcher(manifest);
        return version.find() ? Integer.parseInt(version.group(1)) : 1;
    }
}
