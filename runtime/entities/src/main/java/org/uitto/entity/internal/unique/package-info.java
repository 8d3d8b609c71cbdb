/** Unique keys: their rows, the leader's check of each command, and the indexing of existing entities. */
@NullMarked
package org.uitto.entity.internal.unique;

import org.jspecify.annotations.NullMarked;
