package org.uitto.replicated.internal;

import java.util.List;
import org.uitto.log.Lineage;
import org.uitto.log.Lineage.History;
import org.uitto.log.LogPosition;

/** Lineages for tests: a group, two restores of its backup at index 100 that each skip 50 indexes, and an unrelated group. */
public final class Lineages {
    public static final Lineage ORIGINAL = new Lineage(List.of(new History(111, LogPosition.ZERO, 0, 0)));
    public static final Lineage RESTORED = restored(222, 1_000);
    public static final Lineage RESTORED_AGAIN = restored(333, 2_000);
    public static final Lineage UNRELATED = new Lineage(List.of(new History(444, LogPosition.ZERO, 0, 0)));

    private Lineages() {}

    private static Lineage restored(int id, long term) {
        return new Lineage(List.of(ORIGINAL.current(), new History(id, new LogPosition(term, 101), 50, term)));
    }
}
