package org.uitto.replicated

import org.apache.pekko.actor.typed.scaladsl.ActorContext
import org.apache.pekko.persistence.typed.PersistenceId
import org.uitto.{scaladsl => invariant}

/** Replaces `org.apache.pekko.persistence.typed.scaladsl`; see docs/guide/scala.md. */
package object scaladsl {
  type EventSourcedBehavior[Command, Event, State] = invariant.EventSourcedBehavior[Command, Event, State]

  object EventSourcedBehavior {
    type CommandHandler[Command, Event, State] = (State, Command) => scaladsl.Effect[Event, State]
    type EventHandler[State, Event] = (State, Event) => State

    /** Creates a behavior. */
    def apply[Command, Event, State](
        persistenceId: PersistenceId,
        emptyState: State,
        commandHandler: CommandHandler[Command, Event, State],
        eventHandler: EventHandler[State, Event]): EventSourcedBehavior[Command, Event, State] =
      new EventSourcedBehavior[Command, Event, State](
        persistenceId,
        emptyState,
        (state, command) => invariant.Effect.fromJava(commandHandler(state, command).asJava),
        eventHandler)

    /** Creates a behavior whose command handler must reply. */
    def withEnforcedReplies[Command, Event, State](
        persistenceId: PersistenceId,
        emptyState: State,
        commandHandler: (State, Command) => scaladsl.ReplyEffect[Event, State],
        eventHandler: EventHandler[State, Event]): EventSourcedBehavior[Command, Event, State] =
      apply(persistenceId, emptyState, commandHandler, eventHandler)

    /** Returns the sequence number of the latest event of the entity that was set up with `context`. */
    def lastSequenceNumber(context: ActorContext[_]): Long = invariant.EventSourcedBehavior.lastSequenceNumber(context)
  }
}
