package org.uitto.entity;

import java.util.List;
import java.util.Optional;
import org.uitto.kryo.KryoSerializable;

/**
 * A page of a {@link ViewQuery}.
 *
 * @param rows as many as were requested, unless this is the last page
 * @param next the cursor of the next page; empty if this is the last. It has only letters, digits, '-' and '_', and survives restarts and
 *     splits. It is not encrypted, and contains the entity id and the key of the last row
 * @param <Value> the type of the rows' values
 */
public record ViewPage<Value>(List<ViewRow<Value>> rows, Optional<String> next) implements KryoSerializable {
    /** Copies the list. */
    public ViewPage {
        rows = List.copyOf(rows);
    }
}
