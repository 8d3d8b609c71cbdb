@NullMarked
package org.uitto.laboratory.bench;

import org.jspecify.annotations.NullMarked;
