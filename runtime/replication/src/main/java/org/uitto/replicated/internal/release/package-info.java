/** Checks the release of the application against the stored data and the other members; see {@code docs/internals/mechanisms/releases.md}. */
@NullMarked
package org.uitto.replicated.internal.release;

import org.jspecify.annotations.NullMarked;
