package org.uitto.entity.transactions;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.live.WatchMessage;

/** The checks of one log that has live queries of this process. Guarded by the lock of its {@link Watcher}. */
final class WatchedLog {
    final String name;

    /** The number of queries whose results are from this log. */
    int queryCount;

    boolean isChecking;

    /** The session whose replica the last check has found up to date; 0 if that check has failed, and before the first. */
    long currentSession;

    /** When the first of the checks started that have failed since the last reply; null if none has. */
    @Nullable
    Long failingSinceNanos;

    private final List<Long> ended = new ArrayList<>();

    WatchedLog(String name) {
        this.name = name;
    }

    void onLeft(LiveQuery query) {
        queryCount--;
        cancel(query);
    }

    /** The replica notices by itself if it keeps too many read sets, so one message of cancellations is enough. */
    void cancel(LiveQuery query) {
        if (ended.size() < WatchMessage.MAX_QUERIES) {
            ended.add(query.id);
        }
    }

    boolean isUnused() {
        return queryCount == 0 && ended.isEmpty() && !isChecking;
    }

    long[] takeEnded() {
        long[] ids = ended.stream().mapToLong(Long::longValue).toArray();
        ended.clear();
        return ids;
    }
}
