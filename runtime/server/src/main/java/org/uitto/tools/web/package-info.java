/** The web server of a node: addresses, origin checks and security headers. */
@NullMarked
package org.uitto.tools.web;

import org.jspecify.annotations.NullMarked;
