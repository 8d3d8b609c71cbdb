package org.uitto.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.uitto.journal.segment.EventWrite;
import org.uitto.journal.segment.JournalException;
import org.uitto.journal.segment.RecordTooLargeException;
import org.uitto.journal.segment.SegmentStore;
import scala.concurrent.Promise;

/** A request to the journal's writer thread. */
sealed interface JournalRequest {
    /** Stages the request, and returns the action that completes it once everything staged is durable. */
    Runnable stage(SegmentStore store);

    /** Fails the request. It was not executed, or its outcome is unknown. */
    void fail(Throwable cause);

    /** Returns whether the request appends to the journal. */
    default boolean isWrite() {
        return false;
    }

    /** Adds the persistence ids to which the request appends. */
    default void addWrittenIds(Set<String> ids) {}

    /** An encoded atomic write, or the reason why it could not be encoded. */
    sealed interface Prepared {}

    /** An encoded atomic write. */
    record Accepted(EventWrite write) implements Prepared {}

    /** An atomic write that could not be encoded. */
    record Rejected(Exception reason) implements Prepared {}

    /** The atomic writes of one actor. */
    record Write(List<Prepared> writes, Promise<Iterable<Optional<Exception>>> promise) implements JournalRequest {
        @Override
        public Runnable stage(SegmentStore store) {
            boolean isAnyRejected = false;
            List<Optional<Exception>> results = new ArrayList<>(writes.size());
            for (Prepared prepared : writes) {
                Optional<? extends Exception> refused = prepared instanceof Accepted accepted
                        ? store.append(accepted.write())
                        : Optional.of(((Rejected) prepared).reason());
                if (refused.isPresent() && isFailure(refused.get())) {
                    return () -> fail(refused.get());
                }
                isAnyRejected |= refused.isPresent();
                results.add(refused.map(reason -> reason));
            }
            // For Pekko, an empty list means that all writes succeeded.
            List<Optional<Exception>> outcome = isAnyRejected ? results : List.of();
            return () -> promise.success(outcome);
        }

        @Override
        public boolean isWrite() {
            return true;
        }

        @Override
        public void addWrittenIds(Set<String> ids) {
            for (Prepared prepared : writes) {
                if (prepared instanceof Accepted accepted) {
                    ids.add(accepted.write().persistenceId());
                }
            }
        }

        /** Returns whether the actor must stop, rather than continue without this write. */
        private static boolean isFailure(Exception refused) {
            return refused instanceof JournalException && !(refused instanceof RecordTooLargeException);
        }

        @Override
        public void fail(Throwable cause) {
            promise.failure(cause);
        }
    }

    /** An operation of a query or of the durable state store; see {@link JournalAccess#write}. */
    record Task(
            Optional<String> writtenId,
            Function<SegmentStore, Optional<? extends Exception>> operation,
            CompletableFuture<SegmentStore> result)
            implements JournalRequest {
        @Override
        public Runnable stage(SegmentStore store) {
            Optional<? extends Exception> refused = operation.apply(store);
            return refused.isPresent() ? () -> fail(refused.get()) : () -> result.complete(store);
        }

        @Override
        public boolean isWrite() {
            return writtenId.isPresent();
        }

        @Override
        public void addWrittenIds(Set<String> ids) {
            writtenId.ifPresent(ids::add);
        }

        @Override
        public void fail(Throwable cause) {
            result.completeExceptionally(cause);
        }
    }

    /** The deletion of events up to a sequence number, inclusive. */
    record Delete(String persistenceId, long toSequenceNr, Promise<Void> promise) implements JournalRequest {
        @Override
        @SuppressWarnings("NullAway") // The one value of Void is null.
        public Runnable stage(SegmentStore store) {
            Optional<JournalException> refused = store.delete(persistenceId, toSequenceNr);
            return refused.<Runnable>map(reason -> () -> fail(reason)).orElse(() -> promise.success(null));
        }

        @Override
        public void fail(Throwable cause) {
            promise.failure(cause);
        }
    }

    /**
     * Reads the highest sequence number. It is queued so that writes in flight from the actor's previous incarnation
     * are included.
     */
    record ReadHighest(String persistenceId, Promise<Long> promise) implements JournalRequest {
        @Override
        public Runnable stage(SegmentStore store) {
            return () -> {
                try {
                    promise.success(store.highestSequenceNr(persistenceId));
                } catch (JournalException e) {
                    fail(e);
                }
            };
        }

        @Override
        public void fail(Throwable cause) {
            promise.failure(cause);
        }
    }
}
