/** Tests of the web server. */
@NullMarked
package org.uitto.tools.web;

import org.jspecify.annotations.NullMarked;
