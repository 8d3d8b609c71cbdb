/** Entities that store one record each, with no commands or events to write. This package uses only the public API of Uitto. */
@NullMarked
package org.uitto.entity.records;

import org.jspecify.annotations.NullMarked;
