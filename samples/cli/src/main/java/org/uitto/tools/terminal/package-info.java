/** What people read of a command or a node: text of users can't steer their terminal, nor pass for lines that it is not. */
@NullMarked
package org.uitto.tools.terminal;

import org.jspecify.annotations.NullMarked;
