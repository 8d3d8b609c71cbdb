package org.uitto.entity.scaladsl

import org.apache.pekko.NotUsed
import org.apache.pekko.stream.scaladsl.Source
import org.apache.pekko.util.Timeout
import org.uitto.{entity => javadsl}
import org.uitto.kryo.KryoSerializable
import org.uitto.replicated.Consistency
import scala.concurrent.{ExecutionContext, Future}
import scala.jdk.CollectionConverters._
import scala.jdk.DurationConverters._
import scala.jdk.FutureConverters._
import scala.jdk.OptionConverters._

/** A row that a query has found. */
final case class ViewRow[+Value](entityId: String, key: Key, value: Value) extends KryoSerializable {

  /** See [[org.uitto.entity.Key#parts]]. */
  def keyParts: Seq[Any] = key.parts.asScala.toSeq
}

/** A page of a query. `next` is the cursor of the next page; see [[org.uitto.entity.ViewPage]]. */
final case class ViewPage[+Value](rows: Seq[ViewRow[Value]], next: Option[String]) extends KryoSerializable

/** A query of a view; [[org.uitto.entity.ViewQuery]] describes each method. Immutable. */
final class ViewQuery[Value] private[scaladsl] (val asJava: javadsl.ViewQuery[Value]) {
  def prefix(parts: Any*): ViewQuery[Value] = new ViewQuery(asJava.prefix(parts: _*))

  def prefixes(keys: Iterable[Key]): ViewQuery[Value] = new ViewQuery(asJava.prefixes(keys.asJavaCollection))

  def from(parts: Any*): ViewQuery[Value] = new ViewQuery(asJava.from(parts: _*))

  def after(parts: Any*): ViewQuery[Value] = new ViewQuery(asJava.after(parts: _*))

  def to(parts: Any*): ViewQuery[Value] = new ViewQuery(asJava.to(parts: _*))

  def until(parts: Any*): ViewQuery[Value] = new ViewQuery(asJava.until(parts: _*))

  def startingWith(text: String): ViewQuery[Value] = new ViewQuery(asJava.startingWith(text))

  def descending: ViewQuery[Value] = new ViewQuery(asJava.descending())

  def withConsistency(level: Consistency): ViewQuery[Value] = new ViewQuery(asJava.withConsistency(level))

  def skip(rowCount: Int): ViewQuery[Value] = new ViewQuery(asJava.skip(rowCount))

  def skipFailed(onSkipped: Set[String] => Unit): ViewQuery[Value] =
    new ViewQuery(asJava.skipFailed((ids: java.util.Set[String]) => onSkipped(ids.asScala.toSet)))

  def page(limit: Int, cursor: Option[String] = None)(implicit timeout: Timeout): Future[ViewPage[Value]] =
    asJava
      .page(limit, cursor.toJava, timeout.duration.toJava)
      .asScala
      .map(ViewQuery.pageOf(_))(ExecutionContext.parasitic)

  def count()(implicit timeout: Timeout): Future[Long] =
    asJava.count(timeout.duration.toJava).asScala.map(_.longValue)(ExecutionContext.parasitic)

  def distinct(limit: Int)(implicit timeout: Timeout): Future[Seq[Any]] =
    asJava.distinct(limit, timeout.duration.toJava).asScala.map[Seq[Any]](_.asScala.toVector)(ExecutionContext.parasitic)

  def source(implicit timeout: Timeout): Source[ViewRow[Value], NotUsed] = asJava.source(timeout.duration.toJava).asScala.map(ViewQuery.rowOf(_))
}

private[scaladsl] object ViewQuery {
  def pageOf[Value](page: javadsl.ViewPage[Value]): ViewPage[Value] = ViewPage(page.rows.asScala.toVector.map(rowOf(_)), page.next.toScala)

  def rowOf[Value](row: javadsl.ViewRow[Value]): ViewRow[Value] = ViewRow(row.entityId, row.key, row.value)
}
