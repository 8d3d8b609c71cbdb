package org.uitto.kryo;

import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** Finds the {@link SchemaFieldMapping} for the next object, and caches the last one. One per serializer and Kryo instance. */
@SuppressWarnings("ReferenceEquality") // The instances are usually identical, which is faster to test than equality.
final class ReadPlanCache {
    private final Class<?> type;
    private final @Nullable ClassSchema own;
    private final ReadContext context;
    private final RegistrationTable table;
    private @Nullable ClassShapes latestSchemas;
    private @Nullable ClassSchema latestSchema;
    private @Nullable SchemaFieldMapping latest;

    ReadPlanCache(Class<?> type, @Nullable ClassSchema own, ReadContext context, RegistrationTable table) {
        this.type = type;
        this.own = own;
        this.context = context;
        this.table = table;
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
                latest = SchemaFieldMapping.of(type, own, written, table);
                latestSchema = written;
            }
            latestSchemas = schemas;
        }
        latest.apply(context);
        return latest;
    }
}
