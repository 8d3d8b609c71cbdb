/** The entry point of the operator's command line. */
@NullMarked
package org.uitto.tools.cli;

import org.jspecify.annotations.NullMarked;
