package org.uitto.replicated.internal.machine;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.StoredValue;
import org.uitto.store.internal.rows.Rows;

/** A state that holds values of the application in the form in which they were first serialized. */
public interface StoredValues {

    /** Returns the rows, which hold durable messages and the replies of idempotency keys. */
    Rows rows();

    /** Returns a copy with the result of updates to {@link #rows}. */
    StoredValues withRows(Rows next);

    /** Returns the rows of any state of a group. */
    static Rows rowsOf(@Nullable Object state) {
        return state instanceof StoredValues values ? values.rows() : Rows.EMPTY;
    }

    default Stream<StoredValue> stashedCommands() {
        return Stream.empty();
    }
}
