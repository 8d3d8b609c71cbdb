/** Measures the throughput and latency of a Pekko Persistence journal against the limit of its disk. */
@NullMarked
package org.uitto.laboratory.journalbench;

import org.jspecify.annotations.NullMarked;
