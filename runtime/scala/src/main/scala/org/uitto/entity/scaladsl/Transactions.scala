package org.uitto.entity.scaladsl

import org.apache.pekko.{Done, NotUsed}
import org.apache.pekko.actor.typed.{ActorRef, ActorSystem}
import org.apache.pekko.stream.scaladsl.Source
import org.uitto.entity.{transactions => javadsl}
import org.uitto.entity.records.RecordCommand
import org.uitto.entity.transactions.Pending
import org.uitto.replicated.Consistency
import scala.collection.immutable.{SeqMap, VectorMap}
import scala.concurrent.{blocking, ExecutionContext, Future}
import scala.concurrent.duration.FiniteDuration
import scala.jdk.CollectionConverters._
import scala.jdk.DurationConverters._
import scala.jdk.FutureConverters._
import scala.jdk.OptionConverters._
import scala.reflect.ClassTag

/** Runs transactions across the entities of one shared log; [[org.uitto.entity.transactions.Transactions]] describes each method. Immutable. */
final class Transactions private (val asJava: javadsl.Transactions) {
  /** Limits the transactions and their idempotency keys to one shared log. */
  def in(log: String): Transactions = new Transactions(asJava.in(log))

  def withTimeout(limit: FiniteDuration): Transactions = new Transactions(asJava.withTimeout(limit.toJava))

  /** Makes one transaction repeatable. Each owner, such as a user or a job, has its own keys. */
  def withIdempotencyKey(owner: String, key: String, fingerprint: String): Transactions =
    new Transactions(asJava.withIdempotencyKey(owner, key, fingerprint))

  /** Runs a procedure on the leader, and commits its writes. */
  def call[R](procedure: Procedure[R]): Future[R] = asJava.call[R](procedure).asScala

  /** Runs a procedure that writes nothing on the nearest replica. */
  def read[R](procedure: Procedure[R], level: Consistency = Consistency.linearizable()): Future[R] = asJava.read[R](level, procedure).asScala

  /** Streams the results of a procedure that writes nothing: the present one, and then each different one. */
  def watch[R](procedure: Procedure[R]): Source[R, NotUsed] = asJava.watch[R](procedure).asScala

  /** Commits commands, without blocking. */
  def submit[Reply](function: Writes => Pending[Reply]): Future[Reply] = asJava.submit[Reply](tx => function(new Writes(tx))).asScala

  /** Runs a function that reads and writes. It blocks, and calls the function again after a conflict. */
  def run[R](function: Transaction => R): R = blocking(asJava.run[R](tx => function(new Transaction(tx))))

  /** Calls `run` on a thread of `executor`, which it blocks. */
  def runAsync[R](function: Transaction => R)(implicit executor: ExecutionContext): Future[R] =
    asJava.runAsync[R](task => executor.execute(() => blocking(task.run())), tx => function(new Transaction(tx))).asScala
}

object Transactions {
  def apply(system: ActorSystem[_]): Transactions = new Transactions(javadsl.Transactions.of(system))
}

/** The function of a transaction as a case class; see [[org.uitto.entity.transactions.Procedure]]. */
trait Procedure[R] extends javadsl.Procedure[R] {
  def run(tx: Transaction): R

  final override def run(tx: javadsl.Transaction): R = run(new Transaction(tx))
}

/** Collects the writes of a transaction; see [[org.uitto.entity.transactions.Writes]]. */
sealed class Writes private[scaladsl] (writes: javadsl.Writes) {
  def write[Command, Reply](entity: EntityRef[Command])(command: ActorRef[Reply] => Command): Pending[Reply] =
    writes.write[Command, Reply](EntityRefOps[Command](entity).asJava, command(_))

  def tell[Command](entity: EntityRef[Command], command: Command): Pending[Done] = writes.tell(EntityRefOps[Command](entity).asJava, command)

  def create[T](typeKey: EntityTypeKey[RecordCommand[T]], id: String, value: T): Pending[Done] = writes.create(typeKey, id, value)

  def schedule(name: String, time: java.time.Instant, procedure: javadsl.Procedure[_]): Unit = writes.schedule(name, time, procedure)

  def unschedule(name: String): Unit = writes.unschedule(name)

  def now(): java.time.Instant = writes.now()
}

/** The reads and writes of a procedure, or of one attempt of `Transactions.run`; see [[org.uitto.entity.transactions.Transaction]]. */
final class Transaction private[scaladsl] (val asJava: javadsl.Transaction) extends Writes(asJava) {
  def entityRefFor[Command](typeKey: EntityTypeKey[Command], id: String): EntityRef[Command] =
    asJava.entityRefFor(typeKey, id).asInstanceOf[EntityRef[Command]]

  def query[Value](view: org.uitto.entity.View[_, Value]): ViewQuery[Value] = new ViewQuery(asJava.query(view))

  def read[Command, Reply](entity: EntityRef[Command])(command: ActorRef[Reply] => Command): Reply =
    asJava.read[Command, Reply](EntityRefOps[Command](entity).asJava, command(_))

  def get[T](typeKey: EntityTypeKey[RecordCommand[T]], id: String): Option[T] = asJava.get(typeKey, id).toScala

  def find[T](unique: Unique[T], key: Key): Option[T] = asJava.find(unique, key).toScala

  def findEntry[T](unique: Unique[T], key: Key): Option[(String, T)] = asJava.findEntry(unique, key).toScala.map(entry => entry.getKey -> entry.getValue)

  def count(query: ViewQuery[_]): Long = asJava.count(query.asJava)

  def page[Value](query: ViewQuery[Value], limit: Int, cursor: Option[String]): ViewPage[Value] =
    ViewQuery.pageOf(asJava.page(query.asJava, limit, cursor.toJava))

  def page[T](typeKey: EntityTypeKey[RecordCommand[T]], query: ViewQuery[_], limit: Int, cursor: Option[String]): ViewPage[T] =
    ViewQuery.pageOf(asJava.page[T](typeKey, query.asJava, limit, cursor.toJava))

  def list[T](query: ViewQuery[_]): SeqMap[String, T] = VectorMap.from(asJava.list[T](query.asJava).asScala)

  def list[T](query: ViewQuery[_], limit: Int): SeqMap[String, T] = VectorMap.from(asJava.list[T](query.asJava, limit).asScala)

  /** Returns the query of the index of a table's field. */
  def query[T: ClassTag](field: String): ViewQuery[Done] = new ViewQuery(asJava.query[T](Tables.field[T](field)))

  def listBy[T: ClassTag](field: String, value: Any): SeqMap[String, T] = VectorMap.from(asJava.listBy[T](Tables.field[T](field), value).asScala)

  def findBy[T: ClassTag](field: String, value: Any, others: Any*): Option[T] = asJava.findBy[T](Tables.field[T](field), value, others: _*).toScala

  def rows[Value](query: ViewQuery[Value]): Seq[ViewRow[Value]] = asJava.rows(query.asJava).asScala.toVector.map(ViewQuery.rowOf(_))

  def rows[Value](query: ViewQuery[Value], limit: Int): Seq[ViewRow[Value]] = asJava.rows(query.asJava, limit).asScala.toVector.map(ViewQuery.rowOf(_))

  def all[T](typeKey: EntityTypeKey[RecordCommand[T]]): SeqMap[String, T] = VectorMap.from(asJava.all(typeKey).asScala)

  def stream[T](typeKey: EntityTypeKey[RecordCommand[T]]): Iterator[(String, T)] = pairsOf(asJava.stream[T](typeKey))

  def stream[T](typeKey: EntityTypeKey[RecordCommand[T]], query: ViewQuery[_]): Iterator[(String, T)] = pairsOf(asJava.stream[T](typeKey, query.asJava))

  def streamRows[Value](query: ViewQuery[Value]): Iterator[ViewRow[Value]] = asJava.streamRows(query.asJava).iterator.asScala.map(ViewQuery.rowOf(_))

  private def pairsOf[T](entries: java.util.stream.Stream[java.util.Map.Entry[String, T]]): Iterator[(String, T)] =
    entries.iterator.asScala.map(entry => entry.getKey -> entry.getValue)

  def update[T](typeKey: EntityTypeKey[RecordCommand[T]], id: String)(change: T => T): Option[T] = asJava.update[T](typeKey, id, change(_)).toScala

  def put[T](typeKey: EntityTypeKey[RecordCommand[T]], id: String, value: T): Unit = asJava.put(typeKey, id, value)

  def delete[T](typeKey: EntityTypeKey[RecordCommand[T]], id: String): Boolean = asJava.delete(typeKey, id)
}
