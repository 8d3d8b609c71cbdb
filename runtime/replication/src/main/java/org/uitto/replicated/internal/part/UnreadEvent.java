package org.uitto.replicated.internal.part;

import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;

/**
 * An event of a part that does not run on this node, as it was in the log.
 *
 * @param bytes one value, as {@code ValueCodec} writes it
 * @param index that of its log entry
 * @param outline the event without the application's values, which shows its entity; null if unknown
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record UnreadEvent(
        byte[] bytes,
        ClassShapes schemas,
        long index,
        @Nullable Object outline) {}
