/** The values with which commands, events and entities name their part of a shared log. */
@NullMarked
package org.uitto.replicated.internal.part;

import org.jspecify.annotations.NullMarked;
