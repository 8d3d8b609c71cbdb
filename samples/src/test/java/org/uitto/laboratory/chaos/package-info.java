/** Tests of the chaos command. */
@NullMarked
package org.uitto.laboratory.chaos;

import org.jspecify.annotations.NullMarked;
