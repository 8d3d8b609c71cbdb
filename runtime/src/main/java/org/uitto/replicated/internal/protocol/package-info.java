/** TODO */
@NullMarked
package org.uitto.replicated.internal.protocol;

import org.jspecify.annotations.NullMarked;
