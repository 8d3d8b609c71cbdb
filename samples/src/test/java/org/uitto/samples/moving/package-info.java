/** Accounts of Pekko Cluster Sharding, written by real persistent actors into a real database, move to Uitto; docs/guide/importing-events.md shows how. */
@NullMarked
package org.uitto.samples.moving;

import org.jspecify.annotations.NullMarked;
