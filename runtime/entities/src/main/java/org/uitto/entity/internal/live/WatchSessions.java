package org.uitto.entity.internal.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.entity.internal.live.WatchMessage.Caller;
import org.uitto.entity.internal.live.WatchMessage.Check;
import org.uitto.entity.internal.live.WatchMessage.Checked;
import org.uitto.entity.internal.live.WatchMessage.Notice;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.part.ReplicaLocals;

/** The sessions of one replica. Each has the read sets that one process has left there. Belongs to the replica's thread. */
public final class WatchSessions {
    /** Silence is counted in ticks, so that a pause of this process is not taken for one of the caller. */
    private static final Duration TICK = Duration.ofSeconds(5);

    private static final int MAX_SILENT_TICKS = 6;

    /** The reads of one run in one type, and the state that it has read. */
    public record Dependency(ReadSet reads, ReadSets.Cursor cursor) {}

    private final ReplicaLocals replica;
    private final Map<Caller, Session> sessions = new LinkedHashMap<>();
    private boolean isTicking;

    private WatchSessions(ReplicaLocals replica) {
        this.replica = replica;
    }

    public static WatchSessions of(ReplicaLocals replica) {
        return replica.get(WatchSessions.class, WatchSessions::new);
    }

    private Session sessionOf(Caller caller) {
        if (!isTicking) {
            isTicking = true;
            replica.schedule(TICK, this::tick);
        }
        return sessions.computeIfAbsent(caller, Session::new);
    }

    private void tick() {
        for (Session session : List.copyOf(sessions.values())) {
            if (++session.silentTicks > MAX_SILENT_TICKS) {
                session.close();
            }
        }
        isTicking = !sessions.isEmpty();
        if (isTicking) {
            replica.schedule(TICK, this::tick);
        }
    }

    /**
     * Replaces the read sets of a query, or sends a notice if they are outdated already. Returns the id of the session.
     *
     * @param read grows with each read of the query
     */
    public long register(Caller caller, long query, long read, List<Dependency> dependencies) {
        Session session = sessionOf(caller);
        session.register(query, read, dependencies);
        return session.id;
    }

    Checked check(Check check) {
        Session session = sessionOf(check.caller());
        session.silentTicks = 0;
        for (long query : check.ended()) {
            session.remove(query);
        }
        if (session.entries.size() > 2L * check.queryCount() + WatchMessage.MAX_QUERIES) {
            session.close(); // Cancellations were lost, or went to another replica.
            session = sessionOf(check.caller());
        }
        return new Checked(session.id, session.noticeCount);
    }

    private final class Session {
        private record Entry(long read, List<ReadSet> readSets) {}

        final long id = Platform.of(replica.system).randomLong();
        final Caller caller;
        final Map<Long, Entry> entries = new HashMap<>();

        /** The queries for the next notice, which follows the present step of the replica. */
        private List<Long> changed = new ArrayList<>();

        long noticeCount;
        int silentTicks;

        Session(Caller caller) {
            this.caller = caller;
        }

        void register(long query, long read, List<Dependency> dependencies) {
            Entry later = entries.get(query);
            if (later != null && later.read > read) {
                return; // The caller has given up on this read.
            }
            remove(query);
            List<ReadSet> readSets = new ArrayList<>(dependencies.size());
            entries.put(query, new Entry(read, readSets));
            Runnable onChanged = () -> onChanged(query);
            for (Dependency each : dependencies) {
                if (!each.cursor.register(each.reads, onChanged)) {
                    onChanged(query);
                    return;
                }
                readSets.add(each.reads);
            }
        }

        void remove(long query) {
            Entry entry = entries.remove(query);
            if (entry != null) {
                entry.readSets.forEach(ReadSet::unregister);
            }
        }

        private void onChanged(long query) {
            remove(query);
            changed.add(query);
            if (changed.size() == 1) {
                replica.executor.execute(this::sendNotices);
            }
        }

        private void sendNotices() {
            for (int first = 0; first < changed.size(); first += WatchMessage.MAX_QUERIES) {
                long[] queries =
                        changed.subList(first, Math.min(changed.size(), first + WatchMessage.MAX_QUERIES)).stream()
                                .mapToLong(Long::longValue)
                                .toArray();
                caller.ref().tell(new Notice(id, ++noticeCount, queries));
            }
            changed = new ArrayList<>();
        }

        void close() {
            sessions.remove(caller);
            List.copyOf(entries.keySet()).forEach(this::remove);
        }
    }
}
