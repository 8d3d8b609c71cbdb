/** Tests of message chunking. */
@NullMarked
package org.uitto.pieces;

import org.jspecify.annotations.NullMarked;
