package org.uitto.garden

import com.typesafe.config.ConfigFactory
import java.nio.file.{Files, Path}
import java.sql.{Connection, DriverManager}
import java.time.{Clock, Instant}
import java.util.concurrent.{LinkedBlockingQueue, TimeUnit}
import org.apache.pekko.actor.typed.{ActorSystem, Behavior}
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.apache.pekko.persistence.typed.PersistenceId
import org.apache.pekko.projection.{ProjectionBehavior, ProjectionId}
import org.apache.pekko.projection.eventsourced.EventEnvelope
import org.apache.pekko.projection.jdbc.JdbcSession
import org.apache.pekko.projection.jdbc.scaladsl.JdbcHandler
import org.apache.pekko.projection.eventsourced.scaladsl.EventSourcedProvider
import org.apache.pekko.projection.jdbc.scaladsl.JdbcProjection
import org.uitto.daemon.scaladsl.{ShardedDaemonProcess, ShardedDaemonProcessSettings}
import org.uitto.query.scaladsl.ReplicatedReadJournal
import org.junit.jupiter.api.{Tag, Test}
import org.junit.jupiter.api.Assertions.{assertEquals, assertTrue}
import org.junit.jupiter.api.io.TempDir
import org.uitto.entity.scaladsl.{ClusterSharding, Entity, EntityTypeKey}
import org.uitto.internal.testing.OneNode
import org.uitto.kryo.KryoSerializable
import org.uitto.reach.internal.PortAllocator
import org.uitto.replicated.Timers
import org.uitto.replicated.scaladsl.{Effect, EventSourcedBehavior}
import scala.concurrent.Await
import scala.concurrent.duration._

/** A table in a restaurant, whose reservation expires. */
object Table {
  sealed trait Command extends KryoSerializable
  final case class Reserve(millis: Long) extends Command
  case object Expire extends Command

  sealed trait Event extends KryoSerializable
  final case class Reserved(until: Instant) extends Event
  case object Expired extends Event

  val TypeKey: EntityTypeKey[Command] = EntityTypeKey[Command]("Table")

  def apply(id: String, clock: Clock): Behavior[Command] =
    EventSourcedBehavior[Command, Event, Option[Instant]](
      PersistenceId(TypeKey.name, id),
      emptyState = None,
      commandHandler = {
        case (_, Reserve(millis)) => Effect.persist(Reserved(clock.instant.plusMillis(millis)))
        case (_, Expire)          => Effect.persist(Expired)
      },
      eventHandler = {
        case (_, Reserved(until)) => Some(until)
        case (_, Expired)         => None
      })
      .withTimers {
        case Some(until) => Timers.none[Command].at("expiry", until, Expire)
        case None        => Timers.none[Command]
      }
      .withTagger(_ => Set("tables"))
}

/** Runs the timer and the projection of docs/guide/scala.md. */
class ScalaPageTest {
  private class Session extends JdbcSession {
    private val connection = DriverManager.getConnection("jdbc:h2:mem:occupancy;DB_CLOSE_DELAY=-1")
    connection.setAutoCommit(false)

    override def withConnection[Result](use: org.apache.pekko.japi.function.Function[Connection, Result]): Result = use(connection)
    override def commit(): Unit = connection.commit()
    override def rollback(): Unit = connection.rollback()
    override def close(): Unit = connection.close()
  }

  @Test
  def thePageQuotesThisFile(): Unit = {
    def linesOf(text: String) = text.linesIterator.map(_.trim).mkString("\n")
    val source = linesOf(Files.readString(Path.of("src/test/scala/org/uitto/garden/ScalaPageTest.scala")))
    val page = Files.readString(Path.of("../../docs/guide/scala.md"))

    val blocks = "(?s)ScalaPageTest -->\n```scala\n(.*?)```".r.findAllMatchIn(page).map(_.group(1)).toList

    assertEquals(2, blocks.size)
    blocks.flatMap(_.split("\n\n")).foreach(part => assertTrue(source.contains(linesOf(part)), part))
  }

  @Test
  @Tag("thorough")
  def theProjectionGetsTheEventOfTheTimer(@TempDir folder: Path): Unit = {
    val settings = ConfigFactory.parseString("""
      uitto { raft.bootstrap-delay = off, proxy.give-up-after = 60 s }
      pekko.projection.jdbc { dialect = h2-dialect, blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 1 }""")
    implicit val system: ActorSystem[Any] =
      ActorSystem[Any](Behaviors.empty, "tables", settings.withFallback(OneNode.settings(folder, PortAllocator.next())))
    val events = new LinkedBlockingQueue[Table.Event]
    val handler = JdbcHandler[Session, EventEnvelope[Table.Event]]((_, envelope) => events.put(envelope.event))
    try {
      ClusterSharding(system).init(Entity(Table.TypeKey)(context => Table(context.entityId, Clock.systemUTC)))
      Await.result(JdbcProjection.createTablesIfNotExists(() => new Session), 60.seconds)
      val tags = Vector("tables")

      def projection(tag: String) = JdbcProjection.exactlyOnce(
        ProjectionId("occupancy", tag),
        EventSourcedProvider.eventsByTag[Table.Event](system, ReplicatedReadJournal.Identifier, tag),
        () => new Session,
        () => handler)

      ShardedDaemonProcess(system).init(
        name = "occupancy",
        tags.size,
        index => ProjectionBehavior(projection(tags(index))),
        ShardedDaemonProcessSettings(system),
        Some(ProjectionBehavior.Stop))

      ClusterSharding(system).entityRefFor(Table.TypeKey, "7") ! Table.Reserve(1)

      assertTrue(events.poll(60, TimeUnit.SECONDS).isInstanceOf[Table.Reserved])
      assertEquals(Table.Expired, events.poll(60, TimeUnit.SECONDS))
    } finally {
      system.terminate()
      Await.ready(system.whenTerminated, 60.seconds)
    }
  }
}
