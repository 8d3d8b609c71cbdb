/** The state of a group of entities in memory and in the disk store, and its format in snapshots. */
@NullMarked
package org.uitto.entity.internal.storage;

import org.jspecify.annotations.NullMarked;
