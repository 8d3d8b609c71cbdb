/** Formatting of values in messages for users. */
@NullMarked
package org.uitto.text.internal;

import org.jspecify.annotations.NullMarked;
