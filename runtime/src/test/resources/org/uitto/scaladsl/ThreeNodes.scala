package com.example

import com.typesafe.config.ConfigFactory
import java.time.Duration
import org.apache.pekko.Done
import org.apache.pekko.actor.typed.ActorSystem
import org.apache.pekko.actor.typed.scaladsl.AskPattern._
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.apache.pekko.pattern.StatusReply
import org.apache.pekko.util.Timeout
import org.uitto.Raft
import org.uitto.kryo.KryoCodec
import org.uitto.kryo.internal.DeclaredType
import org.uitto.replicated.internal.copy.DeepCopy
import org.uitto.scaladsl.ClusterSharding
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit
import scala.concurrent.{Await, Future}
import scala.concurrent.duration._
import scala.util.Try

/** Runs the entity of the guide and `Shelf` on three nodes. The arguments are the guide's configuration file and three ports. */
object ThreeNodes {
  private implicit val timeout: Timeout = 60.seconds
  private val patience = Duration.ofSeconds(60)

  def main(arguments: Array[String]): Unit = {
    val outcome = Try {
      checkValues()
      checkTestKit()
      checkCluster(List("a", "b", "c").zip(arguments).toMap)
      println(s"Passed on Pekko ${org.apache.pekko.Version.current}")
    }
    outcome.failed.foreach(_.printStackTrace())
    System.exit(if (outcome.isSuccess) 0 else 1)
  }

  private def await[T](future: Future[T]): T = Await.result(future, 90.seconds)

  private def same(expected: Any, actual: Any): Unit = assert(expected == actual, s"expected $expected, got $actual".take(2000))

  private def eventually(check: => Unit): Unit = {
    val deadline = 60.seconds.fromNow
    var result = Try(check)
    while (result.isFailure && deadline.hasTimeLeft()) {
      Thread.sleep(50)
      result = Try(check)
    }
    result.get
  }

  private def withCodec[T](use: KryoCodec => T): T = {
    val system = ActorSystem[Any](Behaviors.empty, "values")
    try use(KryoCodec.get(system)) finally system.terminate()
  }

  private def checkValues(): Unit = withCodec { codec =>
    val fresh = codec.toBytes(Shelf.item.copy()).toList
    assert(Shelf.item.length > 0)
    same(fresh, codec.toBytes(Shelf.item).toList) // A computed lazy value is not stored.

    for (value <- Shelf.immutableValues) {
      val state = Shelf.State(List(value))
      assert(new DeepCopy(state, DeclaredType.UNKNOWN, Long.MaxValue).value() eq state, s"$value counts as mutable")
    }
    for (value <- List[Any](Map(1 -> 1).withDefaultValue(0), LazyList(1), Map(1 -> 1).values)) {
      val message = Try(codec.toBytes(Shelf.Added(value))).failed.get.getMessage
      assert(message.contains("copy it first"), message)
    }
  }

  private def checkTestKit(): Unit = {
    val system = ActorSystem[Any](Behaviors.empty, "testkit")
    val kit = EventSourcedBehaviorTestKit.apply[Tab.Command, Tab.Event, Tab.State](system, Tab("1"))

    val result = kit.runCommand[StatusReply[BigDecimal]](Tab.Order("tea", 3, _))

    same(StatusReply.Success(BigDecimal(3)), result.reply)
    same(Tab.Ordered("tea", 3), result.event)
    same(result.state, kit.restart().state)
    system.terminate()
  }

  private class Node(ports: Map[String, String], name: String) {
    implicit val system: ActorSystem[Any] = ActorSystem[Any](Behaviors.empty, "scala", ConfigFactory.load(ConfigFactory.parseString(s"""
      uitto { node = $name, cluster = scala, members { ${ports.map { case (n, port) => s"$n = \"127.0.0.1:$port\"" }.mkString(", ")} } }
      uitto.journal { directory = "data/$name/journal", segment-size = 1 MiB, reserve = 0 }
      uitto.snapshot-store { directory = "data/$name/snapshots", reserve = 0 }
      uitto.proxy.give-up-after = 60s
      pekko { loglevel = WARNING, actor.provider = remote, remote.warn-about-direct-use = off }
      pekko.remote.deployment { enable-allow-list = on, allowed-actor-classes = [] }
      pekko.remote.artery { canonical { hostname = "127.0.0.1", port = ${ports(name)} }, bind.bind-timeout = 30s }
      pekko.remote.artery.advanced.maximum-frame-size = 512 KiB""")))
    private val contact = s"127.0.0.1:${ports(name)}"
    private val operations = Raft.get(system).operations()
    val restaurant = new Restaurant
    ClusterSharding.apply(system).init(Shelf.entity)

    private def shelf(id: String) = ClusterSharding.apply(system).entityRefFor(Shelf.TypeKey, id)
    def put(id: String, value: Any): Done = await(shelf(id).ask[Done](Shelf.Put(value, _)))
    def get(id: String): List[Any] = await(shelf(id).ask[Shelf.State](Shelf.Get(_))).values
    def count(id: String): Long = await(shelf(id).ask[Long](Shelf.Count(_)))
    def run(form: Int): Int = await(shelf(s"form-$form") ? (Shelf.Run(form, _)))

    def snapshot(group: String): String = operations.takeSnapshot(group, contact, patience).toCompletableFuture.join().result.name
    def checksum(group: String): Any = operations.status(group, contact, patience).toCompletableFuture.join().stateDigest

    def stop(): Unit = {
      system.terminate()
      await(system.whenTerminated)
    }
  }

  private def checkCluster(ports: Map[String, String]): Unit = {
    val (a, b, c) = (new Node(ports, "a"), new Node(ports, "b"), new Node(ports, "c"))
    val groups = List(Tab.TypeKey.group, Shelf.TypeKey.group)
    val values = Shelf.immutableValues ++ Shelf.mutableValues

    same("Nothing was ordered", Try(await(a.restaurant.pay("7"))).failed.get.getMessage)
    same(BigDecimal("4.50"), await(b.restaurant.order("7", "soup", BigDecimal("4.50"))))
    same(BigDecimal("7.70"), await(c.restaurant.order("7", "tea", BigDecimal("3.20"))))
    same(Shelf.replies, Shelf.replies.indices.map(b.run))
    assert(Shelf.recovered.contains("form-0"))
    a.put("timer", Shelf.Expiring)
    eventually(same(Nil, a.get("timer")))
    values.foreach(c.put("values", _))

    // One replica continues from a snapshot, one from its log, and one from the objects that it had.
    groups.foreach(group => eventually(same(a.checksum(group), b.checksum(group))))
    same("TAKEN", b.snapshot(groups.head)) // Both types are in one log.
    b.stop()
    val fromSnapshot = new Node(ports, "b")
    same(values.reverse, fromSnapshot.get("values"))
    c.stop()
    val fromLog = new Node(ports, "c")
    groups.foreach(group => eventually(same(1, List(a, fromSnapshot, fromLog).map(_.checksum(group)).distinct.size)))
    a.stop()
    same(values.reverse, fromLog.get("values"))
    same(values.size, fromLog.count("values"))
    same(BigDecimal("7.70"), await(fromSnapshot.restaurant.pay("7")))
  }
}
