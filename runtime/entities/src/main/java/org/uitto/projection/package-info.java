/**
 * Committed events as a source for Pekko Projections, and the fencing of JDBC projections. Needs {@code pekko-projection-core} or {@code pekko-projection-jdbc} on the class path, which
 * {@code uitto-runtime} does not bring in.
 */
@NullMarked
package org.uitto.projection;

import org.jspecify.annotations.NullMarked;
