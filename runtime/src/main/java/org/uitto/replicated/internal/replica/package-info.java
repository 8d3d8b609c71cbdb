/** TODO */
@NullMarked
package org.uitto.replicated.internal.replica;

import org.jspecify.annotations.NullMarked;
