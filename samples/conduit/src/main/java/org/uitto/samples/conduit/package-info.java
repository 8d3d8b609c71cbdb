/** The HTTP API of Conduit; see {@code samples/conduit/README.md}. */
@NullMarked
package org.uitto.samples.conduit;

import org.jspecify.annotations.NullMarked;
