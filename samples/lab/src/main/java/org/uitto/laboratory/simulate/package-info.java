/** The {@code simulate} command: seed searches, replays, traces and histories of the Raft and entity simulations. */
@NullMarked
package org.uitto.laboratory.simulate;

import org.jspecify.annotations.NullMarked;
