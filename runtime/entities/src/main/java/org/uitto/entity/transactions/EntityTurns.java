package org.uitto.entity.transactions;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;

/** Lets the transactions of a process that have had a conflict with one entity take turns. Thread-safe. */
final class EntityTurns {
    /** A place in the queue of an entity. It must be {@linkplain #end ended}. */
    final class Turn {
        final String entity;

        /** Completes when all earlier turns have ended. */
        final CompletableFuture<?> start;

        private final CompletableFuture<Done> ended = new CompletableFuture<>();

        private Turn(String entity) {
            this.entity = entity;
            this.start =
                    Objects.requireNonNullElse(last.put(entity, ended), CompletableFuture.completedFuture(Done.done()));
        }

        /** A turn that is given up before its start does not let the next one overtake. */
        void end() {
            var _ = start.thenRun(() -> {
                last.remove(entity, ended);
                ended.complete(Done.done());
            });
        }
    }

    private final Map<String, CompletableFuture<Done>> last = new ConcurrentHashMap<>();

    Turn take(String entity) {
        return new Turn(entity);
    }
}
