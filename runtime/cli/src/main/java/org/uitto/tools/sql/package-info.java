/** The interface to the optional SQL engine, and the formats of its results. */
@NullMarked
package org.uitto.tools.sql;

import org.jspecify.annotations.NullMarked;
