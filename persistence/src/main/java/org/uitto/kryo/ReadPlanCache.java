package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ClassVersions;

/** Finds the {@link SchemaFieldMapping} for the next object, and caches the last one. One per serializer and Kryo instance. */
@SuppressWarnings("ReferenceEquality") // The instances are usually identical, which is faster to test than equality.
final class ReadPlanCache {
    private final Class<?> type;
    private final @Nullable ClassSchema own;
    private final ReadContext context;
    private final SchemaRegistry registry;
    private @Nullable ClassShapes latestSchemas;
    private @Nullable ClassSchema latestSchema;
    private @Nullable SchemaFieldMapping latest;
    private boolean isOtherVersion;
    private int checkedVersionCount;

    ReadPlanCache(Class<?> type, @Nullable ClassSchema own, ReadContext context, SchemaRegistry registry) {
        this.type = type;
        this.own = own;
        this.context = context;
        this.registry = registry;
    }

    /** Returns the plan for the next object; null if the writer's schema is unknown. */
    @Nullable
    SchemaFieldMapping next() {
        ClassShapes schemas = context.schemas();
        if (schemas == null || own == null) {
            return null;
        }
        if (schemas != latestSchemas || latest == null) {
            ClassSchema written = schemas.find(own.id());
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
            requireMigration();
        }
        latest.apply(context);
        return latest;
    }

    /** Only a replica listens for versions. The other readers of events, such as projections, must be able to read any age. */
    private void requireMigration() {
        int count = registry.versions().count();
        if (count != checkedVersionCount && latestSchema != null && context.versionListener() != null) {
            try {
                ClassShapes.of(List.of(latestSchema)).requireMigrations(registry.versions());
            } catch (UnreadableBytesException e) {
                throw new KryoException(e.getMessage());
            }
            checkedVersionCount = count;
        }
    }
}
