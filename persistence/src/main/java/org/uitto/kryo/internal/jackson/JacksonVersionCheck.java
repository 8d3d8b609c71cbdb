package org.uitto.kryo.internal.jackson;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.internal.jackson.JacksonDifferences.Difference;
import org.uitto.kryo.internal.jackson.JacksonDifferences.Kind;
import org.uitto.kryo.internal.release.ClassFacts;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.FieldRemovals;
import org.uitto.kryo.internal.release.VersionListener;

/**
 * Records the structure of each Jackson class among the {@link ClassFacts}, and checks stored values against the structures that other releases
 * have recorded under the same manifest. A value is parsed only if such a structure has something that the class lacks. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // The list of facts is identical until they change.
public final class JacksonVersionCheck {
    private static final String SEPARATOR = "\n";
    private static final int MAX_WARNINGS = 100;
    private static final Set<Kind> REFUSED = Set.of(Kind.CHANGED, Kind.MISREAD, Kind.UNKNOWN);

    /** The treatment of a property by the classes of this node. */
    public enum Presence {
        PRESENT,
        REMOVED,
        UNKNOWN
    }

    /** A property whose values this node does not keep; {@link #presenceOf} resolves its key in any release. */
    public record Skipped(String key, String text) {}

    private final ClassVersions versions;
    private final ClassFacts facts;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private final Map<Class<?>, Optional<LocalClass>> classes = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> names = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> formerNames = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> ignoredNames = new ConcurrentHashMap<>();

    public JacksonVersionCheck(ClassVersions versions) {
        this.versions = versions;
        this.facts = versions.facts();
    }

    private record Comparison(List<String> facts, List<JacksonDifferences> differences) {}

    private final class LocalClass {
        final JacksonMapper mapper;
        final Class<?> type;
        final String manifest;
        final String prefix;
        final Map<String, JacksonDifferences> byDescription = new ConcurrentHashMap<>();

        /** Empty until the facts are needed, or if it cannot be determined. */
        volatile String description = "";

        volatile @Nullable Comparison latest;

        LocalClass(JacksonMapper mapper, Object value) {
            this.mapper = mapper;
            this.type = value.getClass();
            this.manifest = Serializers.manifestFor(mapper.serializer(), value);
            this.prefix = prefixOf(type, manifest);
        }

        void describe() {
            try {
                JacksonStructure structure = new JacksonStructure(mapper);
                description = structure.describeWithFormerNames(type);
                names.computeIfAbsent(manifest, _ -> new ConcurrentSkipListSet<>())
                        .addAll(structure.names);
                formerNames
                        .computeIfAbsent(manifest, _ -> new ConcurrentSkipListSet<>())
                        .addAll(structure.formerNames);
                ignoredNames
                        .computeIfAbsent(manifest, _ -> new ConcurrentSkipListSet<>())
                        .addAll(structure.ignoredNames);
                facts.add(ClassFacts.Kind.JACKSON_STRUCTURE, prefix + description);
            } catch (RuntimeException | LinkageError e) {
                LoggerFactory.getLogger(JacksonVersionCheck.class)
                        .warn(
                                "Cannot determine the Jackson properties of {}, so this node does not check its changes. Test them with samples; see docs/reference/class-changes.md.",
                                type.getName(),
                                e);
            }
        }

        List<String> recorded() {
            var _ = facts.all(); // Describes the class.
            List<String> all = facts.find(ClassFacts.Kind.JACKSON_STRUCTURE, prefix);
            return description.isEmpty() ? List.of() : all;
        }

        JacksonDifferences compare(String other) {
            return byDescription.computeIfAbsent(
                    other,
                    _ -> other.equals(description)
                            ? new JacksonDifferences(List.of())
                            : JacksonComparison.of(new JacksonStructure(mapper), other, type));
        }

        List<JacksonDifferences> differences() {
            List<String> known = facts.all();
            Comparison comparison = latest;
            if (comparison == null || comparison.facts != known) {
                List<String> recorded = recorded();
                if (recorded.size() == 1) {
                    facts.addForStoredData(ClassFacts.Kind.JACKSON_STRUCTURE, prefix + description);
                }
                comparison = new Comparison(
                        known,
                        recorded.stream()
                                .map(this::compare)
                                .filter(each ->
                                        each.all.stream().anyMatch(difference -> difference.kind() != Kind.ADDED))
                                .toList());
                latest = comparison;
            }
            return comparison.differences;
        }

        /** Returns why a removal, by this release or by the writer, prevents reading a value. An observed migration has its own check. */
        Optional<String> refusedRemoval(List<Difference> found, ClassVersions visible, boolean isOfValue) {
            if (found.isEmpty()) {
                return Optional.empty();
            }
            List<String> recorded = recorded();
            List<Difference> unobserved = found.stream()
                    .filter(each -> each.kind() != Kind.REMOVED || !visible.isMigrationInput(manifest, each.property()))
                    .toList();
            return Stream.concat(
                            found.stream()
                                    .filter(each -> isOfValue
                                            && each.kind() == Kind.MISSING
                                            && isStillRemoved(each.property(), recorded))
                                    .map(each -> FieldRemovals.missingField(type.getName(), each.property())),
                            JacksonDifferences.skippedMigrations(type, unobserved, recorded))
                    .findFirst();
        }

        /** A name that was only ever ignored is free, and so is one whose declaration a later release has deleted. */
        private static boolean isStillRemoved(String name, List<String> recorded) {
            List<String> later = recorded.stream()
                    .dropWhile(each -> !JacksonStructure.hasProperty(each, name))
                    .dropWhile(each -> !JacksonStructure.hasRemoved(each, name))
                    .toList();
            return !later.isEmpty()
                    && later.stream()
                            .allMatch(each -> JacksonStructure.hasRemoved(each, name)
                                    || JacksonStructure.hasProperty(each, name));
        }

        Skipped skipped(Difference difference) {
            return new Skipped(
                    prefix + String.join(SEPARATOR, difference.path()),
                    String.join(".", difference.path()) + " of " + type.getName());
        }
    }

    private static String prefixOf(Class<?> type, String manifest) {
        return type.getName() + SEPARATOR + JacksonMigrations.versionIn(manifest) + SEPARATOR;
    }

    /** Returns whether a release has recorded this version of a class. Releases on Uitto 0.5 and earlier have not. */
    public boolean isRecorded(Class<?> type, String manifest) {
        return !facts.find(ClassFacts.Kind.JACKSON_STRUCTURE, prefixOf(type, manifest))
                .isEmpty();
    }

    /** Records the class of {@code value}, if its serializer is Jackson's. */
    public void add(Serializer serializer, Object value) {
        var _ = classOf(serializer, value);
    }

    /** Returns the structure of the class of {@code value}; empty unless that is known and its serializer is Jackson's. */
    public String structureOf(Serializer serializer, Object value) {
        Optional<LocalClass> local = classOf(serializer, value);
        var _ = facts.all(); // Describes the class.
        return local.map(found -> found.description).orElse("");
    }

    /** Describes a difference for which {@code type} may refuse values that were written with {@code structure}. */
    public static Optional<String> differenceTo(String structure, Class<?> type, JacksonMapper mapper) {
        return JacksonComparison.of(new JacksonStructure(mapper), structure, type).all.stream()
                .filter(each -> REFUSED.contains(each.kind()) || each.kind() == Kind.MISSING)
                .map(Difference::text)
                .findFirst();
    }

    private Optional<LocalClass> classOf(Serializer serializer, Object value) {
        Optional<LocalClass> known = classes.get(value.getClass());
        return known != null
                ? known
                : classes.computeIfAbsent(value.getClass(), _ -> {
                    Optional<LocalClass> added =
                            JacksonMapper.of(serializer).map(mapper -> new LocalClass(mapper, value));
                    added.ifPresent(local -> facts.defer(local::describe));
                    return added;
                });
    }

    /**
     * Checks a {@code value} that was read from {@code bytes} without a migration.
     *
     * @param own the serializer that {@code writer} uses
     * @return why it is refused
     */
    public Optional<String> check(
            Object value,
            byte[] bytes,
            JacksonMigrations.Format stored,
            Serializer own,
            Function<Object, byte[]> writer,
            JacksonSignature.Writer writtenBy,
            VersionListener listener) {
        LocalClass local = classOf(own, value).orElse(null);
        if (local == null
                || !stored.isSameVersion(local.manifest)
                || local.differences().isEmpty()) {
            return Optional.empty();
        }
        Object tree = JacksonMapper.of(stored.serializer())
                .map(mapper -> writtenBy.applyDefaults(mapper.readTree(bytes)))
                .orElse(List.of());
        List<Difference> found = local.differences().stream()
                .flatMap(each -> each.affecting(tree, () -> local.mapper.readTree(writer.apply(value))).stream())
                .toList();
        List<String> refused = found.stream()
                .filter(each -> REFUSED.contains(each.kind()))
                .map(Difference::text)
                .distinct()
                .toList();
        if (!refused.isEmpty()) {
            return Optional.of(String.join("; ", refused)
                    + ". Declare an old name with @JsonAlias, and a removed property with @Removed; or let a JacksonMigration for "
                    + local.type.getName()
                    + " with a higher currentVersion convert the data. If the data is newer, update this node.");
        }
        Optional<String> removal =
                local.refusedRemoval(found, versions.exchange().visibleTo(listener), true);
        if (removal.isPresent()) {
            return removal;
        }

        return found.stream()
                .filter(each -> listener.mayBeUnconverted()
                        && each.kind() == Kind.REMOVED
                        && versions.exchange().visibleTo(listener).isMigrationInput(local.manifest, each.property()))
                .findFirst()
                .map(each -> "In an earlier release, the code of " + local.type.getName() + " has changed such data. "
                        + ClassVersions.remedy(each.property()));
    }

    /** Returns the properties that another structure of a class has, and that this node discards as declared. It refuses the values of any other. */
    public List<Skipped> droppedFrom(Class<?> type) {
        LocalClass local = classes.getOrDefault(type, Optional.empty()).orElse(null);
        if (local == null) {
            return List.of();
        }
        List<String> recorded = local.recorded();
        return recorded.stream()
                .flatMap(structure -> local.compare(structure).all.stream())
                .filter(each -> each.kind() == Kind.REMOVED || each.kind() == Kind.UNUSED)
                .filter(each -> recorded.stream().noneMatch(other -> JacksonStructure.hasAlias(other, each.property())))
                .map(local::skipped)
                .toList();
    }

    /** Describes the migrations of a class that may have been skipped, judged by its recorded structures alone. */
    public Stream<String> skippedMigrations(Class<?> type) {
        return classes.getOrDefault(type, Optional.empty()).stream()
                .flatMap(local -> local.differences().stream()
                        .flatMap(each -> local.refusedRemoval(each.all, versions, false).stream()));
    }

    Set<String> namesIn(String manifest) {
        return names.getOrDefault(manifest, Set.of());
    }

    /**
     * Returns whether a checked value has lost a property that its class does not declare, and warns of it. Without a recorded
     * structure, nothing tells a rename from a removal that an earlier release has made on purpose.
     */
    public boolean reportUnknownValues(String manifest, JacksonProperties stored, JacksonProperties rewritten) {
        List<String> paths = stored.pathsUnknownTo(rewritten, name -> isDeclared(manifest, name));
        for (String path : paths) {
            String name = rewritten.firstMissingOn(path);
            if (!name.isEmpty()
                    && !JacksonDifferences.ZEROS.containsAll(stored.values().getOrDefault(path, Set.of()))
                    && warned.size() < MAX_WARNINGS
                    && warned.add(manifest + SEPARATOR + name)) {
                LoggerFactory.getLogger(JacksonVersionCheck.class)
                        .warn(
                                "Stored data of {} has a value in the property {}, which this release skips. If it was renamed, add @JsonAlias before the data is written again; if it was removed, list it in @Removed; if it is new, update this node.",
                                manifest,
                                name);
            }
        }
        return !paths.isEmpty();
    }

    /** An ignored name counts only if a recorded structure has that property. Otherwise no snapshot names it as removed. */
    private boolean isDeclared(String manifest, String name) {
        return formerNames.getOrDefault(manifest, Set.of()).contains(name)
                || (ignoredNames.getOrDefault(manifest, Set.of()).contains(name)
                        && classes.values().stream()
                                .flatMap(Optional::stream)
                                .filter(local -> local.manifest.equals(manifest))
                                .flatMap(local -> local.recorded().stream())
                                .anyMatch(structure -> JacksonStructure.hasProperty(structure, name)));
    }

    /** Returns the class that a {@link Skipped#key} starts at. */
    public static String classNameIn(String key) {
        return key.substring(0, key.indexOf(SEPARATOR));
    }

    /** Resolves a {@link Skipped#key} in {@code type}. */
    public static Presence presenceOf(String key, Class<?> type, JacksonMapper mapper) {
        JacksonStructure structure = new JacksonStructure(mapper);
        JacksonStructure.Declared place = structure.declared(type);
        for (String name : key.lines().skip(2).toList()) {
            JacksonStructure.Declared part = JacksonStructure.isScalar(place)
                    ? null
                    : structure.partsOf(place, true).get(name);
            if (part == null) {
                return structure.ignoredNamesOf(place).contains(name) ? Presence.REMOVED : Presence.UNKNOWN;
            }
            place = part;
        }
        return Presence.PRESENT;
    }
}
