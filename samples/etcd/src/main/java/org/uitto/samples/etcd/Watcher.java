package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Event;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchCreateRequest.FilterType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One watch and its position. It reads changes directly from the state, so it is independent of other watches and
 * misses nothing, however slow its client is. Used by one thread at a time.
 */
final class Watcher {
    /** The target size of one response. A revision is never split. */
    private static final int BATCH_BYTES = 1024 * 1024;

    private final long id;
    private final KeySpan span;
    private final WatchCreateRequest request;
    private final Set<FilterType> filters;
    private long nextRevision;

    /** @param nextRevision the first revision to report */
    Watcher(long id, WatchCreateRequest request, long nextRevision) {
        this.id = id;
        // For a watch, an empty key means the smallest key.
        ByteString first = request.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : request.getKey();
        this.span = new KeySpan(first, request.getRangeEnd());
        this.request = request;
        this.filters = Set.copyOf(request.getFiltersList());
        this.nextRevision = nextRevision;
    }

    /** The events of one or more revisions, and the last revision scanned. */
    record Batch(List<Event> events, long revision) {}

    long id() {
        return id;
    }

    KeySpan span() {
        return span;
    }

    boolean isPossible() {
        return span.isPossible();
    }

    boolean wantsProgress() {
        return request.getProgressNotify();
    }

    boolean wantsFragments() {
        return WatchFragments.areRequested(request);
    }

    /**
     * Returns whether it has scanned exactly the revisions of {@code state}. Only then may its client be notified of that
     * revision, because the client resumes after it.
     */
    boolean isAt(Store state) {
        return nextRevision == state.revision() + 1;
    }

    /** Returns whether all revisions of {@code state} have been scanned. */
    boolean isUpToDate(Store state) {
        return nextRevision > state.revision();
    }

    /** Returns whether the next revision to report has been compacted. */
    boolean isCompacted(Store state) {
        return nextRevision < state.compactedRevision();
    }

    /**
     * Skips the compacted revisions if it is certain that none of them changed a watched key.
     *
     * @param floor the first revision after the latest restore or recovery
     * @return whether it has skipped them
     */
    boolean skipCompacted(Store state, long floor) {
        Revision oldest = state.oldest();
        Map<ByteString, KeyValue> keys = span.of(oldest.keys());
        if (nextRevision < floor || keys.values().stream().anyMatch(key -> key.getModRevision() >= nextRevision)) {
            return false;
        }
        boolean isOneOldKey = span.isOneKey() && !keys.isEmpty(); // It cannot have been deleted since.
        if (!isOneOldKey
                && (state.discardedDeletions().mayInclude(span, nextRevision)
                        || oldest.changes().stream().anyMatch(change -> span.contains(change.getKey())))) {
            return false;
        }
        nextRevision = state.compactedRevision();
        return true;
    }

    /** Returns the next events; empty if the rest of {@code state} has no matching changes. */
    Batch next(Store state) {
        List<Event> events = new ArrayList<>();
        int bytes = 0;
        for (Revision revision : state.from(nextRevision)) {
            if (bytes > BATCH_BYTES) {
                break;
            }
            for (KeyValue change : revision.changes()) {
                if (span.contains(change.getKey()) && !isFiltered(change)) {
                    Event event = event(state, revision.number(), change);
                    events.add(event);
                    bytes += event.getSerializedSize();
                }
            }
            nextRevision = revision.number() + 1;
        }
        return new Batch(events, nextRevision - 1);
    }

    private boolean isFiltered(KeyValue change) {
        return filters.contains(Revision.isDeletion(change) ? FilterType.NODELETE : FilterType.NOPUT);
    }

    private Event event(Store state, long revision, KeyValue change) {
        Event.Builder event = Event.newBuilder()
                .setType(Revision.isDeletion(change) ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(change);
        KeyValue before = request.getPrevKv() ? state.before(revision, change.getKey()) : null;
        return before == null ? event.build() : event.setPrevKv(before).build();
    }
}
