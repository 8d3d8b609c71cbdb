/** Detects and replaces dead remoting connections. See docs/internals/mechanisms/nodes.md#dead-connections. */
@NullMarked
package org.uitto.reach.internal;

import org.jspecify.annotations.NullMarked;
