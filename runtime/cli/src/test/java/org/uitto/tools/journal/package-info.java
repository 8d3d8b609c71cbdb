@NullMarked
package org.uitto.tools.journal;

import org.jspecify.annotations.NullMarked;
