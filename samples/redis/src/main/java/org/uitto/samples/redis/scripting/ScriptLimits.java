package org.uitto.samples.redis.scripting;

import java.time.Duration;

/**
 * The resources that one run of a script may use.
 *
 * @param time the CPU time
 * @param memoryBytes the estimated size of its reachable values, its writes and its reply
 */
public record ScriptLimits(Duration time, long memoryBytes) {}
