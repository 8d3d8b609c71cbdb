/** The simulation of entity groups that split while they serve. */
@NullMarked
package org.uitto.testkit.internal.split;

import org.jspecify.annotations.NullMarked;
