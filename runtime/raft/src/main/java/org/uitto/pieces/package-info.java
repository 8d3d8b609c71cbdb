/**
 * Fits messages to the frames of Pekko remoting. Large messages are split into chunks, with which other messages are
 * interleaved.
 */
@NullMarked
package org.uitto.pieces;

import org.jspecify.annotations.NullMarked;
