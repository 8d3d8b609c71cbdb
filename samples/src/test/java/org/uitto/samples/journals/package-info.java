/** Tests of the Raft log in other journal plugins, configured only by the files in {@code config/}. */
@NullMarked
package org.uitto.samples.journals;

import org.jspecify.annotations.NullMarked;
