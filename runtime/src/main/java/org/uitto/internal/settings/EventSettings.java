package org.uitto.internal.settings;

import java.time.Duration;
import java.util.Optional;

/**
 * The retention settings for committed events.
 *
 * @param isKept whether events are retained when the log is compacted
 * @param keep the retention period; empty for unlimited
 */
public record EventSettings(boolean isKept, Optional<Duration> keep) {}
