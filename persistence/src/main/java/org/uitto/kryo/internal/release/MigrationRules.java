package org.uitto.kryo.internal.release;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ConstructorFlow;
import org.uitto.kryo.internal.release.ClassFacts.Kind;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;

/**
 * Decides whether data is refused because a migration is not declared, may have been skipped, or is gone. Uitto 0.8 read such data, and it must
 * still open. So a process that starts from data before protocol version 9 refuses none, and its snapshots record the fields of its classes
 * that break a {@link Rule}. These stay exempt. Thread-safe.
 */
public final class MigrationRules {
    /** The names are stored. */
    public enum Rule {
        /** A constructor does not compute another value for a stored field of its own version. */
        DECLARED,
        /** A value of a lower version has nothing in a removed field. */
        NOT_SKIPPED,
        /** A field that an earlier release has filled is still filled. */
        KEPT
    }

    private final ClassVersions versions;
    private final ClassVersions.LocalClasses classes;
    private volatile boolean hasCurrentGroup;
    private volatile boolean hasOlderGroup;

    MigrationRules(ClassVersions versions, ClassVersions.LocalClasses classes) {
        this.versions = versions;
        this.classes = classes;
    }

    /** Records that this process has a replica, and whether its data is older than protocol version 9. */
    public void onGroup(boolean isOlder) {
        if (isOlder) {
            hasOlderGroup = true;
        } else {
            hasCurrentGroup = true;
        }
    }

    /** Returns whether this process, or the one whose events it reads, applies the rules. */
    boolean areEnforced() {
        return !hasOlderGroup && (hasCurrentGroup || versions.facts().has(Kind.CHECKS_MIGRATIONS, ""));
    }

    /** Returns whether a rule applies to a field in the data of {@code written}, which {@code own} reads. */
    public boolean applies(Rule rule, FieldSchema field, ClassSchema written, ClassSchema own) {
        return areEnforced()
                && Stream.concat(Stream.of(field.name()), field.formerNames().stream())
                        .flatMap(name -> Stream.of(textOf(rule, written.id(), name), textOf(rule, own.id(), name)))
                        .noneMatch(text -> versions.facts().has(Kind.ACCEPTED_MIGRATION, text));
    }

    /** Returns why data with a value in a field that {@code own} has removed breaks {@link Rule#NOT_SKIPPED}. */
    public Optional<String> skippedVersion(String field, ClassSchema written, ClassSchema own) {
        return written.version() >= own.version() || classes.isRemovedWithoutMigration(own.id(), field)
                ? Optional.empty()
                : Optional.of(
                        "Version " + written.version() + " of " + classes.nameOf(own.id())
                                + " may have a value in the removed field " + field + ". Add @NotMigrated(\"" + field
                                + "\") if no field was filled from it. Otherwise run that migration first, and then raise oldestReadable.");
    }

    /** Returns whether the local class certainly no longer computes a field from others. */
    public boolean isNotComputed(FieldSchema field, ClassSchema own) {
        Class<?> type = classes.classOf(own.id());
        return type != null
                && own.parts().stream()
                        .filter(field::isSameField)
                        .anyMatch(local -> !type.isRecord()
                                || !ConstructorFlow.of(type).mayChange(local.name())
                                || own.constantOf(local).isPresent());
    }

    /** Exempts the classes that this process has used, if it has older data. */
    void recordExemptions() {
        if (hasOlderGroup) {
            classes.described().forEach(this::recordExemptions);
        }
    }

    private void recordExemptions(ClassSchema own) {
        own.removedFields().forEach(field -> exempt(Rule.NOT_SKIPPED, own, field));
        Class<?> type = classes.classOf(own.id());
        List<Reading> readings = versions.readings()
                .filter(each -> !each.inputs().isEmpty()
                        && own.equals(classes.local(each.reader().id())))
                .toList();
        for (FieldSchema field : own.parts()) {
            if (type != null && type.isRecord() && ConstructorFlow.of(type).mayChange(field.name())) {
                exempt(Rule.DECLARED, own, field.name());
            }
            if (readings.stream().anyMatch(each -> each.hasOutput(field)) && isNotComputed(field, own)) {
                exempt(Rule.KEPT, own, field.name());
            }
        }
    }

    private void exempt(Rule rule, ClassSchema own, String field) {
        versions.facts().add(Kind.ACCEPTED_MIGRATION, textOf(rule, own.id(), field));
    }

    private static String textOf(Rule rule, int id, String field) {
        return id + " " + field + " " + rule;
    }
}
