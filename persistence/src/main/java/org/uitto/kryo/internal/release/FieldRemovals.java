package org.uitto.kryo.internal.release;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.kryo.internal.release.ClassFacts.Kind;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldMatching;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Finds the removals of fields that may hide a skipped migration: the data with the removed field is older than another field. Uitto 0.5 read
 * such data, so the removals that an application has before protocol version 6 are accepted permanently. Thread-safe.
 */
public final class FieldRemovals {
    /** The index of a field that the data lacks. */
    public static final int NOT_STORED = -1;

    /**
     * A field that a skipped release may have filled from a removed one.
     *
     * @param index its index in the local class, if the data has it. Then only its default value needs the migration
     * @param refusal the error message
     */
    public record Successor(FieldSchema removed, int index, String refusal) {}

    private final ClassVersions versions;
    private final ClassVersions.LocalClasses classes;
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private volatile boolean hasUpgradedGroup;
    private volatile boolean hasOlderGroup;
    private volatile boolean hasAccepted;

    FieldRemovals(ClassVersions versions, ClassVersions.LocalClasses classes) {
        this.versions = versions;
        this.classes = classes;
    }

    /** Records that this process has a replica with protocol version 6. */
    public void onUpgradedGroup() {
        hasUpgradedGroup = true;
    }

    /** Records that this process has a replica with an earlier version, and accepts the removals of its classes. */
    public void onOlderGroup() {
        hasOlderGroup = true;
        classes.forEachRemovedField(this::accept);
    }

    /** Records the removed fields of a local class. Version 6 needs that too, because a peer may have been running since before the upgrade. */
    public void declare(int id, List<String> fields) {
        fields.forEach(field -> versions.facts().add(Kind.DECLARED_REMOVAL, id + " " + field));
    }

    private void accept(int id, String field) {
        versions.facts().add(Kind.ACCEPTED_REMOVAL, id + " " + field);
        hasAccepted = true;
    }

    /** Returns whether this process has accepted a removal, which a snapshot must record. */
    public boolean hasAccepted() {
        return hasAccepted;
    }

    /** Returns whether this process, or the one whose events it reads, refuses data with a {@link Successor}. */
    public boolean isEnforced() {
        return !hasOlderGroup && (hasUpgradedGroup || versions.facts().has(Kind.CHECKS_REMOVALS, ""));
    }

    /** Returns whether a removal is older than protocol version 6, by the facts of {@code visible}. */
    public boolean isAccepted(int id, String field, ClassVersions visible) {
        if (hasOlderGroup) {
            accept(id, field);
        }
        return hasOlderGroup || isRecorded(Kind.ACCEPTED_REMOVAL, id, field, visible);
    }

    /** Returns whether only Uitto 0.5 or earlier has run without a field that this release has. It served the default, so that data must still open. */
    public boolean mayServeDefault(int id, String field, ClassVersions visible) {
        return !isRecorded(Kind.DECLARED_REMOVAL, id, field, visible) && isAccepted(id, field, visible);
    }

    private boolean isRecorded(Kind kind, int id, String field, ClassVersions visible) {
        return visible.facts().find(kind, "").stream()
                .map(fact -> fact.split(" ", 2))
                .anyMatch(fact -> fact[1].equals(field) && isSameClass(Integer.parseInt(fact[0]), id));
    }

    /** Records that data was refused for the lack of this field, so that it can still be restored. */
    public void onRefused(int id, String field) {
        refused.add(classes.nameOf(id) + " " + field);
    }

    boolean wasRefused(int id, String field) {
        return refused.contains(classes.nameOf(id) + " " + field);
    }

    /** Records the fields that are newer than those of {@code written}, because converted data no longer shows that. */
    void recordAdditions(ClassSchema written, ClassSchema own) {
        // Without the removed fields, so that reading an old event never makes a release refuse states that it has
        // served.
        String older = written.parts().stream()
                .filter(field -> own.parts().stream().anyMatch(field::isSameField))
                .map(FieldSchema::name)
                .collect(Collectors.joining(" "));
        addedTo(written, own)
                .filter(_ -> own.id() >= RegisteredType.FIRST_USER_ID)
                .forEach(field -> versions.facts().add(Kind.ADDED_FIELD, own.id() + " " + field.name() + " " + older));
    }

    /**
     * Returns the successors of the fields of {@code written} that {@code own} has removed without {@code @NotMigrated}.
     *
     * @param stored the schemas that are stored with it
     */
    public List<Successor> successorsIn(ClassSchema written, ClassSchema own, Collection<ClassSchema> stored) {
        List<Successor> found = new ArrayList<>();
        FieldMatching matching = new FieldMatching(own, written);
        for (int i = 0; i < written.parts().size(); i++) {
            FieldSchema removed = written.parts().get(i);
            if (matching.target(i) != FieldMatching.NONE
                    || !own.removed().contains(removed.name())
                    || classes.isRemovedWithoutMigration(own.id(), removed.name())) {
                continue;
            }
            addedTo(written, own)
                    .filter(field -> !wasRemovedBefore(removed, field, own, stored))
                    .forEach(field -> found.add(successor(own, removed, NOT_STORED, field.name())));
            addedToRelatives(written, stored).forEach(name -> found.add(successor(own, removed, NOT_STORED, name)));
            IntStream.range(0, own.parts().size())
                    .filter(j ->
                            matching.isStored(j) && mayBeUnfilled(own.parts().get(j), removed, own))
                    .forEach(j -> found.add(
                            successor(own, removed, j, own.parts().get(j).name())));
        }
        return found;
    }

    /** Describes the migrations that may have been skipped, judged by the {@code stored} schemas alone. One that was observed has not been. */
    public List<String> skippedMigrations(Collection<ClassSchema> stored) {
        List<String> found = new ArrayList<>();
        for (ClassSchema written : stored) {
            ClassSchema own = written.id() < RegisteredType.FIRST_USER_ID ? null : classes.local(written.id());
            if (own != null && written.version() >= own.oldestReadable()) {
                successorsIn(written, own, stored).stream()
                        .filter(each -> !isAccepted(written.id(), each.removed.name(), versions)
                                && !wasMigrated(each.removed, own))
                        .forEach(each -> found.add(each.refusal));
            }
        }
        return found;
    }

    private boolean wasMigrated(FieldSchema removed, ClassSchema own) {
        return versions.readings().anyMatch(each -> isSameClass(each.reader().id(), own.id()) && each.hasInput(removed))
                || versions.facts().find(Kind.MIGRATION_INPUT, "").stream()
                        .anyMatch(fact -> fact.endsWith(" " + removed.name()));
    }

    private Successor successor(ClassSchema own, FieldSchema removed, int index, String name) {
        return new Successor(removed, index, skippedMigration(classes.nameOf(own.id()), removed.name(), name));
    }

    private static Stream<FieldSchema> addedTo(ClassSchema written, ClassSchema own) {
        FieldMatching matching = new FieldMatching(own, written);
        return IntStream.range(0, own.parts().size())
                .filter(i -> !matching.isStored(i))
                .mapToObj(own.parts()::get)
                .filter(field -> !written.removed().contains(field.name()));
    }

    /** Returns whether a version of the class had neither field, so that none had both. */
    private boolean wasRemovedBefore(
            FieldSchema removed, FieldSchema added, ClassSchema own, Collection<ClassSchema> stored) {
        return Stream.concat(stored.stream(), versions.readings().map(Reading::reader))
                .anyMatch(version -> isSameClass(version.id(), own.id())
                        && version.removed().contains(removed.name())
                        && version.parts().stream()
                                .noneMatch(field -> field.isSameField(removed) || field.isSameField(added)));
    }

    /** A declared or an observed migration has its own, exact check. */
    private boolean mayBeUnfilled(FieldSchema field, FieldSchema removed, ClassSchema own) {
        return own.oldestReadable() == 1
                && versions.readings()
                        .noneMatch(each -> isSameClass(each.reader().id(), own.id())
                                && each.hasInput(removed)
                                && !each.hasOutput(removed))
                && Stream.concat(Stream.of(field.name()), field.formerNames().stream())
                        .flatMap(name -> versions.facts().find(Kind.ADDED_FIELD, own.id() + " " + name + " ").stream())
                        .flatMap(older -> Stream.of(older.split(" ", -1)))
                        .anyMatch(name -> name.equals(removed.name())
                                || removed.formerNames().contains(name));
    }

    /** A constructor can move a value between the classes that its own contains. */
    private Stream<String> addedToRelatives(ClassSchema written, Collection<ClassSchema> stored) {
        List<ClassSchema> ofApplication = stored.stream()
                .filter(schema -> schema.id() >= RegisteredType.FIRST_USER_ID)
                .toList();
        Set<Integer> ids = new HashSet<>(Set.of(written.id()));
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = ids.addAll(ofApplication.stream()
                    .filter(schema -> declaredBy(schema, ofApplication).anyMatch(ids::contains))
                    .map(ClassSchema::id)
                    .toList());
        }
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = ids.addAll(ofApplication.stream()
                    .filter(schema -> ids.contains(schema.id()))
                    .flatMap(schema -> declaredBy(schema, ofApplication))
                    .toList());
        }
        return ofApplication.stream()
                .filter(schema -> ids.contains(schema.id()) && !isSameClass(schema.id(), written.id()))
                .flatMap(schema -> Stream.ofNullable(classes.local(schema.id()))
                        .flatMap(own -> addedTo(schema, own))
                        .map(field -> field.name() + " of " + classes.nameOf(schema.id())));
    }

    /** A schema has no id for an interface, so the local class shows which of {@code stored} such a field may hold. */
    private Stream<Integer> declaredBy(ClassSchema schema, List<ClassSchema> stored) {
        List<Integer> ids = schema.parts().stream()
                .flatMapToInt(FieldSchema::declaredIds)
                .boxed()
                .toList();
        return !ids.contains(FieldSchema.ANY_CLASS)
                ? ids.stream()
                : Stream.concat(
                        ids.stream(), stored.stream().map(ClassSchema::id).filter(id -> {
                            Class<?> part = classes.classOf(id);
                            return part != null && classes.declaresSupertypeOf(schema.id(), part);
                        }));
    }

    private boolean isSameClass(int id, int otherId) {
        return classes.nameOf(id).equals(classes.nameOf(otherId));
    }

    /** Returns the error message for a value in the field {@code removed}, next to none in {@code added}. */
    public static String skippedMigration(String className, String removed, String added) {
        return "A migration to the newer field " + added + " may have been skipped. Restore the field " + removed
                + " with that code, or else add @NotMigrated(\"" + removed + "\") to " + className + ".";
    }

    /** Returns the error message for data whose writer has removed a field that the reader has. */
    public static String missingField(String className, String field) {
        return "A release has removed " + field
                + ", and has written data without it. Delete that field, or accept its default with @Removed(\"" + field
                + "\") on " + className + ".";
    }
}
