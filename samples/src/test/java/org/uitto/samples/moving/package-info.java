/**
 * Tests that migrate Pekko Cluster Sharding entities, written by real persistent actors to a real database, to Uitto.
 * See docs/guide/importing-events.md.
 */
@NullMarked
package org.uitto.samples.moving;

import org.jspecify.annotations.NullMarked;
