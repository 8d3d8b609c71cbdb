/** TODO */
@NullMarked
package org.uitto.replicated.internal.events;

import org.jspecify.annotations.NullMarked;
