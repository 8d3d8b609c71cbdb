package org.uitto.entity.internal.view.index;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.KeyCodec;
import org.uitto.entity.internal.view.MergedPositions;
import org.uitto.entity.internal.view.QueryPart;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.entity.internal.view.index.RowSource.Found;
import org.uitto.kryo.StoredValue;

/** Serves one request for the rows of a view. Blocks if there is a store, and is used once. */
final class ViewScan {
    /** Limits a count and distinct values. A page continues until it is full, because a further request would read another state. */
    private static final int MAX_EXAMINED_ROWS = 10_000;

    private final RowSource source;
    private final ViewState view;
    private final ExtendedViewRequest<?> request;
    private final ViewRange range;
    private final boolean isCount;

    /** Whether a reply ends only with a tie, whose rows may have other positions in the next request. */
    private final boolean keepsTies;

    private final int limit;
    private final int segmentRows;
    private final List<ViewReply.Row> rows = new ArrayList<>();
    private byte[] lastPosition = {};
    private int examinedCount;
    private int tieSize;
    private int count;
    private boolean isStopped;

    /** @param segmentRows see {@link StoredRowCounts} */
    ViewScan(RowSource source, ViewState view, ExtendedViewRequest<?> request, int segmentRows) {
        this.segmentRows = segmentRows;
        ViewRequest<?> basic = request.basic();
        this.source = source;
        this.view = view;
        this.request = request;
        this.range = new ViewRange(
                new byte[0], basic.from(), basic.until(), basic.isDescending(), request.prefixes(), request.after());
        this.isCount = basic.limit() <= ViewRequest.COUNT;
        this.keepsTies = !isCount && request.distinctOffset() == ExtendedViewRequest.NOT_DISTINCT;
        int maxCount = request.maxCount() > 0 ? request.maxCount() : Integer.MAX_VALUE;
        this.limit = isCount ? maxCount : Math.min(basic.limit(), ViewRequest.MAX_ROWS);
    }

    /**
     * Returns the reply, or throws a {@code Rejected} if the request has a {@linkplain QueryPart part} of the wrong kind.
     *
     * @param noValue the value of a row that stands for a distinct key part
     */
    ViewReply run(StoredValue noValue) {
        if (request.distinctOffset() != ExtendedViewRequest.NOT_DISTINCT) {
            addDistinct(noValue);
        } else if (range.isMerged()) {
            boolean isTotal = limit == Integer.MAX_VALUE && request.through().length == 0 && range.after().length == 0;
            if (!isTotal || !countUnmerged()) {
                addMerged();
            }
        } else if (isCount && source.hasOnlyRecent()) {
            countInTree();
        } else if (isCount && source.stored() != null) {
            countInStore();
        } else {
            visit(range, !isCount, this::add);
        }
        // Another group may have rows of another kind, so ViewAttempt checks a type with several.
        if (source.slices().endSlice() - source.slices().firstSlice() == EntityTypeKey.SLICES) {
            QueryPart.allOf(range).forEach(this::check);
        }
        return new ViewReply(view.view.version(), count, rows, isStopped ? lastPosition : new byte[0], List.of());
    }

    /** A row that has just been replaced also shows the kinds of the view, so this takes the first that it examines. */
    private void check(QueryPart part) {
        if (keepsTies
                && !rows.isEmpty()
                && part.isConfirmedBy(range.unmerged(rows.getFirst().position()))) {
            return;
        }
        List<byte[]> ends = new ArrayList<>();
        for (byte[] start : part.preceding()) {
            for (boolean isLast : List.of(false, true)) {
                int countBefore = ends.size();
                visit(
                        QueryPart.rowsAfter(List.of(start)).withDirection(isLast),
                        false,
                        found -> !ends.add(found.position()));
                if (ends.size() == countBefore) {
                    break;
                } else if (part.isConfirmedBy(ends.get(countBefore))) {
                    return;
                }
            }
        }
        part.requireFits(view.view.name(), ends);
    }

    private byte[] keyAt(byte[] position) {
        return view.keys.key(ViewKeys.Kind.ROW, position);
    }

    private void visit(ViewRange part, boolean needsValues, Predicate<Found> visitor) {
        source.visit(keyAt(part.lowest()), keyAt(part.end()), part.isDescending(), needsValues, visitor);
    }

    /** Returns whether to continue. */
    private boolean add(Found found) {
        if (request.through().length > 0 && range.order().compare(found.position(), request.through()) > 0) {
            return false;
        }
        boolean isTied = keepsTies && range.areTied(found.position(), lastPosition);
        tieSize = isTied ? tieSize + 1 : 1;
        boolean isFull = (examinedCount++ >= MAX_EXAMINED_ROWS && !keepsTies) || (found.isCurrent() && count >= limit);
        isStopped = isFull && (!isTied || tieSize > ViewRange.MAX_TIE_ROWS);
        if (isStopped) {
            lastPosition = keepsTies && !isTied ? range.endOfTie(lastPosition) : lastPosition;
            return false;
        }
        lastPosition = found.position();
        count += found.isCurrent() ? 1 : 0;
        if (found.isCurrent() && !isCount) {
            StoredValue value = found.value().get();
            rows.add(new ViewReply.Row(lastPosition, value));
        }
        return true;
    }

    /** Takes logarithmic time, because the tree knows the sizes of its branches. */
    private void countInTree() {
        ViewRange counted = request.through().length == 0 ? range : range.through(request.through());
        int first = source.recent().byKey().countBelow(keyAt(counted.lowest()));
        int end = source.recent().byKey().countBelow(keyAt(counted.end()));
        count = Math.max(0, Math.min(limit, end - first));
        isStopped = end - first > limit;
        if (isStopped) {
            lastPosition = RowSource.positionOf(
                    source.recent().byKey().keyAt(range.isDescending() ? end - count : first + count - 1));
        }
    }

    /** Reads the first rows, so that a small count needs no cache, and the last, which give the position at which it stops. */
    private void countInStore() {
        ViewRange counted = request.through().length == 0 ? range : range.through(request.through());
        visit(counted, false, found -> add(found) && examinedCount < segmentRows);
        if (isStopped || examinedCount < segmentRows) {
            return;
        }
        ViewRange later = counted.following(lastPosition);
        var span = new StoredRowCounts.Span(keyAt(later.lowest()), keyAt(later.end()), limit - count - 1);
        var rest = StoredRowCounts.of(view, source, segmentRows).pass(source, span, range.isDescending());
        count += span.count() - rest.count();
        source.visit(rest.from(), rest.until(), range.isDescending(), false, this::add);
    }

    /** Seeks once for each value. Its position is the end of the rows with that value, in the direction of the scan. */
    private void addDistinct(StoredValue noValue) {
        int offset = request.distinctOffset();
        int countBefore;
        do {
            countBefore = count;
            visit(count == 0 ? range : range.following(lastPosition), false, found -> {
                if (!found.isCurrent()) {
                    return true;
                }
                byte[] start = Arrays.copyOf(found.position(), KeyCodec.endOfPart(found.position(), offset));
                add(new Found(
                        range.isDescending() ? start : ViewKeys.concat(start, ViewRange.AFTER_ALL),
                        true,
                        () -> noValue));
                return false;
            });
        } while (count > countBefore);
    }

    /** Counts each prefix by itself, because a total needs no order. Gives up if it must read too many rows, since it cannot be continued. */
    private boolean countUnmerged() {
        for (byte[] prefix : range.merged()) {
            ViewRange part = range.partWith(prefix);
            if (source.hasOnlyRecent()) {
                count += source.recent().byKey().countIn(keyAt(part.lowest()), keyAt(part.end()));
                continue;
            }
            // Only the disk store has a thread of its own for this.
            int maxRows = (source.stored() == null ? 1 : 10) * MAX_EXAMINED_ROWS;
            visit(part, false, found -> {
                count += found.isCurrent() ? 1 : 0;
                return ++examinedCount < maxRows;
            });
            if (examinedCount >= maxRows) {
                count = 0;
                examinedCount = 0;
                return false;
            }
        }
        return true;
    }

    private void addMerged() {
        Queue<PrefixRows> heads = new PriorityQueue<>(
                Comparator.comparing(each -> each.buffer.element().position(), range.order()));
        range.merged().stream().map(PrefixRows::new).filter(PrefixRows::hasNext).forEach(heads::add);
        while (!heads.isEmpty()) {
            PrefixRows first = heads.remove();
            if (!add(first.buffer.remove())) {
                return;
            } else if (first.hasNext()) {
                heads.add(first);
            }
        }
    }

    /** The rows of one merged prefix. It reads them in growing batches, because most prefixes add few rows to a page. */
    private final class PrefixRows {
        final Queue<Found> buffer = new ArrayDeque<>(1);
        private ViewRange rest;

        /** 0 after the last row. */
        private int batchSize;

        PrefixRows(byte[] prefix) {
            this.rest = range.partWith(prefix);
            this.batchSize = Math.min(limit, MAX_EXAMINED_ROWS) / range.merged().size() + 1;
        }

        boolean hasNext() {
            if (buffer.isEmpty() && batchSize > 0) {
                visit(rest, !isCount, found -> {
                    byte[] merged = MergedPositions.of(rest.prefix(), found.position(), rest.prefix().length);
                    buffer.add(new Found(merged, found.isCurrent(), found.value()));
                    rest = buffer.size() == batchSize ? rest.following(found.position()) : rest;
                    return buffer.size() < batchSize;
                });
                batchSize = buffer.size() < batchSize ? 0 : 2 * batchSize;
            }
            return !buffer.isEmpty();
        }
    }
}
