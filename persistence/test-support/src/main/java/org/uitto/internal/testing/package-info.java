/** Fixtures that the tests of several modules share. Not published; applications use {@code org.uitto.testkit}. */
@NullMarked
package org.uitto.internal.testing;

import org.jspecify.annotations.NullMarked;
