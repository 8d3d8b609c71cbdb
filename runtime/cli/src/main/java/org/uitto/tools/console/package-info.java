/** The HTTP server of {@code uitto console}. Its pages are in the resource folder {@code web/console}. */
@NullMarked
package org.uitto.tools.console;

import org.jspecify.annotations.NullMarked;
