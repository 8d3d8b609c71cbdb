/** TODO */
@NullMarked
package org.uitto.internal.logging;

import org.jspecify.annotations.NullMarked;
