/**
 * Fits messages to the frames of Pekko remoting. Large messages are split into chunks, with which other messages are
 * interleaved. The batches of small messages that Uitto 0.3 sends are unpacked.
 */
@NullMarked
package org.uitto.pieces;

import org.jspecify.annotations.NullMarked;
