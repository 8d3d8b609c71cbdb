package org.uitto.kryo.internal.release;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * The highest {@code @SchemaVersion} of each class that an older release has found in data or in a command. They are {@link ClassFacts},
 * because such a release writes those values again with its own version. Thread-safe.
 */
public final class HighestVersions {
    private record Parsed(List<String> facts, Map<Integer, Integer> byClassId) {}

    private final ClassFacts facts;
    private final ClassVersions.LocalClasses registry;
    private volatile Parsed parsed = new Parsed(List.of(), Map.of());

    HighestVersions(ClassFacts facts, ClassVersions.LocalClasses registry) {
        this.facts = facts;
        this.registry = registry;
    }

    /** Records a version of a class if it is higher than all that are known. */
    public void record(int classId, int version) {
        if (version > of(classId)) {
            facts.add(ClassFacts.Kind.HIGHER_VERSION, classId + " " + version);
        }
    }

    /** Returns the highest version of a class: this release's own, or a recorded one. */
    public int of(int classId) {
        return Math.max(ownVersionOf(classId), recorded().getOrDefault(classId, 1));
    }

    /** Returns whether this release has a class, but not its highest version. */
    public boolean isOutdated(int classId) {
        return recorded().getOrDefault(classId, 1) > ownVersionOf(classId);
    }

    /** Returns the ids of the {@linkplain #isOutdated outdated} classes. */
    public List<Integer> outdated() {
        Map<Integer, Integer> all = recorded();
        return all.isEmpty()
                ? List.of()
                : all.keySet().stream().filter(this::isOutdated).toList();
    }

    /** Describes why an older version of a class writes nothing, as the predicate of a sentence about a release. */
    public String describe(int classId, int olderVersion) {
        return "has version " + olderVersion + " of " + registry.nameOf(classId)
                + ", and could overwrite values of version "
                + of(classId) + ". Finish the rolling update. To roll back, deploy the older code with @SchemaVersion("
                + of(classId) + "); see docs/reference/releases.md.";
    }

    /** Returns {@link Integer#MAX_VALUE} for a class that this release lacks, and so cannot write. */
    public int ownVersionOf(int classId) {
        ClassSchema own = registry.local(classId);
        return own == null ? Integer.MAX_VALUE : own.version();
    }

    @SuppressWarnings("ReferenceEquality") // The list is identical until the facts change.
    private Map<Integer, Integer> recorded() {
        List<String> known = facts.known();
        Parsed latest = parsed;
        if (latest.facts != known) {
            Map<Integer, Integer> byClassId = new TreeMap<>();
            for (String text : facts.find(ClassFacts.Kind.HIGHER_VERSION, "")) {
                String[] numbers = text.split(" ", -1);
                byClassId.merge(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]), Math::max);
            }
            latest = new Parsed(known, byClassId);
            parsed = latest;
        }
        return latest.byClassId;
    }
}
