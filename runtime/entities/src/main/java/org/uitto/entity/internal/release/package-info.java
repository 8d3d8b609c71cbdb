/** Checks the records of a disk store against the application's release, and converts them. See {@code docs/internals/mechanisms/releases.md}. */
@NullMarked
package org.uitto.entity.internal.release;

import org.jspecify.annotations.NullMarked;
