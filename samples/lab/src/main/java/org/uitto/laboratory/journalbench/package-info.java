/** Throughput and latency of a Pekko Persistence journal beside the bare limit of its disk. */
@NullMarked
package org.uitto.laboratory.journalbench;

import org.jspecify.annotations.NullMarked;
