package org.uitto.garden

import com.typesafe.config.ConfigFactory
import java.nio.file.Path
import org.apache.pekko.actor.typed.{ActorRef, ActorSystem}
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.apache.pekko.pattern.StatusReply
import org.apache.pekko.persistence.typed.PersistenceId
import org.apache.pekko.stream.SystemMaterializer
import org.apache.pekko.stream.scaladsl.Sink
import org.junit.jupiter.api.Assertions.{assertEquals, assertThrows}
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import org.uitto.entity.records.{RecordBehavior, RecordCommand}
import org.uitto.entity.scaladsl.{ClusterSharding, Entity, EntityContext, EntityTypeKey, Key, Procedure, Transaction, Transactions, View, ViewPage}
import org.uitto.internal.testing.OneNode
import org.uitto.kryo.KryoSerializable
import org.uitto.reach.internal.PortAllocator
import org.uitto.replicated.ReplicationException
import org.uitto.replicated.scaladsl.{Effect, EventSourcedBehavior}
import scala.concurrent.{Await, ExecutionContext, Future}
import scala.concurrent.duration._

object Barn {
  sealed trait Command extends KryoSerializable
  final case class Add(sacks: Int, replyTo: ActorRef[StatusReply[Int]]) extends Command
  final case class Count(replyTo: ActorRef[Int]) extends Command
  final case class Added(sacks: Int) extends KryoSerializable
  final case class Stock(sacks: Int) extends KryoSerializable

  val TypeKey: EntityTypeKey[Command] = EntityTypeKey[Command]("Barn")

  def apply(id: String): EventSourcedBehavior[Command, Added, Stock] = EventSourcedBehavior[Command, Added, Stock](
    PersistenceId(TypeKey.name, id),
    Stock(0),
    {
      case (stock, Add(sacks, replyTo)) if stock.sacks + sacks < 0 => Effect.reply(replyTo)(StatusReply.error("Too few"))
      case (_, Add(sacks, replyTo)) => Effect.persist[Added, Stock](Added(sacks)).thenReply(replyTo)(stock => StatusReply.success(stock.sacks))
      case (stock, Count(replyTo))  => Effect.reply(replyTo)(stock.sacks)
    },
    (stock, added) => Stock(stock.sacks + added.sacks))

  final case class Note(barn: String, sacks: Int) extends KryoSerializable
  final class Notes(context: EntityContext[RecordCommand[Note]]) extends RecordBehavior[Note](context)

  val NoteKey: EntityTypeKey[RecordCommand[Note]] = RecordBehavior.typeKey[Note]("Note")
  val NotesByBarn = View[Note, org.apache.pekko.Done](NoteKey, "by-barn", 1)((_, note) => Some(View.row(Key(note.barn))))

  final case class TakeStock(id: String, barn: String) extends Procedure[Int] {
    def run(tx: Transaction): Int = {
      val sacks = tx.read(tx.entityRefFor(TypeKey, barn))(Count(_))
      tx.put(NoteKey, id, Note(barn, sacks))
      sacks
    }
  }

  final case class NotesOf(barn: String) extends Procedure[List[Note]] {
    def run(tx: Transaction): List[Note] = tx.list[Note](tx.query(NotesByBarn).prefix(barn)).values.toList
  }

  final case class FirstNote() extends Procedure[(Long, ViewPage[Note])] {
    def run(tx: Transaction): (Long, ViewPage[Note]) = (tx.count(tx.query(NotesByBarn)), tx.page(NoteKey, tx.query(NotesByBarn), 1, None))
  }

  final case class SumSacks(barn: String) extends Procedure[List[Int]] {
    def run(tx: Transaction): List[Int] = {
      val query = tx.query(NotesByBarn).prefix(barn)
      List(tx.stream(NoteKey).map(_._2.sacks).sum, tx.stream(NoteKey, query).map(_._2.sacks).sum, tx.streamRows(query).size)
    }
  }
}

class ScalaTransactionsTest {
  private def await[T](future: Future[T]): T = Await.result(future, 60.seconds)

  @Test
  def commitsCommandsAndRecords(@TempDir folder: Path): Unit = {
    val settings = ConfigFactory.parseString("uitto { raft.bootstrap-delay = off, proxy.give-up-after = 60 s }")
    val system = ActorSystem[Any](Behaviors.empty, "barns", settings.withFallback(OneNode.settings(folder, PortAllocator.next())))
    try {
      val sharding = ClusterSharding(system)
      sharding.init(Entity(Barn.TypeKey)(context => Barn(context.entityId)))
      sharding.init(Entity(Barn.NoteKey)(context => new Barn.Notes(context)).withViews(Barn.NotesByBarn))
      val north = sharding.entityRefFor(Barn.TypeKey, "north")
      val south = sharding.entityRefFor(Barn.TypeKey, "south")
      val transactions = Transactions(system)
      def move(sacks: Int) = transactions.submit { tx =>
        tx.write(south)(Barn.Add(sacks, _))
        tx.write(north)(Barn.Add(-sacks, _))
      }

      await(transactions.submit(_.write(north)(Barn.Add(5, _))))
      assertEquals(2, await(move(3)).getValue)
      assertThrows(classOf[ReplicationException.Refused], () => await(move(3)))
      for (_ <- 1 to 2) transactions.in("main").withIdempotencyKey("anna", "count", "south").run { tx =>
        tx.put(Barn.NoteKey, "1", Barn.Note("south", tx.get(Barn.NoteKey, "1").fold(0)(_.sacks) + tx.read(south)(Barn.Count(_))))
      }

      val notes = transactions.runAsync(_.list[Barn.Note](sharding.query(Barn.NotesByBarn).prefix("south")))(ExecutionContext.global)
      assertEquals(Map("1" -> Barn.Note("south", 3)), await(notes))

      assertEquals(2, await(transactions.call(Barn.TakeStock("2", "north"))))
      assertEquals(List(Barn.Note("north", 2)), await(transactions.read(Barn.NotesOf("north"))))
      assertEquals(List(5, 2, 1), await(transactions.read(Barn.SumSacks("north"))))
      val (count, page) = await(transactions.read(Barn.FirstNote()))
      assertEquals((2L, Seq("2" -> Barn.Note("north", 2))), (count, page.rows.map(row => row.entityId -> row.value)))
      assertEquals(Seq("1"), transactions.run(tx => tx.page(tx.query(Barn.NotesByBarn), 5, page.next)).rows.map(_.entityId))

      val live = transactions.watch(Barn.NotesOf("north")).runWith(Sink.queue())(SystemMaterializer(system).materializer)
      assertEquals(Some(List(Barn.Note("north", 2))), await(live.pull()))
      await(transactions.call(Barn.TakeStock("3", "north")))
      assertEquals(Some(List.fill(2)(Barn.Note("north", 2))), await(live.pull()))

      transactions.run { tx =>
        Seq("4", "3").foreach(id => tx.schedule(id, tx.now(), Barn.TakeStock(id, "north")))
        tx.unschedule("4")
      }
      val deadline = 60.seconds.fromNow
      while (deadline.hasTimeLeft() && transactions.run(_.get(Barn.NoteKey, "3").isEmpty)) {}
      assertEquals(Seq(true, false), transactions.run(tx => Seq("3", "4").map(tx.get(Barn.NoteKey, _).isDefined)))
    } finally {
      system.terminate()
      await(system.whenTerminated)
    }
  }
}
