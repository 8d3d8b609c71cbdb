@NullMarked
package org.uitto.tools.commandline;

import org.jspecify.annotations.NullMarked;
