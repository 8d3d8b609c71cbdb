/** TODO */
@NullMarked
package org.uitto.testkit.internal.operator;

import org.jspecify.annotations.NullMarked;
