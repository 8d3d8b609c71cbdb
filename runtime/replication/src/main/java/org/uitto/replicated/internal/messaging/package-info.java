/** Durable messages: the outbox, its relay, the inbox and its dispatcher. See docs/internals/mechanisms/entities.md#durable-messages. */
@NullMarked
package org.uitto.replicated.internal.messaging;

import org.jspecify.annotations.NullMarked;
