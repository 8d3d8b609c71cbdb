/** TODO */
@NullMarked
package org.uitto.testkit.internal.run;

import org.jspecify.annotations.NullMarked;
