package org.uitto.laboratory.chaos;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Event;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchGrpc;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Watches all keys from the first revision on and records the events. When a node fails, it resumes on the next one, as
 * etcd's clients do. Thread-safe.
 */
final class EtcdWatch implements StreamObserver<WatchResponse>, AutoCloseable {
    private static final Executor AFTER_DELAY = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final List<? extends Channel> nodes;
    private final List<Event> seen = new ArrayList<>();
    private long nextRevision = 2; // The revision of the first write.
    private int at;
    private boolean isClosed;

    /** @param first the index of the node to use first */
    EtcdWatch(List<? extends Channel> nodes, int first) {
        this.nodes = nodes;
        this.at = first;
        watch();
    }

    private synchronized void watch() {
        if (!isClosed) {
            at = (at + 1) % nodes.size();
            WatchGrpc.newStub(nodes.get(at))
                    .watch(this)
                    .onNext(WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(ZERO)
                                    .setRangeEnd(ZERO)
                                    .setStartRevision(nextRevision))
                            .build());
        }
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        seen.addAll(response.getEventsList());
        if (response.getEventsCount() > 0) {
            nextRevision = revision(response.getEvents(response.getEventsCount() - 1)) + 1;
        }
    }

    static long revision(Event event) {
        return event.getKv().getModRevision();
    }

    @Override
    public void onError(Throwable failure) {
        AFTER_DELAY.execute(this::watch);
    }

    @Override
    public void onCompleted() {
        AFTER_DELAY.execute(this::watch);
    }

    /** Returns whether the watch has reached {@code revision}. */
    synchronized boolean hasSeen(long revision) {
        return nextRevision > revision;
    }

    /** Returns all events in arrival order. */
    synchronized List<Event> events() {
        return List.copyOf(seen);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
