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
record Requests(ProgressBar progress) {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int MAX_BATCHES_IN_FLIGHT = 4;

    /** Sends several batches at a time, and passes on their replies in order. */
    <E, T> void pipeline(
            String activity,
            List<List<E>> batches,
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
                onReply.accept(batch, await(reply, () -> send.apply(batch)));
                progress.show(activity, (double) count / total, count);
            });
            if (inFlight.size() == MAX_BATCHES_IN_FLIGHT) {
                inFlight.remove().run();
            }
        }
        inFlight.forEach(Runnable::run);
    }

    static <T> T await(Supplier<CompletionStage<T>> send) {
        return await(send.get(), send);
    }

    private static <T> T await(CompletionStage<T> first, Supplier<CompletionStage<T>> send) {
        long endNanos = System.nanoTime() + MAX_OUTAGE.toNanos();
        for (CompletionStage<T> reply = first; ; ) {
            try {
                return reply.toCompletableFuture().join();
            } catch (CompletionException e) {
                Throwable cause = StageFailures.causeOf(e);
                if (!isTemporary(cause) || System.nanoTime() - endNanos > 0) {
                    throw new SqlFailure("The load has stopped: " + cause.getMessage(), e);
                }
                Platform.jvm().sleep(RETRY_DELAY);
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
