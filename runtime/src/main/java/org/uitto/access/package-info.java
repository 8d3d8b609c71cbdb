/** Who can reach an actor system, and what it lets them do, as its settings say. See {@code docs/operate/security.md}. */
@NullMarked
package org.uitto.access;

import org.jspecify.annotations.NullMarked;
