/** The storage layer: the tables and their queries. */
@NullMarked
package org.uitto.samples.conduit.storage;

import org.jspecify.annotations.NullMarked;
