@NullMarked
package org.uitto.daemon;

import org.jspecify.annotations.NullMarked;
