/** Tests that compile and run Scala programs, and that run Uitto on other builds of Pekko. */
@NullMarked
package org.uitto.scaladsl;

import org.jspecify.annotations.NullMarked;
