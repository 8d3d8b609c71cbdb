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
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.role.GroupStatus;

/**
 * The watches that a client has on one stream. All that happens to it goes through {@link #turns}, one after the other. A client that
 * does not read is not written to: its watches go on from where they were when it does.
 */
final class WatchStream implements StreamObserver<WatchRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(WatchStream.class);

    /** The id under which etcd answers a question for progress, which is about no watch in particular. */
    private static final long NO_WATCH = -1;

    private final EtcdNode node;
    private final ServerCallStreamObserver<WatchResponse> call;
    private final SynchronizationContext turns = new SynchronizationContext((thread, failure) -> fail(failure));
    private final AtomicBoolean isTurnDue = new AtomicBoolean();
    private final Runnable stopListening;
    private final List<Cancellable> timers = new ArrayList<>();

    // Used in turns only.
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private final Queue<WatchRequest> toDo = new ArrayDeque<>();
    private long nextId;
    private boolean isProgressWanted;
    private boolean isHalfClosed;
    private int looksWithoutLeader;
    private volatile boolean isEnded; // Written in turns.

    WatchStream(EtcdNode node, Duration progressInterval, ServerCallStreamObserver<WatchResponse> call) {
        this.node = node;
        this.call = call;
        call.setOnReadyHandler(this::turn);
        call.setOnCancelHandler(() -> turns.execute(this::end));
        this.stopListening = node.local().listen(this::turn);
        every(progressInterval, this::tellProgress);
        if (Caller.current().needsLeader()) {
            every(Duration.ofSeconds(1), this::lookForLeader);
        }
    }

    private void every(Duration interval, Runnable action) {
        timers.add(node.every(interval, () -> turns.execute(action)));
    }

    @Override
    public void onNext(WatchRequest request) {
        turns.execute(() -> {
            switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST, CANCEL_REQUEST -> add(request);
                case PROGRESS_REQUEST -> isProgressWanted = true;
                case REQUESTUNION_NOT_SET -> {} // Of a later version: etcd passes over it too.
            }
            turn();
        });
    }

    /** One after the other: clients tell the answers apart by their order, and may cancel what is not yet there. */
    private void add(WatchRequest request) {
        toDo.add(request);
        if (toDo.size() == 1) {
            doNext();
        }
    }

    private void doNext() {
        while (!toDo.isEmpty() && toDo.element().hasCancelRequest()) {
            cancel(toDo.remove().getCancelRequest().getWatchId());
        }
        if (!toDo.isEmpty()) {
            create(toDo.element().getCreateRequest());
        }
    }

    /**
     * A watch without a revision begins behind all that was acknowledged before it was asked for. If nobody can say where that is, it
     * waits until somebody can: the other watches of the stream go on.
     */
    private void create(WatchCreateRequest request) {
        node.retry(request.getStartRevision() > 0 ? node::readSerializable : node::readLinearizable, () -> isEnded)
                .thenAccept(state -> turns.execute(() -> {
                    if (!isEnded) {
                        toDo.remove();
                        created(request, state);
                        doNext();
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
        if (watchers.containsKey(id)) {
            refuse(response, "mvcc: duplicate watch ID provided on the WatchStream");
        } else if (!watcher.isPossible()) {
            refuse(response, "mvcc: watcher range is empty");
        } else {
            watchers.put(id, watcher);
            send(response);
        }
        turn();
    }

    private void refuse(WatchResponse.Builder response, String reason) {
        send(response.setWatchId(NO_WATCH).setCanceled(true).setCancelReason(reason));
    }

    private void cancel(long id) {
        if (watchers.remove(id) != null) {
            send(response(id, node.local().latest().revision()).setCanceled(true));
        }
    }

    /** The state has moved, or the client reads on. */
    private void turn() {
        if (!isTurnDue.getAndSet(true)) {
            node.executor().execute(() -> {
                isTurnDue.set(false);
                turns.execute(this::tellChanges);
            });
        }
    }

    private void tellChanges() {
        Store state = node.local().latest();
        for (Watcher watcher : List.copyOf(watchers.values())) {
            tellChanges(watcher, state);
        }
        if (isProgressWanted && toDo.isEmpty() && watchers.values().stream().allMatch(each -> each.isUpToDate(state))) {
            isProgressWanted = false;
            send(response(NO_WATCH, state.revision()));
        }
        if (isHalfClosed && toDo.isEmpty() && watchers.isEmpty() && !isEnded) {
            end();
            call.onCompleted();
        }
    }

    private void tellChanges(Watcher watcher, Store state) {
        while (!isEnded && call.isReady() && !watcher.isUpToDate(state)) {
            if (watcher.isTooLate(state)) {
                watchers.remove(watcher.id());
                send(response(watcher.id(), 0) // As little as etcd says.
                        .setCanceled(true)
                        .setCompactRevision(state.compactedRevision()));
                return;
            }
            Watcher.Batch batch = watcher.next(state);
            if (!batch.events().isEmpty()) {
                send(response(watcher.id(), batch.revision()).addAllEvents(batch.events()));
            }
        }
    }

    private void tellProgress() {
        Store state = node.local().latest();
        for (Watcher watcher : watchers.values()) {
            if (watcher.wantsProgress() && watcher.isUpToDate(state) && call.isReady()) {
                send(response(watcher.id(), state.revision()));
            }
        }
    }

    /** An election may take a moment, of which nobody need hear. */
    private void lookForLeader() {
        looksWithoutLeader = node.group().flatMap(GroupStatus::leader).isPresent() ? 0 : looksWithoutLeader + 1;
        if (looksWithoutLeader == 3) {
            fail(EtcdError.NO_LEADER.refusal());
        }
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(node.header(revision)).setWatchId(id);
    }

    private void send(WatchResponse.Builder response) {
        if (!isEnded) {
            call.onNext(response.build());
        }
    }

    @Override
    public void onError(Throwable failure) {
        turns.execute(this::end);
    }

    /** The client has nothing more to ask for, but its watches go on. */
    @Override
    public void onCompleted() {
        turns.execute(() -> {
            isHalfClosed = true;
            turn();
        });
    }

    private void fail(Throwable failure) {
        if (!isEnded) {
            LOG.debug("A watch stream failed", failure);
            end();
            call.onError(GrpcReplies.failure(failure));
        }
    }

    private void end() {
        isEnded = true;
        watchers.clear();
        stopListening.run();
        timers.forEach(Cancellable::cancel);
    }
}
