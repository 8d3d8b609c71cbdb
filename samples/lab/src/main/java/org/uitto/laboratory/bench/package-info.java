/** Throughput and latency of a cluster on this machine. */
@NullMarked
package org.uitto.laboratory.bench;

import org.jspecify.annotations.NullMarked;
