/** Classification of the throwables that application code raises. Not part of the API. */
@NullMarked
package org.uitto.failure.internal;

import org.jspecify.annotations.NullMarked;
