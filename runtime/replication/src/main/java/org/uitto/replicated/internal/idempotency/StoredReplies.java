package org.uitto.replicated.internal.idempotency;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Pages through the replies of all idempotency keys of a group. */
public final class StoredReplies {

    private static final int PAGE_SIZE = 200;

    /**
     * Some replies.
     *
     * @param next where the next page starts; empty after the last one
     */
    public record Page(List<byte[]> replies, Optional<RowKey> next) {}

    private StoredReplies() {}

    /** Returns where the first page starts; empty if there are no keys. */
    public static Optional<RowKey> first(Rows rows) {
        return slicesWithKeys(rows).stream().findFirst().map(KeyRows.OUTCOMES::first);
    }

    private static List<Integer> slicesWithKeys(Rows rows) {
        return rows.all(KeyRows.SCHEDULES).map(row -> row.key().slice()).toList();
    }

    /** Reads a page. Only one that starts with a slice can span several. */
    public static CompletionStage<Page> read(Rows rows, RowKey from) {
        boolean startsSlice = from.bytes().length == 0;
        int lastSlice = startsSlice ? slicesWithKeys(rows).stream().reduce(0, Math::max) : from.slice();
        return rows.scan(
                        KeyRows.OUTCOMES,
                        from.slice(),
                        lastSlice + 1,
                        from.bytes(),
                        KeyRows.endOf(new byte[0]),
                        PAGE_SIZE)
                .thenApply(page -> new Page(
                        page.stream()
                                .map(row -> KeyOutcome.of(row.value()).reply())
                                .toList(),
                        page.size() == PAGE_SIZE
                                ? Optional.of(page.get(PAGE_SIZE - 1).key().next())
                                : Optional.of(KeyRows.OUTCOMES.first(from.slice() + 1))
                                        .filter(_ -> !startsSlice)));
    }
}
