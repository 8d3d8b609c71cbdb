/** TODO */
@NullMarked
package org.uitto.internal.placement;

import org.jspecify.annotations.NullMarked;
