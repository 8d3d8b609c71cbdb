/** TODO */
@NullMarked
package org.uitto.replicated.internal.tracing;

import org.jspecify.annotations.NullMarked;
