/** TODO */
@NullMarked
package org.uitto.internal.hosting;

import org.jspecify.annotations.NullMarked;
