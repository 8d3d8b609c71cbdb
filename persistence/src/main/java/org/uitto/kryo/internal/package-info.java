/** Structural inspection of application values, for Uitto's own use. Not public API: it may change in any release. */
@NullMarked
package org.uitto.kryo.internal;

import org.jspecify.annotations.NullMarked;
