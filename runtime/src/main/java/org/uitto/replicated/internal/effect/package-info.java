/** TODO */
@NullMarked
package org.uitto.replicated.internal.effect;

import org.jspecify.annotations.NullMarked;
