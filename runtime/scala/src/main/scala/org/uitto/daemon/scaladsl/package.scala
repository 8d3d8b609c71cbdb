package org.uitto.daemon

import org.apache.pekko.actor.typed.{ActorSystem, Behavior}
import org.uitto.{daemon => javadsl}

/** Replaces Pekko's `ShardedDaemonProcess` for Scala, and its settings; see docs/guide/scala.md. */
package object scaladsl {
  type ShardedDaemonProcessSettings = javadsl.ShardedDaemonProcessSettings

  object ShardedDaemonProcessSettings {
    def apply(system: ActorSystem[_]): ShardedDaemonProcessSettings = javadsl.ShardedDaemonProcessSettings.create(system)

    def create(system: ActorSystem[_]): ShardedDaemonProcessSettings = apply(system)
  }

  /** Keeps each instance of a process running on one node; see [[org.uitto.daemon.ShardedDaemonProcess]]. Thread-safe. */
  final class ShardedDaemonProcess private (system: ActorSystem[_]) {
    def init[T](name: String, numberOfInstances: Int, behaviorFactory: Int => Behavior[T]): Unit =
      init(name, numberOfInstances, behaviorFactory, ShardedDaemonProcessSettings(system), None)

    def init[T](name: String, numberOfInstances: Int, behaviorFactory: Int => Behavior[T], stopMessage: T): Unit =
      init(name, numberOfInstances, behaviorFactory, ShardedDaemonProcessSettings(system), Some(stopMessage))

    def init[T](
        name: String,
        numberOfInstances: Int,
        behaviorFactory: Int => Behavior[T],
        settings: ShardedDaemonProcessSettings,
        stopMessage: Option[T]): Unit =
      javadsl.ShardedDaemonProcess.get(system).init[T](name, numberOfInstances, (index: Int) => behaviorFactory(index), settings, stopMessage)
  }

  object ShardedDaemonProcess {
    def apply(system: ActorSystem[_]): ShardedDaemonProcess = new ShardedDaemonProcess(system)

    def get(system: ActorSystem[_]): ShardedDaemonProcess = apply(system)
  }
}
