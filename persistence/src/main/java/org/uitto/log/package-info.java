/**
 * The public value types of a replicated log: positions, nodes, groups and their members, and the persisted mutations.
 * Plain Java.
 */
@NullMarked
package org.uitto.log;

import org.jspecify.annotations.NullMarked;
