package org.uitto.entity.scaladsl

import org.apache.pekko.actor.typed.ActorSystem
import org.uitto.entity.{records => javadsl, Field}
import scala.reflect.ClassTag

/** Starts and opens the case classes that are annotated with `@Table`; see [[org.uitto.entity.records.Tables]]. */
object Tables {
  def init(system: ActorSystem[_], tables: Class[_]*): Unit = javadsl.Tables.init(system, tables: _*)

  /** Returns the type key of a table, which the methods of a transaction take. */
  def keyOf[T: ClassTag]: EntityTypeKey[javadsl.RecordCommand[T]] = javadsl.Tables.keyOf(classFor[T])

  def records[T: ClassTag](system: ActorSystem[_]): javadsl.Records[T] = javadsl.Records.of(system, classFor[T])

  /** Returns a field for `query`, `listBy` and `findBy`. */
  def field[T: ClassTag](name: String): Field[T] = javadsl.Tables.field(classFor[T], name)

  private def classFor[T](implicit tag: ClassTag[T]): Class[T] = tag.runtimeClass.asInstanceOf[Class[T]]
}
