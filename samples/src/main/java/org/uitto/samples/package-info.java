/** The command line of the runnable jar. */
@NullMarked
package org.uitto.samples;

import org.jspecify.annotations.NullMarked;
