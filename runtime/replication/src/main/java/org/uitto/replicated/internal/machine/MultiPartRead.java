package org.uitto.replicated.internal.machine;

import java.util.function.BiFunction;

/** A read that is sent to one part of a shared log, and also reads other parts at the same moment. */
public interface MultiPartRead {
    /**
     * Returns the command that its own part receives.
     *
     * @param parts runs a read in the named part, and returns the message of its reply. Valid only while the replica
     *     serves this read
     */
    Object withParts(BiFunction<String, Object, Object> parts);
}
