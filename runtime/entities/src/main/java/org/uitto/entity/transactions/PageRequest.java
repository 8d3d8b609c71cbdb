package org.uitto.entity.transactions;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.view.ViewCursor;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply.Row;
import org.uitto.replicated.InvalidArgumentException;

/** The checked arguments of {@link Transaction#page}. */
final class PageRequest<Value> {
    final ViewQuery<Value> query;
    final int limit;
    final Optional<String> cursor;
    private final ViewRange range;
    private final ViewKeys keys;
    private final Optional<ViewCursor> start;

    PageRequest(ViewQuery<Value> query, int limit, Optional<String> cursor) {
        requireValidSize(limit);
        this.query = query;
        this.limit = limit;
        this.cursor = cursor;
        this.range = query.rangeInTransaction();
        this.keys = ViewKeys.of(query.view());
        this.start = cursor.map(text -> ViewCursor.decode(range, keys, text));
    }

    static void requireValidSize(int limit) {
        if (limit < 1 || limit > ViewQuery.MAX_PAGE_ROWS) {
            throw new InvalidArgumentException(
                    "The page size must be from 1 to " + ViewQuery.MAX_PAGE_ROWS + ", but is " + limit);
        }
    }

    /** Returns the part of the query's range to read. */
    ViewRange rest() {
        return start.map(ViewCursor::rest).orElse(range);
    }

    /** Builds the page from the first rows of {@link #rest}. It reads whole ties, because a cursor describes them. */
    ViewPage<Value> pageOf(Iterator<Row> source, Function<Row, ViewRow<Value>> decoder) {
        byte[] startPosition = start.map(ViewCursor::position).orElse(new byte[0]);
        List<Row> found = new ArrayList<>();
        int laterCount = 0;
        boolean hasMore = false;
        while (!hasMore && source.hasNext()) {
            Row row = source.next();
            hasMore = laterCount >= limit
                    && !range.areTied(row.position(), found.getLast().position());
            if (!hasMore) {
                found.add(row);
                laterCount += range.areTied(row.position(), startPosition) ? 0 : 1;
            }
        }
        List<Row> rows = start.map(own -> own.select(found)).orElse(found);
        return new ViewPage<>(
                rows.stream().limit(limit).map(decoder).toList(),
                hasMore || rows.size() > limit
                        ? Optional.of(ViewCursor.after(
                                        range,
                                        rows.get(limit - 1),
                                        found,
                                        rows.subList(limit, rows.size()),
                                        new byte[0])
                                .encode(keys))
                        : Optional.empty());
    }
}
