/** The deletion of a table's record with its children, in one transaction or in many. */
@NullMarked
package org.uitto.entity.internal.cascade;

import org.jspecify.annotations.NullMarked;
