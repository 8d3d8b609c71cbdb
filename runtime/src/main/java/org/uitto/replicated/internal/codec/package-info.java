/** TODO */
@NullMarked
package org.uitto.replicated.internal.codec;

import org.jspecify.annotations.NullMarked;
