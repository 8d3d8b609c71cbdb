/** Tests of what the chaos command does to nodes. */
@NullMarked
package org.uitto.laboratory.nemesis;

import org.jspecify.annotations.NullMarked;
