/** The HTTP API of Conduit; see {@code docs/guide/from-sql.md}. */
@NullMarked
package org.uitto.samples.conduit;

import org.jspecify.annotations.NullMarked;
