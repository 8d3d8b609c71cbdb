/** A node's monitoring endpoints: Prometheus metrics and health probes. */
@NullMarked
package org.uitto.tools.metrics;

import org.jspecify.annotations.NullMarked;
