package org.uitto.entity.transactions;

import org.uitto.kryo.KryoSerializable;

/**
 * The function of a transaction as a serializable record, which runs beside the data. Its fields are its arguments.
 * Pass it to {@link Transactions#call}, or to {@link Transactions#read} if it writes nothing.
 *
 * <pre>{@code
 * record AddPet(String id, Pet pet) implements Procedure<Boolean> {
 *     public Boolean run(Transaction tx) {
 *         boolean hasOwner = tx.get(Owner.KEY, pet.ownerId()).isPresent();
 *         if (hasOwner) {
 *             tx.create(Pet.KEY, id, pet);
 *         }
 *         return hasOwner;
 *     }
 * }
 * }</pre>
 *
 * <p>Procedures are not registered, and are stored only by {@link Writes#schedule}. Otherwise any release may add, change or remove them. If the leader lacks
 * the class, or has other fields in it, the caller's process runs it like {@link Transactions#run}. If only the code
 * differs, the leader's code runs.
 *
 * <p>The calling thread runs it up to its first read or write, which selects the log. The replica then runs it, and starts again after a
 * wait for an entity or the disk, and at each type that is new to its class. Only the last run counts, and each has its own copy of the
 * fields. Uitto ends a run early with an {@code Error}, so do not catch {@code Throwable}.
 *
 * <p>The result may contain what the JDK's collections and collectors return, such as {@code values()}, {@code subList} or a
 * {@code Map.Entry}; the caller gets a copy. For the reply of a write, return its {@link Pending} itself. A result that contains one, is
 * too large or is not serializable causes an {@code IllegalStateException}, as do a write in a read, a request that bypasses {@code tx},
 * and a run beyond its limits. The same is refused wherever it runs.
 *
 * @param <R> its result, which must be serializable
 */
public interface Procedure<R> extends KryoSerializable {
    /** The most records and rows that one procedure can read. */
    int MAX_READS = 10_000;

    /**
     * Reads and writes through {@code tx}; any other request is refused. It must not block, because its log waits for
     * it, and it is ended at its next use of {@code tx} after 1 s of CPU time, unless it streams. It may run several times, in part and on any thread, so it must have no side effects. It may use the clock
     * and random numbers. An exception aborts it, and reaches the caller like the error of a {@code StatusReply}. Its stack trace has up to
     * 12 frames from the replica.
     *
     * <p>A procedure that waits, or loops without using {@code tx}, stops its log, and is logged as a {@code Slow handler} after 1 s. A
     * slow read is also sent to the other replicas. In a simulation, each use of {@code tx} counts as 1 µs. A run in the
     * caller's process uses Pekko's blocking dispatcher, delays no log, and has only its timeout.
     */
    R run(Transaction tx);
}
