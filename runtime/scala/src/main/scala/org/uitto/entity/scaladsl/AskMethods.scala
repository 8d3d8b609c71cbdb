package org.uitto.entity.scaladsl

import org.apache.pekko.actor.typed.ActorRef
import org.apache.pekko.pattern.StatusReply
import org.apache.pekko.util.Timeout
import scala.concurrent.Future
import scala.language.experimental.macros
import scala.reflect.macros.blackbox

/**
 * Makes the asks members of a reference, as in Pekko, because an imported `AskPattern` takes precedence over extension methods.
 *
 * References are Java objects, which cannot implement a method with an implicit parameter. So no class has this trait, and the compiler
 * replaces each call with one of `AskableRefOps`.
 */
sealed trait AskMethods[-Command] {
  def ask[Reply](command: ActorRef[Reply] => Command)(implicit timeout: Timeout): Future[Reply] = macro AskMacros.ask[Reply]

  def ?[Reply](command: ActorRef[Reply] => Command)(implicit timeout: Timeout): Future[Reply] = macro AskMacros.ask[Reply]

  def askWithStatus[Reply](command: ActorRef[StatusReply[Reply]] => Command)(implicit timeout: Timeout): Future[Reply] =
    macro AskMacros.askWithStatus[Reply]
}

/** Expands the calls of [[AskMethods]]. Only the compiler loads it. */
private[scaladsl] final class AskMacros(val c: blackbox.Context) {
  import c.universe._

  private def ops: Tree = q"_root_.org.uitto.entity.scaladsl.`package`.AskableRefOps(${c.prefix})"

  def ask[Reply: WeakTypeTag](command: Tree)(timeout: Tree): Tree = q"$ops.ask[${weakTypeOf[Reply]}]($command)($timeout)"

  def askWithStatus[Reply: WeakTypeTag](command: Tree)(timeout: Tree): Tree =
    q"$ops.askWithStatus[${weakTypeOf[Reply]}]($command)($timeout)"
}
