/**
 * Code shared by all commands: loading and validating the configuration, exit codes, and starting and stopping actor
 * systems.
 */
@NullMarked
package org.uitto.tools.commandline;

import org.jspecify.annotations.NullMarked;
