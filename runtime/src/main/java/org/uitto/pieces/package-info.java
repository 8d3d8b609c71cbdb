/**
 * Fits messages to the frames of Pekko remoting. Large messages are split into chunks, with which other messages are
 * interleaved. Small messages of many groups are combined into batches.
 */
@NullMarked
package org.uitto.pieces;

import org.jspecify.annotations.NullMarked;
