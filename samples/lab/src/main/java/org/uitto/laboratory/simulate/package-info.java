/** The simulation of Raft and of entities, from the command line: searches, replays, traces and histories. */
@NullMarked
package org.uitto.laboratory.simulate;

import org.jspecify.annotations.NullMarked;
