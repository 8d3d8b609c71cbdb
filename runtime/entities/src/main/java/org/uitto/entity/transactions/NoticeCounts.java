package org.uitto.entity.transactions;

import java.util.HashMap;
import java.util.Map;
import org.uitto.entity.internal.live.WatchMessage.Checked;
import org.uitto.entity.internal.live.WatchMessage.Notice;

/** Detects the lost notices of sessions. A session that it has forgotten seems to have lost some. Not thread-safe. */
final class NoticeCounts {
    private static final int MAX_IDLE_TICKS = 60;

    private static final class Counts {
        /** The highest number that has arrived, or whose loss was reported. */
        long received;

        /** The count in the reply to the last check. */
        long sent;

        int idleTicks;
    }

    private final Map<Long, Counts> bySession = new HashMap<>();

    private Counts of(long session) {
        Counts counts = bySession.computeIfAbsent(session, _ -> new Counts());
        counts.idleTicks = 0;
        return counts;
    }

    /** Returns whether an earlier notice is missing. */
    boolean revealsLoss(Notice notice) {
        Counts counts = of(notice.session());
        boolean hasGap = notice.number() > counts.received + 1;
        counts.received = Math.max(counts.received, notice.number());
        return hasGap;
    }

    /** Returns whether a notice is missing that the check before this one has counted. Later ones may be on their way. */
    boolean revealsLoss(Checked reply) {
        Counts counts = of(reply.session());
        boolean isMissing = counts.received < counts.sent;
        counts.sent = reply.noticeCount();
        counts.received = isMissing ? Math.max(counts.received, counts.sent) : counts.received;
        return isMissing;
    }

    void tick() {
        bySession.values().removeIf(counts -> ++counts.idleTicks > MAX_IDLE_TICKS);
    }
}
