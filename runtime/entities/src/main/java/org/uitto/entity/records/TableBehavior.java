package org.uitto.entity.records;

import org.uitto.entity.EntityContext;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.internal.behavior.StateClassProvider;

/** The behavior of the records of a table, which takes their class as an argument. */
final class TableBehavior<T> extends RecordBehavior<T> implements StateClassProvider {
    TableBehavior(EntityContext<RecordCommand<T>> context, Class<T> table) {
        super(context, table);
    }

    @Override
    public Class<?> declaredStateClass() {
        return recordClass;
    }

    /** The behavior of a table with {@link KeepEvents}, which Uitto reads from the class of a behavior. */
    @KeepEvents
    static final class WithHistory<T> extends RecordBehavior<T> implements StateClassProvider {
        WithHistory(EntityContext<RecordCommand<T>> context, Class<T> table) {
            super(context, table);
        }

        @Override
        public Class<?> declaredStateClass() {
            return recordClass;
        }
    }
}
