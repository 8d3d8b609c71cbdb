/** What a node measures of itself, for Prometheus. */
@NullMarked
package org.uitto.tools.metrics;

import org.jspecify.annotations.NullMarked;
