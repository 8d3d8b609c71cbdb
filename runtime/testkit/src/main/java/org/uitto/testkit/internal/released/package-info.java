/** The schemas of released classes, which {@code ReleasedValues} keeps in a file and compares with the present classes. */
@NullMarked
package org.uitto.testkit.internal.released;

import org.jspecify.annotations.NullMarked;
