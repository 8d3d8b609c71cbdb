package org.uitto.entity

import org.apache.pekko.Done
import org.apache.pekko.actor.typed.{ActorRef, ActorSystem, Behavior, RecipientRef}
import org.apache.pekko.pattern.StatusReply
import org.apache.pekko.util.Timeout
import org.uitto.{entity => javadsl}
import scala.concurrent.{ExecutionContext, Future}
import scala.jdk.DurationConverters._
import scala.jdk.FutureConverters._
import scala.jdk.javaapi.OptionConverters

/** Replaces `org.apache.pekko.cluster.sharding.typed.scaladsl`; see docs/guide/scala.md. */
package object scaladsl {
  type ClusterShardingSettings = javadsl.ClusterShardingSettings
  type Entity[Command, E] = javadsl.Entity[Command, E]
  type EntityContext[Command] = javadsl.EntityContext[Command]
  type EntityTypeKey[Command] = javadsl.EntityTypeKey[Command]
  type ShardingEnvelope[Command] = javadsl.ShardingEnvelope[Command]
  type Key = javadsl.Key
  type Unique[State] = javadsl.Unique[State]
  type View[State, Value] = javadsl.View[State, Value]

  /** A reference to an entity. It is the Java one without a wrapper, so that Kryo can serialize it. */
  type EntityRef[-Command] <: AskableRef[Command]

  /** An `EntityRef` with or without an idempotency key. */
  type AskableRef[-Command] <: RecipientRef[Command] with AskMethods[Command]

  /** The methods of an `AskableRef`; see [[org.uitto.replicated.AskableRef]]. */
  implicit final class AskableRefOps[Command](private val ref: AskableRef[Command]) extends AnyVal {
    private def asked = ref.asInstanceOf[org.uitto.replicated.AskableRef[Command]]

    def ask[Reply](command: ActorRef[Reply] => Command)(implicit timeout: Timeout): Future[Reply] =
      asked.ask[Reply](command(_), timeout.duration.toJava).asScala

    def ?[Reply](command: ActorRef[Reply] => Command)(implicit timeout: Timeout): Future[Reply] = ask(command)

    def askWithStatus[Reply](command: ActorRef[StatusReply[Reply]] => Command)(implicit timeout: Timeout): Future[Reply] =
      asked.askWithStatus[Reply](command(_), timeout.duration.toJava).asScala
  }

  /** The methods of an `EntityRef`; see [[org.uitto.entity.EntityRef]]. */
  implicit final class EntityRefOps[Command](private val ref: EntityRef[Command]) extends AnyVal {
    def asJava: javadsl.EntityRef[Command] = ref.asInstanceOf[javadsl.EntityRef[Command]]

    def entityId: String = asJava.entityId

    def typeKey: EntityTypeKey[Command] = asJava.typeKey

    /** Its command takes effect once, however often it is sent. */
    def withIdempotencyKey(key: String): AskableRef[Command] = asJava.withIdempotencyKey(key).asInstanceOf[AskableRef[Command]]

    /** Likewise, but commands are compared by `fingerprint` alone; see [[org.uitto.replicated.IdempotentRef]]. */
    def withIdempotencyKeyAndFingerprint(key: String, fingerprint: String): AskableRef[Command] =
      asJava.withIdempotencyKey(key).withFingerprint(fingerprint).asInstanceOf[AskableRef[Command]]

    def ask[Reply](command: ActorRef[Reply] => Command)(implicit timeout: Timeout): Future[Reply] =
      AskableRefOps[Command](ref).ask(command)

    def ?[Reply](command: ActorRef[Reply] => Command)(implicit timeout: Timeout): Future[Reply] = ask(command)

    def askWithStatus[Reply](command: ActorRef[StatusReply[Reply]] => Command)(implicit timeout: Timeout): Future[Reply] =
      AskableRefOps[Command](ref).askWithStatus(command)
  }

  object Entity {
    def apply[Command](typeKey: EntityTypeKey[Command])(
        createBehavior: EntityContext[Command] => Behavior[Command]): Entity[Command, ShardingEnvelope[Command]] =
      org.uitto.scaladsl.Entity.apply(typeKey).apply(createBehavior)
  }

  object Key {

    /** See [[org.uitto.entity.Key]]. */
    def apply(parts: Any*): Key = javadsl.Key.of(parts: _*)
  }

  object View {
    type Row[Value] = javadsl.View.Row[Value]

    /** Defines a view, whose function may return an `Option` or any collection; see [[org.uitto.entity.View]]. */
    def apply[State, Value](typeKey: EntityTypeKey[_], name: String, version: Int)(
        rows: (String, State) => IterableOnce[Row[Value]]): View[State, Value] =
      org.uitto.scaladsl.Views.of(typeKey, name, version, rows)

    def row[Value](key: Key, value: Value): Row[Value] = javadsl.View.row(key, value)

    def row(key: Key): Row[Done] = javadsl.View.row(key)
  }

  object Unique {

    /** Defines a unique constraint; see [[org.uitto.entity.Unique]]. */
    def apply[State](typeKey: EntityTypeKey[_], name: String, version: Int)(key: State => Option[Key]): Unique[State] =
      org.uitto.scaladsl.Uniques.of(typeKey, name, version, key)
  }

  object ClusterShardingSettings {
    def apply(system: ActorSystem[_]): ClusterShardingSettings = javadsl.ClusterShardingSettings.create(system)
  }

  object StartEntity {
    def apply[Command](entityId: String): ShardingEnvelope[Command] = javadsl.StartEntity.apply[Command](entityId)
  }

  object EntityTypeKey {
    def apply[Command](name: String): EntityTypeKey[Command] = new EntityTypeKey(name)
  }

  object ShardingEnvelope {
    def apply[Command](entityId: String, message: Command): ShardingEnvelope[Command] = new ShardingEnvelope(entityId, message)
  }

  /** The entry point to entities. `asJava` also counts and lists them. Thread-safe. */
  final class ClusterSharding private (val asJava: javadsl.ClusterSharding) {
    def init[Command, E](entity: Entity[Command, E]): ActorRef[E] = asJava.init(entity)

    def entityRefFor[Command](typeKey: EntityTypeKey[Command], entityId: String): EntityRef[Command] =
      asJava.entityRefFor(typeKey, entityId).asInstanceOf[EntityRef[Command]]

    def query[Value](view: View[_, Value]): ViewQuery[Value] = new ViewQuery(asJava.query(view))

    /** Returns the id of the entity that has a unique key. */
    def lookup(constraint: Unique[_], key: Key)(implicit timeout: Timeout): Future[Option[String]] =
      asJava.lookup(constraint, key, timeout.duration.toJava).asScala.map(OptionConverters.toScala(_))(ExecutionContext.parasitic)
  }

  object ClusterSharding {
    type ShardCommand = javadsl.ClusterSharding.ShardCommand
    type Passivate[Command] = javadsl.ClusterSharding.Passivate[Command]

    def apply(system: ActorSystem[_]): ClusterSharding = new ClusterSharding(javadsl.ClusterSharding.get(system))

    def Passivate[Command](entity: ActorRef[Command]): Passivate[Command] = new Passivate(entity)
  }
}
