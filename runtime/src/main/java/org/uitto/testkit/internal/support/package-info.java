/** TODO */
@NullMarked
package org.uitto.testkit.internal.support;

import org.jspecify.annotations.NullMarked;
