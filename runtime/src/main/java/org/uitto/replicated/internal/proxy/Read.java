package org.uitto.replicated.internal.proxy;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.replicated.Consistency;

/** A command that is to change nothing, as one's own proxy is told it; never travels. */
public record Read(Consistency consistency, Object command) implements NoSerializationVerificationNeeded {}
