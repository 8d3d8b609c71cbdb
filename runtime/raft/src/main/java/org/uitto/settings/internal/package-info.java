/** Checks of configuration files. */
@NullMarked
package org.uitto.settings.internal;

import org.jspecify.annotations.NullMarked;
