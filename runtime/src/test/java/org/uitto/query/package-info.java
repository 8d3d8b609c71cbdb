/** Tests of the read journal with Pekko's own queries and projections. Quoted in docs/guide/projections.md. */
@NullMarked
package org.uitto.query;

import org.jspecify.annotations.NullMarked;
