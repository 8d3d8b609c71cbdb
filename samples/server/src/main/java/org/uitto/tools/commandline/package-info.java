/** What the commands have in common: settings and how they are refused, exit codes, and the start and the end of an actor system. */
@NullMarked
package org.uitto.tools.commandline;

import org.jspecify.annotations.NullMarked;
