/** TODO */
@NullMarked
package org.uitto.replicated.internal.divergence;

import org.jspecify.annotations.NullMarked;
