/**
 * The API for Scala 2.13 and 3, with the names of Pekko's {@code scaladsl}: a behavior is two functions and an empty state. See
 * docs/guide/scala.md.
 *
 * <p>Without the Scala module, code that is ported from Pekko needs these changes:
 *
 * <ul>
 *   <li>{@code ask} needs {@code AskPattern._} and an implicit {@code ActorSystem}. An {@code EntityRef} is a {@code RecipientRef}.
 *       To read, delete or list entities, use the Java API of {@code sharding.asJava}.
 *   <li>The compiler does not check the event type of an effect that ends with {@code thenReply} or {@code thenRun}; a wrong one rejects
 *       the command.
 *   <li>{@code thenReply} infers its state from the expected type, so declare the result type of the method.
 *   <li>Write function types for {@code CommandHandler} and {@code EventHandler}.
 *   <li>{@code ClusterShardingSettings}, {@code StartEntity} and {@code ClusterSharding.ShardCommand} are in {@code org.uitto.entity}, and
 *       {@code ShardedDaemonProcess} and its settings in {@code org.uitto.daemon}.
 *   <li>In Scala 2.13, call their {@code apply} by name, and write {@code Effect.none()} as the argument of a generic method.
 * </ul>
 *
 * <p>Kryo stores the immutable {@code List, Vector, Queue, ArraySeq, Range}, and the default, hash, list and tree sets and maps, with
 * {@code BitSet, SeqMap, VectorMap, IntMap, LongMap}. It also stores the mutable {@code ArrayBuffer, ListBuffer, ArrayDeque, Queue, Stack},
 * {@code PriorityQueue, BitSet}, and the hash, linked and tree sets and maps. A sorted collection needs the default ordering of a number, a
 * string, a {@code FiniteDuration}, a {@code Comparable} or {@code Ordered} class, or a pair or triple of these; or its reverse; or an
 * object that extends {@code Ordering} and {@code KryoSerializable}.
 *
 * <p>The values of an {@code Enumeration}, and the cases of an enum that have no parameters, are stored by name. A case object is read as
 * the same instance. A state of {@code val}s and {@code lazy val}s with immutable values is never copied; one with a mutable collection is
 * copied for each handler.
 */
@NullMarked
package org.uitto.scaladsl;

import org.jspecify.annotations.NullMarked;
