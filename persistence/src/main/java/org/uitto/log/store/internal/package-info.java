/** What the persistent actors on the journal of the Raft logs have in common. */
@NullMarked
package org.uitto.log.store.internal;

import org.jspecify.annotations.NullMarked;
