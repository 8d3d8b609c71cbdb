/** Clusters of node processes on this machine, and clients of them. */
@NullMarked
package org.uitto.laboratory.cluster;

import org.jspecify.annotations.NullMarked;
