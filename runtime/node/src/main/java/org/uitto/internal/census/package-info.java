/** The census: what each node has of each group. Operations that concern the whole cluster decide by it. */
@NullMarked
package org.uitto.internal.census;

import org.jspecify.annotations.NullMarked;
