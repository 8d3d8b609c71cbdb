/** Wrappers around a user's behavior: private copies of mutable state, held replies, and the hosting of entities. */
@NullMarked
package org.uitto.replicated.internal.behavior;

import org.jspecify.annotations.NullMarked;
