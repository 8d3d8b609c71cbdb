package org.uitto.samples.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;
import scala.collection.immutable.Vector;
import scala.collection.immutable.Vector$;
import scala.jdk.javaapi.CollectionConverters;

/** Revisions with consecutive numbers, at least one. Immutable: one more costs a copy of the last few. */
record History(Vector<Revision> revisions) {
    static History of(Revision only) {
        return new History(Vector$.MODULE$.empty()).and(only);
    }

    Revision oldest() {
        return revisions.head();
    }

    Revision latest() {
        return revisions.last();
    }

    /** Null if it is forgotten, or still to come. */
    @Nullable
    Revision at(long number) {
        return number < oldest().number() || number > latest().number() ? null : revisions.apply(placeOf(number));
    }

    /** That of this number and all later ones, as far as they are here. */
    List<Revision> from(long number) {
        return CollectionConverters.asJava(revisions.drop(placeOf(number)));
    }

    /** Without those before one that is here. */
    History since(long number) {
        return new History(revisions.drop(placeOf(number)));
    }

    /** With the one that follows the latest. */
    @SuppressWarnings("unchecked") // Java can't choose among the methods of this name that a Vector has.
    History and(Revision next) {
        Seq<Revision> before = revisions;
        return new History((Vector<Revision>) before.appended(next));
    }

    private int placeOf(long number) {
        return (int) Math.min(Math.max(number, oldest().number()) - oldest().number(), revisions.length());
    }
}
