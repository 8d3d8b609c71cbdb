package org.uitto.garden

import java.nio.file.Path
import org.apache.pekko.Done
import org.apache.pekko.actor.typed.ActorSystem
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.junit.jupiter.api.Assertions.{assertEquals, assertThrows, assertTrue}
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import org.uitto.entity.{Indexed, References, Table, UniqueKey}
import org.uitto.entity.References.OnDelete.{CASCADE, CLEAR}
import org.uitto.entity.scaladsl.{Key, Procedure, Tables, Transaction, Transactions, View}
import org.uitto.internal.testing.OneNode
import org.uitto.reach.internal.PortAllocator
import org.uitto.replicated.ReplicationException
import scala.concurrent.Await
import scala.concurrent.duration._

object Orchard {
  sealed trait Fruit
  case object Apple extends Fruit
  case object Pear extends Fruit

  @Table final case class Plot(@UniqueKey name: String)

  @Table final case class Tree(
      @Indexed fruit: Fruit,
      @References(to = classOf[Plot], onDelete = CASCADE) plotId: Long,
      @References(to = classOf[Plot], onDelete = CLEAR) formerPlotId: Option[Long],
      @References(to = classOf[Tree], onDelete = CLEAR) pollinatorIds: Set[String])

  @Table final case class Fence(@References(to = classOf[Plot]) plotId: Option[Char])

  object Tree {
    val ByPollinatorCount: View[Tree, Done] =
      View[Tree, Done](Tables.keyOf[Tree], "pollinators", 1)((_, tree) => Some(View.row(Key(tree.pollinatorIds.size))))
  }

  final case class Survey(name: String) extends Procedure[(Option[Plot], List[Tree], Int)] {
    def run(tx: Transaction): (Option[Plot], List[Tree], Int) = (
      tx.findBy[Plot]("name", name),
      tx.listBy[Tree]("fruit", Pear).values.toList,
      tx.rows(tx.query(Tree.ByPollinatorCount)).size + tx.rows(tx.query[Tree]("plotId").prefix(2)).size)
  }
}

class ScalaTablesTest {
  import Orchard._

  @Test
  def caseClassesAreTables(@TempDir folder: Path): Unit = {
    val system = ActorSystem[Any](Behaviors.empty, "orchard", OneNode.settings(folder, PortAllocator.next()))
    try {
      Tables.init(system, classOf[Plot], classOf[Tree], classOf[Fence])
      val trees = Tables.records[Tree](system).blocking()
      Transactions(system).run { tx =>
        tx.create(Tables.keyOf[Plot], "1", Plot("North"))
        tx.create(Tables.keyOf[Plot], "2", Plot("South"))
        tx.create(Tables.keyOf[Tree], "a", Tree(Apple, 1, None, Set.empty))
        tx.create(Tables.keyOf[Tree], "b", Tree(Pear, 2, Some(1), Set("a", "b")))
        true
      }
      assertThrows(classOf[ReplicationException.BrokenReference], () => trees.put("c", Tree(Pear, 2, Some(3), Set.empty)))
      assertThrows(classOf[ReplicationException.Rejected], () => Tables.records[Fence](system).blocking().put("a", Fence(Some('2'))))
      assertEquals(1, trees.listBy(Tables.field[Tree]("formerPlotId"), Some(1L)).size)

      assertTrue(Tables.records[Plot](system).blocking().delete("1"))

      assertEquals(
        (Some(Plot("South")), List(Tree(Pear, 2, None, Set("b"))), 2),
        Await.result(Transactions(system).read(Survey("South")), 60.seconds))
    } finally {
      system.terminate()
      Await.ready(system.whenTerminated, 60.seconds): Unit
    }
  }
}
