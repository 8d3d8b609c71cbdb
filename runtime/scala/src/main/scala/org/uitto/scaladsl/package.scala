package org.uitto

import scala.language.implicitConversions

/** Lets an effect of this package stand for one of a wider event type. Scala 2.13 finds the conversions without an import. */
package object scaladsl {
  implicit def widenEffect[Event, State](effect: Effect[_ <: Event, State]): Effect[Event, State] =
    effect.asInstanceOf[Effect[Event, State]]

  implicit def widenReplyEffect[Event, State](effect: ReplyEffect[_ <: Event, State]): ReplyEffect[Event, State] =
    effect.asInstanceOf[ReplyEffect[Event, State]]
}
