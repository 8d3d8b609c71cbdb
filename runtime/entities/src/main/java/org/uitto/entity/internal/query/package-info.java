/** Reads views and lists of records from the groups of an entity type, and merges their replies. */
@NullMarked
package org.uitto.entity.internal.query;

import org.jspecify.annotations.NullMarked;
