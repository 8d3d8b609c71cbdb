@NullMarked
package org.uitto.tools.operations;

import org.jspecify.annotations.NullMarked;
