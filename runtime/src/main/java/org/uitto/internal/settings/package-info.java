/** TODO */
@NullMarked
package org.uitto.internal.settings;

import org.jspecify.annotations.NullMarked;
