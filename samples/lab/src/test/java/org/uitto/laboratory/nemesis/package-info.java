/** Tests of fault injection. */
@NullMarked
package org.uitto.laboratory.nemesis;

import org.jspecify.annotations.NullMarked;
