/** TODO */
@NullMarked
package org.uitto.testkit.internal.trace;

import org.jspecify.annotations.NullMarked;
