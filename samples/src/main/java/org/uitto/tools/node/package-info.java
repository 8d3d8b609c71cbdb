/** The {@code node} command, which runs one node of a cluster. */
@NullMarked
package org.uitto.tools.node;

import org.jspecify.annotations.NullMarked;
