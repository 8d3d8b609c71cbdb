/** A startup check of the embedded journal and snapshot store. */
@NullMarked
package org.uitto.embedded;

import org.jspecify.annotations.NullMarked;
