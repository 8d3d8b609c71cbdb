package org.uitto.samples.redis.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.replica.ReplicatedRedis.Answers;
import org.uitto.samples.redis.replica.Request;

/**
 * Sends the requests of many clients to one group of the store in batches. Only a few batches are in flight, and
 * requests that arrive meanwhile form the next one, so hundreds of commands share one event and one reply. Reads are
 * batched separately, because their replies need not go into the log. Each client's requests stay in order.
 *
 * <p>Confined to the {@link RedisServer}'s thread.
 */
final class RequestBatcher {
    private static final int MAX_WRITES_IN_FLIGHT = 3;

    /** Reads complete so quickly that more batches in flight would only make them smaller. */
    private static final int MAX_READS_IN_FLIGHT = 1;

    private static final int MAX_BATCH_REQUESTS = 2048;
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    /** A script takes longer than a command, and a batch must complete within the request timeout. */
    private static final int MAX_BATCH_SCRIPTS = 128;

    private static final List<String> SCRIPTING = List.of("EVALSHA", "EVAL", "EVALSHA_RO", "EVAL_RO", "SCRIPT");

    /** Requests that are sent in one message. */
    static final class Batch {
        final List<PendingRequest> requests = new ArrayList<>();
        private final Set<Client> clients = new HashSet<>();

        /** Those of the clients that have a request in a batch that was sent after this one. */
        private final Set<Client> overtaken = new HashSet<>();

        private final boolean isReading;
        private long bytes;
        private int scripts;

        Batch(boolean isReading) {
            this.isReading = isReading;
        }

        private void add(PendingRequest pending, Request request) {
            requests.add(pending);
            clients.add(pending.client);
            bytes += pending.bytes;
            for (List<Bytes> command : request.commands()) {
                for (String name : SCRIPTING) {
                    scripts += command.getFirst().is(name) ? 1 : 0;
                }
            }
        }

        private boolean isFull() {
            return bytes > MAX_BATCH_BYTES || requests.size() >= MAX_BATCH_REQUESTS || scripts >= MAX_BATCH_SCRIPTS;
        }
    }

    /** The outcome of a batch: either results or a failure. */
    record BatchOutcome(
            Batch batch,
            @Nullable Answers answers,
            @Nullable Throwable failure) {}

    private final Executor executor;
    private final Consumer<BatchOutcome> listener;
    private final BooleanSupplier isFollowing;
    private final Deque<Batch> ready = new ArrayDeque<>();
    private final List<Batch> inFlight = new ArrayList<>();
    private @Nullable Function<List<Request>, CompletionStage<Answers>> group;
    private Batch reads = new Batch(true);
    private Batch writes = new Batch(false);

    /** The clients with a request in one of the two open batches, and whether their last one is in the read batch. */
    private Map<Client, Boolean> round = new HashMap<>();

    private boolean areReadsFirst;
    private boolean isFlushing;

    /**
     * Creates a batcher, which sends nothing before {@link #open}.
     *
     * @param executor runs a task on the server's thread, after the input that has already arrived
     * @param listener receives the outcome of each batch, on that thread
     * @param isFollowing whether another node may be the leader; its replies then travel with its events, so a batch may
     *     exceed the size limit
     */
    RequestBatcher(Executor executor, Consumer<BatchOutcome> listener, BooleanSupplier isFollowing) {
        this.executor = executor;
        this.listener = listener;
        this.isFollowing = isFollowing;
    }

    /** @param ask sends a batch to the group */
    void open(Function<List<Request>, CompletionStage<Answers>> ask) {
        group = ask;
        sendAll();
    }

    /** Fails all requests that have not been sent. */
    void failUnsent(Throwable reason) {
        endRound();
        for (Batch batch : ready) {
            inFlight.add(batch);
            executor.execute(() -> listener.accept(new BatchOutcome(batch, null, reason)));
        }
        ready.clear();
    }

    void add(PendingRequest pending, Request request, boolean isReading) {
        Client client = pending.client;
        if (pending.bytes == 0) { // Non-zero for a retry with another leader.
            for (List<Bytes> command : request.commands()) {
                for (Bytes argument : command) {
                    pending.bytes += argument.length();
                }
            }
            client.pendingBytes += pending.bytes;
        }
        if (pending.bytes > MAX_BATCH_BYTES) {
            endRound(); // It may need a whole message.
        }
        Boolean wasWithReads = round.get(client);
        if (!isReading && wasWithReads != null && wasWithReads) {
            endRound(); // Otherwise this write would overtake the client's earlier read.
        }
        boolean isWithReads = isReading && (wasWithReads == null || wasWithReads);
        if (round.isEmpty()) {
            areReadsFirst = isWithReads;
        }
        round.put(client, isWithReads);
        Batch batch = isWithReads ? reads : writes;
        batch.add(pending, request);
        if (batch.isFull()) {
            endRound();
        }
        if (!isFlushing) {
            isFlushing = true;
            executor.execute(this::flush);
        }
    }

    private void endRound() {
        for (Batch batch : areReadsFirst ? List.of(reads, writes) : List.of(writes, reads)) {
            if (!batch.requests.isEmpty()) {
                ready.add(batch);
            }
        }
        reads = new Batch(true);
        writes = new Batch(false);
        round = new HashMap<>();
    }

    private void flush() {
        isFlushing = false;
        sendAll();
    }

    private void sendAll() {
        while (group != null && hasNext()) {
            send(ready.remove(), group);
        }
    }

    /**
     * Returns whether a batch can be sent. The open batches keep growing until then, so that a small batch does not
     * take the place of a large one.
     */
    private boolean hasNext() {
        if (ready.isEmpty()) {
            if (round.isEmpty() || !canSend(areReadsFirst ? reads : writes)) {
                return false;
            }
            endRound();
        }
        return canSend(ready.element());
    }

    private boolean canSend(Batch batch) {
        if (isFollowing
                .getAsBoolean()) { // A batch that is rejected as a whole is retried, and nothing may overtake it.
            return inFlight.isEmpty();
        }
        int ofSameKind = 0;
        for (Batch earlier : inFlight) {
            // Scripts keep the leader's thread busy, so further batches would only be smaller and wait there.
            // The leader may also leave out the end of such a batch, which must not be overtaken.
            if (earlier.scripts > 0 && (batch.scripts > 0 || !Collections.disjoint(earlier.clients, batch.clients))) {
                return false;
            }
            ofSameKind += earlier.isReading == batch.isReading ? 1 : 0;
        }
        return ofSameKind < (batch.isReading ? MAX_READS_IN_FLIGHT : MAX_WRITES_IN_FLIGHT);
    }

    private void send(Batch batch, Function<List<Request>, CompletionStage<Answers>> ask) {
        // A client that has disconnected will have retried its requests elsewhere.
        batch.requests.removeIf(pending ->
                pending.client.isClosed && pending.request != null && pending.request.kind() != Request.Kind.GIVE_UP);
        if (batch.requests.isEmpty()) {
            return;
        }
        inFlight.forEach(earlier ->
                batch.clients.stream().filter(earlier.clients::contains).forEach(earlier.overtaken::add));
        inFlight.add(batch);
        List<Request> requests = new ArrayList<>(batch.requests.size());
        for (PendingRequest pending : batch.requests) {
            if (pending.request != null) {
                requests.add(pending.request);
            }
        }
        ask.apply(requests)
                .whenComplete((answers, failure) ->
                        executor.execute(() -> listener.accept(new BatchOutcome(batch, answers, failure))));
    }

    /** Marks a batch as no longer in flight. */
    void onCompleted(Batch batch) {
        inFlight.remove(batch);
        sendAll();
    }

    /** Sends the requests that the leader has left out again, ahead of all others. */
    void retryFrom(Batch batch, int first) {
        retry(batch, batch.requests.subList(first, batch.requests.size()));
    }

    /** Retries the requests of a rejected batch one by one, and returns those that must fail because they would run out of order. */
    List<PendingRequest> retryIndividually(Batch rejected) {
        for (int i = rejected.requests.size() - 1; i >= 0; i--) {
            if (!rejected.overtaken.contains(rejected.requests.get(i).client)) {
                retry(rejected, List.of(rejected.requests.get(i)));
            }
        }
        return rejected.requests.stream()
                .filter(pending -> rejected.overtaken.contains(pending.client))
                .toList();
    }

    private void retry(Batch origin, List<PendingRequest> requests) {
        Batch batch = new Batch(origin.isReading);
        requests.forEach(pending -> batch.add(pending, Objects.requireNonNull(pending.request)));
        ready.addFirst(batch);
    }
}
