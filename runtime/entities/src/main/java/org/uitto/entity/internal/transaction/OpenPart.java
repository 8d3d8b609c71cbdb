package org.uitto.entity.internal.transaction;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;

/**
 * Precedes the direct reads of a part's state by a procedure, on the same replica. It is refused unless the part has
 * all entities of its type. The reply is the class of their behavior.
 */
public record OpenPart<Command>(ActorRef<Class<?>> replyTo) implements EntityCommand<Command> {}
