package org.uitto.samples.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;
import scala.collection.immutable.Vector;
import scala.collection.immutable.Vector$;
import scala.jdk.javaapi.CollectionConverters;

/** An immutable, non-empty sequence of consecutive revisions. An append copies only the last few. */
record History(Vector<Revision> revisions, DiscardedDeletions discarded) {
    static History of(Revision only) {
        return new History(Vector$.MODULE$.empty(), DiscardedDeletions.startingAt(only.number(), false)).append(only);
    }

    Revision oldest() {
        return revisions.head();
    }

    Revision latest() {
        return revisions.last();
    }

    /** Returns the revision, or null if it is compacted or in the future. */
    @Nullable
    Revision at(long number) {
        return number < oldest().number() || number > latest().number() ? null : revisions.apply(indexOf(number));
    }

    /** Returns the retained revisions from {@code number} on. */
    List<Revision> from(long number) {
        return CollectionConverters.asJava(revisions.drop(indexOf(number)));
    }

    /** Drops the revisions before {@code number}, which must be retained. */
    History since(long number) {
        int count = indexOf(number);
        return new History(revisions.drop(count), discarded.with(CollectionConverters.asJava(revisions.take(count))));
    }

    /** Drops the revisions after {@code number}, which must be retained. */
    History until(long number) {
        return new History(revisions.take(indexOf(number) + 1), discarded);
    }

    History with(DiscardedDeletions replacement) {
        return new History(revisions, replacement);
    }

    /** Appends the next revision. */
    @SuppressWarnings("unchecked") // Java cannot resolve Vector's overloads of appended.
    History append(Revision next) {
        Seq<Revision> before = revisions;
        return new History((Vector<Revision>) before.appended(next), discarded);
    }

    /** Replaces the latest revision with another of the same number. */
    History withLatest(Revision replacement) {
        return new History(revisions.dropRight(1), discarded).append(replacement);
    }

    private int indexOf(long number) {
        return (int) Math.min(Math.max(number, oldest().number()) - oldest().number(), revisions.length());
    }
}
