/** The shop as it was written for Pekko Persistence and Cluster Sharding, before it was ported. */
@NullMarked
package org.uitto.samples.shop.pekko;

import org.jspecify.annotations.NullMarked;
