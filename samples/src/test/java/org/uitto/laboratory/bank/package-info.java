@NullMarked
package org.uitto.laboratory.bank;

import org.jspecify.annotations.NullMarked;
