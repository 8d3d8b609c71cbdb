/** Recomputes the states of entities from their retained events, and shows both to operators. See docs/internals/mechanisms/entities.md#rebuild. */
@NullMarked
package org.uitto.entity.internal.rebuild;

import org.jspecify.annotations.NullMarked;
