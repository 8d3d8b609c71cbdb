/** Shared code of the persistent actors on the journal of the Raft logs. */
@NullMarked
package org.uitto.log.store.internal;

import org.jspecify.annotations.NullMarked;
