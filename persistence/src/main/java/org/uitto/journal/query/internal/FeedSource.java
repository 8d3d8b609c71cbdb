package org.uitto.journal.query.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.journal.JournalAccess;

/** Reads a {@link Feed} for one materialization of a query, with backpressure. Holds no file between batches. */
final class FeedSource<T> {
    /** The number of batches that are read ahead of the consumer. */
    private static final int BUFFER_BATCHES = 2;

    private final QueryContext context;
    private final Feed<T> feed;
    private final Bounds bounds;
    private final Runnable unsubscribe;
    private long position;

    /** The last known end of the feed; -1 before the first read. */
    private long end = -1;

    /** Complete if the feed may have grown since {@link #end} was requested. */
    private volatile CompletableFuture<Done> changed = CompletableFuture.completedFuture(Done.getInstance());

    /**
     * The positions to read.
     *
     * @param after exclusive; at least 0
     * @param last inclusive
     * @param isLive whether to wait for further results at the end of the feed
     */
    record Bounds(long after, long last, boolean isLive) {}

    private FeedSource(QueryContext context, Feed<T> feed, Bounds bounds) {
        this.context = context;
        this.feed = feed;
        this.bounds = bounds;
        this.position = bounds.after;
        this.unsubscribe = bounds.isLive ? feed.subscribe(() -> changed.complete(Done.getInstance())) : () -> {};
    }

    /** Returns a source that creates a feed each time it is materialized. */
    static <T> Source<T, NotUsed> of(QueryContext context, Bounds bounds, Function<JournalAccess, Feed<T>> feed) {
        return Source.<List<T>, FeedSource<T>>unfoldResourceAsync(
                        () -> context.journal()
                                .thenApply(journal -> new FeedSource<>(context, feed.apply(journal), bounds)),
                        source -> QueryContext.unwrapFailure(source.next()),
                        FeedSource::close)
                .mapConcat(batch -> batch)
                .addAttributes(Attributes.inputBuffer(1, BUFFER_BATCHES));
    }

    private CompletionStage<Optional<List<T>>> next() {
        if (position < end) {
            return read();
        } else if (position >= bounds.last || (end >= 0 && !bounds.isLive)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return changed.thenComposeAsync(
                        _ -> {
                            changed = new CompletableFuture<>();
                            return feed.end();
                        },
                        context.executor())
                .thenCompose(latest -> {
                    end = Math.min(latest, bounds.last);
                    return position < end ? read() : CompletableFuture.completedFuture(Optional.of(List.of()));
                });
    }

    private CompletionStage<Optional<List<T>>> read() {
        return context.blocking(() -> {
            Feed.Batch<T> batch = feed.read(position, end);
            position = batch.position();
            return Optional.of(batch.items());
        });
    }

    private CompletionStage<Done> close() {
        unsubscribe.run();
        return CompletableFuture.completedFuture(Done.getInstance());
    }
}
