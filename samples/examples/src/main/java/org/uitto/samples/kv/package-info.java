/** A key-value store of strings, as a replicated actor. */
@NullMarked
package org.uitto.samples.kv;

import org.jspecify.annotations.NullMarked;
