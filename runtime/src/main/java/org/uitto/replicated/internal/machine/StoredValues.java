package org.uitto.replicated.internal.machine;

import java.util.stream.Stream;
import org.uitto.kryo.StoredValue;
import org.uitto.store.internal.rows.Rows;

/** A state that holds values of the application in the form in which they were first serialized. */
public interface StoredValues {

    /** Returns the rows, which hold durable messages and the replies of idempotency keys. */
    Rows rows();

    default Stream<StoredValue> stashedCommands() {
        return Stream.empty();
    }
}
