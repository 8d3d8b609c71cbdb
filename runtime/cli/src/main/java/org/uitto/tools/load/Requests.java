package org.uitto.tools.load;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.platform.Platform;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.sql.SqlFailure;
import org.uitto.tools.terminal.ProgressBar;

/** Sends the requests of a load, and repeats them while the cluster is unavailable. Blocks. */
record Requests(Platform platform, ProgressBar progress) {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int MAX_BATCHES_IN_FLIGHT = 4;

    /**
     * Sends several batches at a time, and passes on their replies in order.
     *
     * @param rowOf returns the row that an error names if its batch starts with this element
     */
    <E, T> void pipeline(
            String activity,
            List<List<E>> batches,
            Function<E, Row> rowOf,
            Function<List<E>, CompletionStage<T>> send,
            BiConsumer<List<E>, T> onReply) {
        long total = batches.stream().mapToLong(List::size).sum();
        long sentCount = 0;
        Queue<Runnable> inFlight = new ArrayDeque<>();
        for (List<E> batch : batches) {
            CompletionStage<T> reply = send.apply(batch);
            sentCount += batch.size();
            long count = sentCount;
            inFlight.add(() -> {
                onReply.accept(batch, await(placeOf(rowOf.apply(batch.getFirst())), reply, () -> send.apply(batch)));
                progress.show(activity, (double) count / total, count);
            });
            if (inFlight.size() == MAX_BATCHES_IN_FLIGHT) {
                inFlight.remove().run();
            }
        }
        inFlight.forEach(Runnable::run);
    }

    /** Sends a request that concerns no row. */
    <T> T await(Supplier<CompletionStage<T>> send) {
        return await("", send.get(), send);
    }

    <T> T await(Row first, Supplier<CompletionStage<T>> send) {
        return await(placeOf(first), send.get(), send);
    }

    private static String placeOf(Row row) {
        return " at line " + row.line();
    }

    private <T> T await(String place, CompletionStage<T> first, Supplier<CompletionStage<T>> send) {
        long endNanos = platform.nanoTime() + MAX_OUTAGE.toNanos();
        for (CompletionStage<T> reply = first; ; ) {
            try {
                return reply.toCompletableFuture().join();
            } catch (CompletionException e) {
                Throwable cause = StageFailures.causeOf(e);
                if (!isTemporary(cause) || platform.nanoTime() - endNanos > 0) {
                    throw new SqlFailure("The load has stopped" + place + ": " + cause.getMessage(), e);
                }
                platform.sleep(RETRY_DELAY);
                reply = send.get();
            }
        }
    }

    /** Replaces a failure that concerns only the rows of a request with a result. */
    static <T> CompletionStage<T> orRejection(CompletionStage<T> request, Function<Throwable, T> result) {
        return request.exceptionally(failure -> {
            Throwable cause = StageFailures.causeOf(failure);
            if (!(cause instanceof ReplicationException.Rejected)
                    || cause instanceof ReplicationException.MemoryLimitReached
                    || isTemporary(cause)) {
                throw new CompletionException(cause);
            }
            return result.apply(cause);
        });
    }

    private static boolean isTemporary(Throwable failure) {
        return switch (failure) {
            case ReplicationException.UniqueUnavailable _,
                    ReplicationException.SlicesMoved _,
                    ReplicationException.ViewUnavailable _,
                    TimeoutException _ -> true;
            case ReplicationException.Rejected _ -> false;
            default -> failure instanceof ReplicationException;
        };
    }
}
