/** The storage layer: records, unique keys and views. */
@NullMarked
package org.uitto.samples.conduit.storage;

import org.jspecify.annotations.NullMarked;
