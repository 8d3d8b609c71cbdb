/** TODO */
@NullMarked
package org.uitto.testkit.internal.plugins;

import org.jspecify.annotations.NullMarked;
