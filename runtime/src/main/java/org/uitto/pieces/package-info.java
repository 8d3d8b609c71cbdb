/**
 * Chunking of messages that exceed the frame size of Pekko remoting. Other messages are interleaved with the chunks.
 */
@NullMarked
package org.uitto.pieces;

import org.jspecify.annotations.NullMarked;
