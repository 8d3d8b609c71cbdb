/** The simulation of one Raft group under random faults, with clients of a keyed store. */
@NullMarked
package org.uitto.laboratory.simulate.raft;

import org.jspecify.annotations.NullMarked;
