/** TODO */
@NullMarked
package org.uitto.replicated.internal.behavior;

import org.jspecify.annotations.NullMarked;
