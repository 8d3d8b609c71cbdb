/** TODO */
@NullMarked
package org.uitto.testkit.internal;

import org.jspecify.annotations.NullMarked;
