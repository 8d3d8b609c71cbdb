package org.uitto.garden

import com.typesafe.config.ConfigFactory
import java.nio.file.Path
import org.apache.pekko.actor.typed.{ActorRef, ActorSystem, Behavior, PostStop}
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.apache.pekko.pattern.StatusReply
import org.apache.pekko.persistence.typed.PersistenceId
import org.apache.pekko.stream.scaladsl.Sink
import org.apache.pekko.util.Timeout
import org.junit.jupiter.api.{AfterEach, BeforeEach, Test}
import org.junit.jupiter.api.Assertions.{assertEquals, assertThrows}
import org.junit.jupiter.api.io.TempDir
import org.uitto.entity.scaladsl.{AskableRef, ClusterSharding, Entity, EntityRef, EntityTypeKey, Key, Unique, View, ViewPage, ViewRow}
import org.uitto.internal.testing.OneNode
import org.uitto.kryo.KryoSerializable
import org.uitto.reach.internal.PortAllocator
import org.uitto.replicated.ReplicationException
import org.uitto.replicated.scaladsl.{Effect, EventSourcedBehavior, ReplyEffect}
import scala.concurrent.{Await, Future, Promise}
import scala.concurrent.duration._

/** An entity in the idioms of Pekko's scaladsl. */
object Garden {
  sealed trait Command extends KryoSerializable
  final case class Plant(names: List[String], replyTo: ActorRef[StatusReply[Int]]) extends Command
  final case class Harvest(replyTo: ActorRef[String]) extends Command
  final case class Order(name: String) extends Command
  case object Idle extends Command
  case object Hire extends Command

  sealed trait Event extends KryoSerializable
  final case class Planted(name: String) extends Event
  case object Harvested extends Event

  type State = List[String]

  sealed trait Size
  case object Small extends Size
  case object Large extends Size

  val TypeKey: EntityTypeKey[Command] = EntityTypeKey[Command]("Garden")

  val Plants: View[State, Planted] = View(TypeKey, "plants", 1) { (_: String, plants: State) =>
    plants.zipWithIndex.map { case (name, place) => View.row(Key(if (name.length < 4) Small else Large, place), Planted(name)) }
  }

  val BedKey: EntityTypeKey[Command] = EntityTypeKey[Command]("Bed")

  val FirstPlant = Unique[State](BedKey, "first", 1)(plants => plants.headOption.map(Key(_)))

  val First = View[State, String](TypeKey, "first", 1)((_, plants) => plants.headOption.map(name => View.row(Key(), name)))

  def apply(id: String, shard: ActorRef[ClusterSharding.ShardCommand], stopped: Promise[State]): Behavior[Command] =
    Behaviors.setup { context =>
      Behaviors.withTimers { timers =>
        val onCommand: EventSourcedBehavior.CommandHandler[Command, Event, State] = {
          case (_, Plant(names, replyTo)) => plant(names, replyTo)
          case (plants, Harvest(replyTo)) =>
            plants.headOption.map(name => Effect.persist(Harvested).thenRun((_: State) => replyTo ! name)).getOrElse(Effect.stash())
          case (_, Order(name)) =>
            Effect.persist(Planted(name), Planted(name)).thenRun((_: State) => timers.startSingleTimer(Idle, 1.milli))
          case (_, Hire) => Effect.none.thenRun(_ => context.watch(context.spawnAnonymous(Behaviors.setup[String](_ => Behaviors.stopped))))
          case (_, Idle) => Effect.none.thenRun(_ => shard ! ClusterSharding.Passivate(context.self))
        }
        EventSourcedBehavior[Command, Event, State](PersistenceId("Garden", id), Nil, onCommand, onEvent)
          .withStashCapacity(1)
          .receiveSignal { case (plants, PostStop) => stopped.trySuccess(plants) }
      }
    }

  private def plant(names: List[String], replyTo: ActorRef[StatusReply[Int]]): ReplyEffect[Event, State] =
    if (names.isEmpty) Effect.reply(replyTo)(StatusReply.Error("No plants"))
    else Effect.persist(names.map(Planted)).thenReply(replyTo)((plants: State) => StatusReply.Success(plants.size)).thenUnstashAll()

  private def onEvent(plants: State, event: Event): State = event match {
    case Planted(name) => plants :+ name
    case Harvested     => plants.tail
  }

  // These only have to compile.
  def passOn(ref: EntityRef[Command], replyTo: ActorRef[Int]): ReplyEffect[Event, State] =
    Effect.persist(Harvested).thenSend(ref, Idle).thenSend(ref.typeKey, "next", Hire).thenReply(replyTo)(_ => 1)
  def orNone(name: Option[String]): Effect[Event, State] = name.map(n => Effect.persist[Planted, State](Planted(n))).getOrElse(Effect.none)
  def inferred(replyTo: ActorRef[Int]): ReplyEffect[Event, State] = Effect.persist(Harvested).thenReply(replyTo)(_.size)
  def narrow(ref: EntityRef[Command]): EntityRef[Order] = ref
  def widened(name: Option[String]): org.uitto.scaladsl.Effect[Event, State] =
    name
      .map(n => org.uitto.scaladsl.Effect.persist(Planted(n)).thenRun((_: State) => ()))
      .getOrElse(org.uitto.scaladsl.Effect.none[Event, State])
  def widenedNone: org.uitto.scaladsl.Effect[Event, State] = org.uitto.scaladsl.Effect.none[Planted, State]
}

class ScalaApiTest {
  private implicit val timeout: Timeout = 60.seconds
  private val stopped = Promise[Garden.State]()
  private var system: ActorSystem[Any] = _
  private var garden: EntityRef[Garden.Command] = _

  private def await[T](future: Future[T]): T = Await.result(future, timeout.duration)

  @BeforeEach
  def start(@TempDir folder: Path): Unit = {
    val settings = ConfigFactory.parseString("uitto { raft.bootstrap-delay = off, proxy.give-up-after = 60 s }")
    val port = PortAllocator.next()
    system = ActorSystem[Any](Behaviors.empty, "garden", settings.withFallback(OneNode.settings(folder, port)))
    val key = Garden.TypeKey
    ClusterSharding(system).init(Entity(key)(context => Garden(context.entityId, context.shard, stopped)).withViews(Garden.Plants, Garden.First))
    garden = ClusterSharding(system).entityRefFor(key, "north")
  }

  @AfterEach
  def stop(): Unit = {
    system.terminate()
    await(system.whenTerminated)
  }

  @Test
  def stashesUpToTheCapacity(): Unit = {
    val stashed = garden.ask(Garden.Harvest(_))

    assertThrows(classOf[ReplicationException], () => await(garden ? Garden.Harvest))
    assertThrows(classOf[StatusReply.ErrorMessage], () => await(garden.askWithStatus[Int](Garden.Plant(Nil, _))))
    assertEquals(2, await(garden.askWithStatus[Int](Garden.Plant(List("leek", "kale"), _))))
    assertEquals("leek", await(stashed))
  }

  @Test
  def asksWithOrWithoutAKey(): Unit = {
    def plant(key: Option[String]): Int = {
      val ref: AskableRef[Garden.Command] = key.map(garden.withIdempotencyKey).getOrElse(garden)
      await(ref.askWithStatus[Int](Garden.Plant(List("leek"), _)))
    }
    def withPekkosAsk: Future[String] = {
      import org.apache.pekko.actor.typed.scaladsl.AskPattern._
      implicit val scheduler: org.apache.pekko.actor.typed.Scheduler = system.scheduler
      (garden.withIdempotencyKey("other"): org.apache.pekko.actor.typed.RecipientRef[Garden.Command]).ask(Garden.Harvest(_))
    }

    assertEquals(List(1, 2, 2, 3), List(None, Some("key"), Some("key"), None).map(plant))
    assertEquals("leek", await(withPekkosAsk))
  }

  @Test
  def asksBesideAskPatternWithoutAScheduler(): Unit = {
    import org.apache.pekko.actor.typed.scaladsl.AskPattern._

    assertEquals(3, await(garden.askWithStatus[Int](Garden.Plant(List("leek", "kale", "pea"), _))))
    assertEquals("leek", await(garden.ask[String](Garden.Harvest(_))))
    assertEquals("kale", await(garden ? Garden.Harvest))
    assertEquals(List("pea"), List(garden).map(ref => await(ref.withIdempotencyKey("key").ask(Garden.Harvest(_)))))
  }

  @Test
  def keepsAKeyUnique(): Unit = {
    val key = Garden.BedKey
    val sharding = ClusterSharding(system)
    sharding.init(Entity(key)(context => Garden(context.entityId, context.shard, Promise())).withUnique(Garden.FirstPlant))
    def plant(id: String) = sharding.entityRefFor(key, id).askWithStatus[Int](Garden.Plant(List("leek"), _))
    await(plant("north"))

    assertEquals("first", await(plant("south").failed).asInstanceOf[ReplicationException.DuplicateKey].constraint)
    assertEquals(Some("north"), await(sharding.lookup(Garden.FirstPlant, Key("leek"))))
    assertEquals(None, await(org.uitto.scaladsl.ClusterSharding.apply(system).lookup(Garden.FirstPlant, Key("pea"), timeout)))
  }

  @Test
  def queriesAView(): Unit = {
    implicit val streams: ActorSystem[_] = system
    val large = ClusterSharding(system).query(Garden.Plants).prefix(Garden.Large)
    val withoutModule = org.uitto.scaladsl.ClusterSharding.apply(system).query(Garden.Plants).prefix(Garden.Large).after(0).descending
    await(garden.askWithStatus[Int](Garden.Plant(List("leek", "pea", "kale", "bean"), _)))

    val first = await(large.page(2))
    assertEquals(Seq("leek", "kale"), first.rows.map(_.value.name))
    assertEquals(ViewPage(Seq(ViewRow("north", Key("Large", 3L), Garden.Planted("bean"))), None), await(large.page(2, first.next)))
    assertEquals(Seq[Any]("Large", 0L), first.rows.head.keyParts)
    assertEquals(1L, await(large.from(BigInt(1)).until(BigDecimal("2.5")).count()))
    assertEquals(Seq("bean", "kale"), await(large.after(0).to(3).descending.source.runWith(Sink.seq)).map(_.value.name))
    assertEquals(Seq("leek"), await(ClusterSharding(system).query(Garden.First).page(1)).rows.map(_.value))

    val page = await(withoutModule.page(1, None, timeout))
    assertEquals(Seq("bean", "kale"), (page.rows ++ await(withoutModule.page(1, page.next, timeout)).rows).map(_.value.name))
    assertEquals(2L, await(withoutModule.count(timeout)).longValue)

    assertEquals(Seq("pea"), await(ClusterSharding(system).query(Garden.Plants).startingWith("Sm").page(5)).rows.map(_.value.name))
    assertEquals(3L, await(org.uitto.scaladsl.ClusterSharding.apply(system).query(Garden.Plants).startingWith("La").count(timeout)).longValue)

    val sizes = Seq(Key(Garden.Small), Key(Garden.Large))
    assertEquals(Seq("pea", "kale"), await(large.prefixes(sizes).skip(1).page(2)).rows.map(_.value.name))
    assertEquals(Seq("kale", "pea"), await(withoutModule.prefixes(sizes).skip(1).page(2, None, timeout)).rows.map(_.value.name))
    assertEquals(Seq[Any](0L, 2L, 3L), await(large.skipFailed(ids => assertEquals(Set.empty[String], ids)).distinct(5)))
    assertEquals(Seq[Any](3L, 2L), await(withoutModule.skipFailed(ids => assertEquals(Set.empty[String], ids)).distinct(5, timeout)))
    assertEquals(2, await(withoutModule.source(timeout).runWith(Sink.seq)).size)
  }

  @Test
  def keysTakeScalaValues(): Unit = {
    object Season extends Enumeration { val Spring = Value("Spring") }

    assertEquals(
      Key(null, 5, "Spring", java.time.Duration.ofSeconds(2)),
      Key(None, Some(BigInt(5)), Season.Spring, 2.seconds))
    assertThrows(classOf[IllegalArgumentException], () => Key(Nil))
    assertThrows(classOf[IllegalArgumentException], () => Key(Garden.Order("pea")))
  }

  @Test
  def passivatesAfterATimer(): Unit = {
    garden ! Garden.Order("pea")

    assertEquals(List("pea", "pea"), await(stopped.future))
    assertEquals("pea", await(garden.ask(Garden.Harvest(_))))
  }

  @Test
  def stopsForAnUnhandledTerminated(): Unit = {
    garden ! Garden.Hire

    assertEquals(Nil, await(stopped.future))
  }
}
