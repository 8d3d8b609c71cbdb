package org.uitto.replicated.scaladsl

import org.apache.pekko.actor.typed.{ActorRef, RecipientRef}
import org.uitto.replicated.{EffectFactories, EntityType, Effect => JavaEffect}
import scala.jdk.CollectionConverters._

/** The result of a command handler; see [[org.uitto.replicated.Effect]] for the guarantees. Immutable. */
sealed class Effect[+Event, State] private[scaladsl] (private[scaladsl] val asJava: JavaEffect[Any, State])

/** Creates effects, like the methods of the same names in [[org.uitto.replicated.EffectFactory]]. */
object Effect {
  private def factory[State] = EffectFactories.instance[Any, State]()

  def persist[Event, State](event: Event): EffectBuilder[Event, State] = new EffectBuilder(factory[State].persist(event))

  def persist[Event, A <: Event, B <: Event, State](evt1: A, evt2: B, events: Event*): EffectBuilder[Event, State] =
    persist[Event, State](Seq[Event](evt1, evt2) ++ events)

  def persist[Event, State](events: Seq[Event]): EffectBuilder[Event, State] =
    new EffectBuilder(factory[State].persist(events.asJava))

  def none[Event, State]: EffectBuilder[Event, State] = new EffectBuilder(factory[State].none())

  def unhandled[Event, State]: EffectBuilder[Event, State] = new EffectBuilder(factory[State].unhandled())

  def stop[Event, State](): EffectBuilder[Event, State] = none[Event, State].thenStop()

  def stash[Event, State](): ReplyEffect[Event, State] = new ReplyEffect(factory[State].stash())

  def unstashAll[Event, State](): Effect[Event, State] = none[Event, State].thenUnstashAll()

  def reply[Reply, Event, State](replyTo: ActorRef[Reply])(replyWithMessage: Reply): ReplyEffect[Event, State] =
    new ReplyEffect(factory[State].reply[Reply](replyTo, replyWithMessage))

  def noReply[Event, State]: ReplyEffect[Event, State] = none[Event, State].thenNoReply()
}

/** An effect to which side effects can be added. They run after the commit, with the state after the command's events. */
final class EffectBuilder[+Event, State] private[scaladsl] (effect: JavaEffect[Any, State]) extends Effect[Event, State](effect) {
  def thenRun(callback: State => Unit): EffectBuilder[Event, State] =
    new EffectBuilder(asJava.thenRun[State]((state: State) => callback(state)))

  /** Sends a durable message to an entity or a replicated actor, which is committed with the events and takes effect exactly once. */
  def thenSend[M](receiver: RecipientRef[M], message: M): EffectBuilder[Event, State] =
    new EffectBuilder(asJava.thenSend[M](receiver, message))

  /** Sends a durable message to the entity with this type key and id. */
  def thenSend[M](typeKey: EntityType[M], entityId: String, message: M): EffectBuilder[Event, State] =
    new EffectBuilder(asJava.thenSend[M](typeKey, entityId, message))

  /** Sends a durable message to the single replicated actor with this command type and name. */
  def thenSend[M](commands: Class[M], name: String, message: M): EffectBuilder[Event, State] =
    new EffectBuilder(asJava.thenSend[M](commands, name, message))

  def thenStop(): EffectBuilder[Event, State] = new EffectBuilder(asJava.thenStop())

  def thenUnstashAll(): Effect[Event, State] = new Effect(asJava.thenUnstashAll())

  /** Replies with the result of a function, which must be pure because it runs before the commit. */
  def thenReply[Reply](replyTo: ActorRef[Reply])(replyWithMessage: State => Reply): ReplyEffect[Event, State] =
    new ReplyEffect(asJava.thenReply[Reply](replyTo, replyWithMessage(_)))

  def thenNoReply(): ReplyEffect[Event, State] = new ReplyEffect(asJava)
}

/** An effect that has a reply, or deliberately none. A behavior with enforced replies returns only these. */
final class ReplyEffect[+Event, State] private[scaladsl] (effect: JavaEffect[Any, State]) extends Effect[Event, State](effect) {
  def thenStop(): ReplyEffect[Event, State] = new ReplyEffect(asJava.thenStop())

  def thenUnstashAll(): ReplyEffect[Event, State] = new ReplyEffect(asJava.thenUnstashAll())
}
