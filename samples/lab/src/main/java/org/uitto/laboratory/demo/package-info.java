/** The {@code demo} command: a cluster whose leader is killed repeatedly. */
@NullMarked
package org.uitto.laboratory.demo;

import org.jspecify.annotations.NullMarked;
