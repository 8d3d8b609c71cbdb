package com.example

/** Scala 2.13 has no enums. */
object Enums {
  val values: List[Any] = Nil
}
