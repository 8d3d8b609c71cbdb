/** Terminal and log output. User text is escaped, so that it can neither control the terminal nor forge lines. */
@NullMarked
package org.uitto.tools.terminal;

import org.jspecify.annotations.NullMarked;
