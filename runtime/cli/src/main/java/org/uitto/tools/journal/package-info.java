/** {@code journal}: inspects and repairs the journal of a stopped node. */
@NullMarked
package org.uitto.tools.journal;

import org.jspecify.annotations.NullMarked;
