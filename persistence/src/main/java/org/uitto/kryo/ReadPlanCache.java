package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ClassVersions;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Finds the {@link SchemaFieldMapping} for the next object, and caches the last one. One per serializer and Kryo instance. */
@SuppressWarnings("ReferenceEquality") // The instances are usually identical, which is faster to test than equality.
final class ReadPlanCache {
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
                    registry.warnOfRestoredFields(written, own);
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
        return latest;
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
        ClassVersions visible = registry.versions().exchange().visibleTo(context.versionListener());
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
