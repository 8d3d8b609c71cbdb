package org.uitto.testkit;

import org.apache.pekko.annotation.InternalApi;

/** Something that a world will do at a virtual time, unless it is cancelled before. */
@InternalApi
public interface Timed {
    /** Takes it back. True if it had neither happened nor been cancelled before. */
    boolean cancel();

    /** True if it was cancelled. */
    boolean isCancelled();
}
