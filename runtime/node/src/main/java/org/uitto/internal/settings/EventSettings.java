package org.uitto.internal.settings;

import java.time.Duration;
import java.util.Optional;

/**
 * The retention settings for committed events.
 *
 * @param scope the groups whose events are retained when the log is compacted
 * @param keep the retention period; empty for unlimited
 */
public record EventSettings(Scope scope, Optional<Duration> keep) {
    /** A selection of groups. */
    public enum Scope {
        NONE,

        /** The entities that have their own events, and the behaviors that were written for the queries of a Pekko journal. */
        AUTO,
        ALL
    }
}
