/** The columns of a class of states in SQL: writing its values for a query, and reading them for a load. */
@NullMarked
package org.uitto.entity.internal.columns;

import org.jspecify.annotations.NullMarked;
