package org.uitto.entity.internal.view.index;

import java.util.Arrays;
import java.util.List;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * Reads ranges of a view from one moment of its rows, on the calling thread. Blocks if there is a store, and throws a
 * {@link RejectionException} if the view cannot serve the range.
 *
 * @param skipsFailed whether a reply lists the failed entities, instead of failing
 */
record RangeReader(ViewIndex index, ViewState view, RowSource source, boolean mayHaveFailures, boolean skipsFailed) {
    private static final byte[] NO_POSITION = {};

    /** @param limit as in a {@link ViewRequest} */
    ViewReply scan(ViewRange range, int limit) {
        ViewRequest<?> basic = new ViewRequest<>(
                view.view.name(),
                view.view.version(),
                source.slices().endSlice(),
                range.lowest(),
                range.end(),
                range.isDescending(),
                limit,
                index.context.system().ignoreRef());
        var request = new ExtendedViewRequest<>(
                basic, skipsFailed, range.merged(), range.after(), NO_POSITION, 0, ExtendedViewRequest.NOT_DISTINCT);
        Object result = index.scan(view, source, request, mayHaveFailures);
        if (!(result instanceof ViewReply reply)) {
            throw new RejectionException((Rejection) result);
        }
        return reply;
    }

    long count(ViewRange range) {
        ViewRange ascending = range.withDirection(false);
        return (source.stored() == null ? List.of(ascending) : ascending.parts())
                .stream().mapToLong(this::countPart).sum();
    }

    /**
     * A count in a store stops after a bounded amount of work. It starts again for as long as that takes it further, which
     * leaves no gaps in the {@link StoredRowCounts} for the next count.
     */
    private long countPart(ViewRange range) {
        ViewRange rest = range;
        byte[] furthest = NO_POSITION;
        long passedCount = 0;
        while (true) {
            ViewReply reply = scan(rest, ViewRequest.COUNT);
            if (reply.stoppedAt().length == 0) {
                return passedCount + reply.count();
            } else if (Arrays.compareUnsigned(reply.stoppedAt(), furthest) > 0) {
                furthest = reply.stoppedAt();
            } else {
                passedCount += reply.count();
                rest = rest.following(reply.stoppedAt());
            }
        }
    }
}
