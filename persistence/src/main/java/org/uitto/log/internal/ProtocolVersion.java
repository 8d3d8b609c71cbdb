package org.uitto.log.internal;

import org.uitto.log.Configuration;

/**
 * What nodes write and say, as a small number. A group agrees on one by an operator's word, see {@link Configuration#version()}: until then
 * its nodes write and say nothing for good that an earlier version could not go on with.
 */
public final class ProtocolVersion {
    /** Uitto 0.1, which knows nothing of versions; and what every group begins with. */
    public static final int FIRST = 1;

    /** Uitto 0.2: class descriptions in messages, chunked messages, and states of any size. */
    public static final int SECOND = 2;

    /** The formats that were added after Uitto 0.2. */
    public static final int THIRD = 3;

    /** The latest version that this node supports. */
    public static final int PRESENT = THIRD;

    private ProtocolVersion() {}
}
