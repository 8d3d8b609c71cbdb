package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.FieldRemovals;
import org.uitto.kryo.internal.release.FieldRemovals.Successor;
import org.uitto.kryo.internal.release.MigrationRules;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Finds the {@link SchemaFieldMapping} for the next object, and caches the last one. One per serializer and Kryo instance. */
@SuppressWarnings("ReferenceEquality") // The instances are usually identical, which is faster to test than equality.
final class ReadPlanCache {
    private static final int MAX_CACHED_SUCCESSORS = 100;

    private record SuccessorKey(ClassShapes schemas, ClassVersions versions, int versionsSize) {}

    private final Map<SuccessorKey, List<Successor>> successors = new HashMap<>();
    private final Class<?> type;
    private final @Nullable RegisteredType writtenAs;
    private final @Nullable ClassSchema own;
    private final ReadContext context;
    private final SchemaRegistry registry;
    private @Nullable ClassShapes latestSchemas;
    private @Nullable ClassSchema latestSchema;
    private @Nullable SchemaFieldMapping latest;
    private boolean isOtherVersion;
    private @Nullable ClassVersions checkedVersions;
    private int checkedVersionCount;

    ReadPlanCache(
            Class<?> type,
            @Nullable RegisteredType writtenAs,
            @Nullable ClassSchema own,
            ReadContext context,
            SchemaRegistry registry) {
        this.type = type;
        this.writtenAs = writtenAs;
        this.own = own;
        this.context = context;
        this.registry = registry;
    }

    /** Returns the plan for the next object; null if the writer's schema is unknown. */
    @Nullable
    SchemaFieldMapping next() {
        ClassShapes schemas = context.schemas();
        if (schemas == null || own == null || writtenAs == null) {
            return null;
        }
        if (schemas != latestSchemas || latest == null) {
            ClassSchema written = schemas.find(writtenAs.id());
            if (written != null && writtenAs.isNamed() && written != own) {
                requireSameClass(writtenAs, own, written, schemas);
            }
            if (latest == null || written != latestSchema) {
                latest = SchemaFieldMapping.of(type, own, written, registry.table());
                latestSchema = written;
                checkedVersionCount = 0;
                isOtherVersion = written != null && ClassVersions.isOtherVersion(own, written);
                if (written != null && isOtherVersion) {
                    registry.versions().add(written, own);
                }
            }
            latestSchemas = schemas;
        }
        if (isOtherVersion) {
            context.reportOtherVersion(type);
        }
        if (latestSchema != own) {
            requireMigration();
        }
        latest.requireReadable();
        if (!latest.isSame()) {
            requireAllFields(latest);
        }
        return latest;
    }

    /** Refuses data whose writer has removed a field that this release may use. */
    private void requireAllFields(SchemaFieldMapping plan) {
        for (Incompatibility each : plan.incompatibilities()) {
            if (each.kind() == Incompatibility.Kind.DROPPED_FIELD) {
                if (!registry.versions().removals().mayServeDefault(each.classId(), each.part(), visibleVersions())) {
                    throw new KryoException(each.text());
                }
                registry.warnOfRestoredField(each.part() + " of " + type.getName());
            }
        }
    }

    /**
     * Refuses an object that may have missed a migration from a removed field.
     *
     * @param dropped the skipped fields whose values were not the default
     * @param isDefault tests the value of a local field, by its index
     */
    void requireNoSkippedMigration(ClassSchema written, List<FieldSchema> dropped, IntPredicate isDefault) {
        ClassShapes schemas = context.schemas();
        if (own == null || schemas == null || !context.isChecked()) {
            return;
        }
        ClassVersions visible = visibleVersions();
        FieldRemovals removals = registry.versions().removals();
        if (successors.size() >= MAX_CACHED_SUCCESSORS) {
            successors.clear();
        }
        List<Successor> found = successors.computeIfAbsent(
                new SuccessorKey(schemas, visible, visible.size()),
                _ -> visible.removals().successorsIn(written, own, schemas.all()).stream()
                        .filter(each -> !removals.isAccepted(
                                written.id(), each.removed().name(), visible))
                        .toList());
        for (Successor each : found) {
            if (dropped.contains(each.removed())
                    && (each.index() == FieldRemovals.NOT_STORED || isDefault.test(each.index()))
                    && (removals.isEnforced() || visible.removals().isEnforced())) {
                removals.onRefused(written.id(), each.removed().name());
                throw new KryoException(each.refusal());
            }
        }
        for (FieldSchema field : dropped) {
            Optional<String> refusal = written.version() < own.version()
                            && visible.rules().applies(MigrationRules.Rule.NOT_SKIPPED, field, written, own)
                    ? visible.rules().skippedVersion(field.name(), written, own)
                    : Optional.empty();
            if (refusal.isPresent()) {
                removals.onRefused(written.id(), field.name());
                throw new KryoException(refusal.get());
            }
        }
    }

    private ClassVersions visibleVersions() {
        return registry.versions().exchange().visibleTo(context.versionListener());
    }

    /** Rejects the data of another class whose name has the same id, and that of two classes that have evidently swapped their names. */
    private void requireSameClass(RegisteredType name, ClassSchema local, ClassSchema written, ClassShapes schemas) {
        if (!SchemaComparison.isStoredUnder(name, written)) {
            throw new UnknownTypeException(
                    Omission.ofClass(name.id()), KryoFailures.describeUnknown(name.id(), schemas, registry.table()));
        }
        Optional<String> swapped = SchemaComparison.swappedNames(registry, local, written, schemas.all().stream());
        if (swapped.isPresent()) {
            throw new KryoException(swapped.get());
        }
    }

    /** A reader that does not use the value, such as an erasure, has no listener for versions, and must be able to read any age. */
    private void requireMigration() {
        ClassVersions visible = visibleVersions();
        int count = visible.count();
        if ((count != checkedVersionCount || visible != checkedVersions)
                && latestSchema != null
                && context.versionListener() != null) {
            try {
                ClassShapes.of(List.of(latestSchema)).requireMigrations(visible);
            } catch (UnreadableBytesException e) {
                throw new KryoException(e.getMessage());
            }
            checkedVersions = visible;
            checkedVersionCount = count;
        }
    }
}
