/** TODO */
@NullMarked
package org.uitto.replicated.internal.state;

import org.jspecify.annotations.NullMarked;
