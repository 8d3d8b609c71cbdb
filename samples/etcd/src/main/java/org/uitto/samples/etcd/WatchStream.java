package org.uitto.samples.etcd;

import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.role.GroupStatus;

/**
 * The watches of one client stream. All its work is serialized by {@link #serial}. Flow control applies: while the
 * client is not reading, nothing is sent, and its watches later resume where they were.
 */
final class WatchStream implements StreamObserver<WatchRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(WatchStream.class);

    /** The watch id that etcd uses in a response that refers to no particular watch, such as a progress response. */
    private static final long NO_WATCH = -1;

    private final EtcdNode node;
    private final int fragmentBytes;
    private final ServerCallStreamObserver<WatchResponse> call;
    private final SynchronizationContext serial = new SynchronizationContext((_, failure) -> fail(failure));
    private final AtomicBoolean isSendScheduled = new AtomicBoolean();
    private final Runnable stopListening;
    private final List<Cancellable> timers = new ArrayList<>();

    // Accessed only in the synchronization context.
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private final Queue<WatchRequest> pending = new ArrayDeque<>();
    private final WatchAuthorizer authorizer = new WatchAuthorizer();
    private long nextId;
    private int countedWatchers;
    private boolean isProgressRequested;
    private boolean isHalfClosed;
    private int checksWithoutLeader;
    private volatile boolean isClosed; // Written only in the synchronization context.

    WatchStream(
            EtcdNode node, Duration progressInterval, int fragmentBytes, ServerCallStreamObserver<WatchResponse> call) {
        this.node = node;
        this.fragmentBytes = fragmentBytes;
        this.call = call;
        node.counters().addWatchStreams(1);
        call.setOnReadyHandler(this::scheduleSend);
        call.setOnCancelHandler(() -> serial.execute(this::close));
        // On the publisher's thread: a task for each stream and commit would cost more than the scan of the changes.
        this.stopListening = node.local().listen(() -> serial.execute(this::sendChanges));
        every(progressInterval, this::sendProgress);
        if (ClientCallContext.current().needsLeader()) {
            every(Duration.ofSeconds(1), this::checkLeader);
        }
    }

    private void every(Duration interval, Runnable action) {
        timers.add(node.every(interval, () -> serial.execute(action)));
    }

    @Override
    public void onNext(WatchRequest request) {
        serial.execute(() -> {
            switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST, CANCEL_REQUEST -> add(request);
                case PROGRESS_REQUEST -> isProgressRequested = true;
                case REQUESTUNION_NOT_SET -> {} // From a newer protocol version; etcd ignores it too.
            }
            scheduleSend();
        });
    }

    /**
     * Handles requests one at a time: clients match responses by order, and may cancel a watch that is not yet created.
     */
    private void add(WatchRequest request) {
        pending.add(request);
        if (pending.size() == 1) {
            processNext();
        }
    }

    private void processNext() {
        while (!pending.isEmpty() && pending.element().hasCancelRequest()) {
            cancel(pending.remove().getCancelRequest().getWatchId());
        }
        if (!pending.isEmpty()) {
            create(pending.element().getCreateRequest());
        }
    }

    /**
     * A watch without a revision starts after every write that was acknowledged before the request. If no linearizable
     * read is possible, creation waits, while the stream's other watches continue.
     */
    private void create(WatchCreateRequest request) {
        boolean mayBeStale = request.getStartRevision() > 0
                && authorizer
                        .denialOfNew(
                                new Watcher(NO_WATCH, request, 0), node.local().latest())
                        .isEmpty();
        node.retry(mayBeStale ? node::readSerializable : node::readLinearizable, () -> isClosed)
                .thenAccept(state -> serial.execute(() -> {
                    if (!isClosed) {
                        pending.remove();
                        created(request, state);
                        processNext();
                    }
                }));
    }

    private void created(WatchCreateRequest request, Store state) {
        long id = request.getWatchId();
        if (id == 0) {
            while (watchers.containsKey(nextId)) {
                nextId++;
            }
            id = nextId++;
        }
        long first = request.getStartRevision() > 0 ? request.getStartRevision() : state.revision() + 1;
        Watcher watcher = new Watcher(id, request, first);
        WatchResponse.Builder response = response(id, state.revision()).setCreated(true);
        Optional<String> denial = authorizer.denialOfNew(watcher, node.local().latest());
        if (denial.isPresent()) {
            refuse(response, denial.get());
        } else if (watchers.containsKey(id)) {
            refuse(response, "mvcc: duplicate watch ID provided on the WatchStream");
        } else if (!watcher.isPossible()) {
            refuse(response, "mvcc: watcher range is empty");
        } else {
            watchers.put(id, watcher);
            send(response);
            Store latest = node.local().latest();
            if (request.getStartRevision() > 0
                    && watcher.isCompacted(latest)
                    && !node.limits().isHistoryFull(latest)) {
                cancelAsCompacted(watcher, latest); // A client has compacted, so etcd would cancel it too.
            }
        }
        scheduleSend();
    }

    private void refuse(WatchResponse.Builder response, String reason) {
        send(response.setWatchId(NO_WATCH).setCanceled(true).setCancelReason(reason));
    }

    private void cancel(long id) {
        if (watchers.remove(id) != null) {
            send(response(id, node.local().latest().revision()).setCanceled(true));
        }
    }

    /** Schedules sending, because a request was handled or the client is ready again. */
    private void scheduleSend() {
        if (!isSendScheduled.getAndSet(true)) {
            node.executor().execute(() -> {
                isSendScheduled.set(false);
                serial.execute(this::sendChanges);
            });
        }
    }

    private void sendChanges() {
        Store state = node.local().latest();
        authorizer.review(watchers.values(), state, (watcher, reason) -> {
            watchers.remove(watcher.id());
            send(response(watcher.id(), state.revision()).setCanceled(true).setCancelReason(reason));
        });
        for (Watcher watcher : List.copyOf(watchers.values())) {
            sendChanges(watcher, state);
        }
        if (isProgressRequested
                && pending.isEmpty()
                && watchers.values().stream().allMatch(each -> each.isAt(state))) {
            isProgressRequested = false;
            send(response(NO_WATCH, state.revision()));
        }
        countWatchers();
        if (isHalfClosed && pending.isEmpty() && watchers.isEmpty() && !isClosed) {
            close();
            call.onCompleted();
        }
    }

    private void sendChanges(Watcher watcher, Store state) {
        while (!isClosed && call.isReady() && !watcher.isUpToDate(state)) {
            if (watcher.isCompacted(state) && !watcher.skipCompacted(state, node.floor())) {
                cancelAsCompacted(watcher, state);
                return;
            }
            Watcher.Batch batch = watcher.next(state);
            if (!batch.events().isEmpty()) {
                WatchResponse events = response(watcher.id(), batch.revision())
                        .addAllEvents(batch.events())
                        .build();
                WatchFragments.split(events, watcher.wantsFragments() ? fragmentBytes : Integer.MAX_VALUE)
                        .forEach(call::onNext);
            }
        }
    }

    private void cancelAsCompacted(Watcher watcher, Store state) {
        watchers.remove(watcher.id());
        send(response(watcher.id(), 0) // As little as etcd says.
                .setCanceled(true)
                .setCompactRevision(state.compactedRevision()));
    }

    private void countWatchers() {
        node.counters().addWatchers(watchers.size() - countedWatchers);
        countedWatchers = watchers.size();
    }

    private void sendProgress() {
        Store state = node.local().latest();
        for (Watcher watcher : watchers.values()) {
            if (watcher.wantsProgress() && watcher.isAt(state) && call.isReady()) {
                send(response(watcher.id(), state.revision()));
            }
        }
    }

    /** Tolerates a short election without failing the stream. */
    private void checkLeader() {
        checksWithoutLeader = node.group().flatMap(GroupStatus::leader).isPresent() ? 0 : checksWithoutLeader + 1;
        if (checksWithoutLeader == 3) {
            fail(EtcdError.NO_LEADER.refusal());
        }
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(node.header(revision)).setWatchId(id);
    }

    private void send(WatchResponse.Builder response) {
        if (!isClosed) {
            call.onNext(response.build());
        }
    }

    @Override
    public void onError(Throwable failure) {
        serial.execute(this::close);
    }

    /** The client has half-closed the stream; its watches continue. */
    @Override
    public void onCompleted() {
        serial.execute(() -> {
            isHalfClosed = true;
            scheduleSend();
        });
    }

    private void fail(Throwable failure) {
        if (!isClosed) {
            LOG.debug("A watch stream failed", failure);
            close();
            call.onError(GrpcReplies.failure(failure));
        }
    }

    private void close() {
        if (!isClosed) {
            node.counters().addWatchStreams(-1);
        }
        isClosed = true;
        watchers.clear();
        countWatchers();
        stopListening.run();
        timers.forEach(Cancellable::cancel);
    }
}
