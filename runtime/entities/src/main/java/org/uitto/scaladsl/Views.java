package org.uitto.scaladsl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.scaladsl.Source;
import org.apache.pekko.util.Timeout;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.replicated.Consistency;
import scala.Function2;
import scala.Option;
import scala.collection.IterableOnce;
import scala.collection.immutable.Seq;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/** Defines and queries a {@link View} with Scala's types. */
public final class Views {
    private Views() {}

    /** Defines a view whose function returns an {@code Option} or any collection; see {@link View#of}. */
    public static <State, Value> View<State, Value> of(
            EntityTypeKey<?> typeKey,
            String name,
            int version,
            Function2<String, State, IterableOnce<View.Row<Value>>> function) {
        return View.of(typeKey, name, version, (id, state) -> {
            List<View.Row<Value>> rows = new ArrayList<>();
            function.apply(id, state).iterator().foreach(rows::add);
            return rows;
        });
    }

    /**
     * A {@link org.uitto.entity.ViewPage}.
     *
     * @param <Value> the type of the rows' values
     */
    public record Page<Value>(Seq<ViewRow<Value>> rows, Option<String> next) {}

    /**
     * A {@link ViewQuery}, which describes each method. Immutable.
     *
     * @param <Value> the type of the rows' values
     */
    public static final class Query<Value> {
        private final ViewQuery<Value> delegate;

        Query(ViewQuery<Value> delegate) {
            this.delegate = delegate;
        }

        /** Selects the keys whose first parts are equal to these. */
        public Query<Value> prefix(@Nullable Object... parts) {
            return new Query<>(delegate.prefix(parts));
        }

        /** Selects the keys that start with any of these, ordered by the rest of the key. */
        public Query<Value> prefixes(scala.collection.Iterable<Key> prefixes) {
            return new Query<>(delegate.prefixes(CollectionConverters.asJavaCollection(prefixes)));
        }

        /** Starts the first page after this many rows. */
        public Query<Value> skip(int rowCount) {
            return new Query<>(delegate.skip(rowCount));
        }

        /** Sets an inclusive lower bound. */
        public Query<Value> from(@Nullable Object... parts) {
            return new Query<>(delegate.from(parts));
        }

        /** Sets an exclusive lower bound. */
        public Query<Value> after(@Nullable Object... parts) {
            return new Query<>(delegate.after(parts));
        }

        /** Sets an inclusive upper bound. */
        public Query<Value> to(@Nullable Object... parts) {
            return new Query<>(delegate.to(parts));
        }

        /** Sets an exclusive upper bound. */
        public Query<Value> until(@Nullable Object... parts) {
            return new Query<>(delegate.until(parts));
        }

        /** Selects the keys whose part after the prefix starts with this text. */
        public Query<Value> startingWith(String text) {
            return new Query<>(delegate.startingWith(text));
        }

        /** Starts with the highest key. */
        public Query<Value> descending() {
            return new Query<>(delegate.descending());
        }

        /** Reads each group at this level. */
        public Query<Value> withConsistency(Consistency level) {
            return new Query<>(delegate.withConsistency(level));
        }

        /** Omits the entities whose rows cannot be computed, and passes their ids to {@code onSkipped}. */
        public Query<Value> skipFailed(Consumer<scala.collection.immutable.Set<String>> onSkipped) {
            return new Query<>(delegate.skipFailed(
                    ids -> onSkipped.accept(CollectionConverters.asScala(ids).toSet())));
        }

        /** Reads the page that follows a cursor, or the first. */
        public Future<Page<Value>> page(int limit, Option<String> cursor, Timeout timeout) {
            return FutureConverters.asScala(delegate.page(limit, OptionConverters.toJava(cursor), durationOf(timeout)))
                    .map(
                            page -> new Page<>(
                                    CollectionConverters.asScala(page.rows()).toSeq(),
                                    OptionConverters.toScala(page.next())),
                            ExecutionContext.parasitic$.MODULE$);
        }

        /** Reads the different values of the key part that follows the prefix. */
        public Future<Seq<Object>> distinct(int limit, Timeout timeout) {
            return FutureConverters.asScala(delegate.distinct(limit, durationOf(timeout)))
                    .map(parts -> CollectionConverters.asScala(parts).toSeq(), ExecutionContext.parasitic$.MODULE$);
        }

        /** Counts the rows. */
        public Future<Long> count(Timeout timeout) {
            return FutureConverters.asScala(delegate.count(durationOf(timeout)));
        }

        /** Streams all rows, with a timeout for each page. */
        public Source<ViewRow<Value>, NotUsed> source(Timeout timeout) {
            return delegate.source(durationOf(timeout)).asScala();
        }

        private static Duration durationOf(Timeout timeout) {
            return Duration.ofNanos(timeout.duration().toNanos());
        }
    }
}
