/** Tables and other entities that store one record each, with no commands or events to write. */
@NullMarked
package org.uitto.entity.records;

import org.jspecify.annotations.NullMarked;
