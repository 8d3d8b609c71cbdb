package org.uitto.samples.redis.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** Requests that are sent in one message. */
    static final class Batch {
        final List<PendingRequest> requests = new ArrayList<>();
        private final boolean isReading;
        private long bytes;
        private int scripts;

        Batch(boolean isReading) {
            this.isReading = isReading;
        }

        private void add(PendingRequest pending, Request request) {
            requests.add(pending);
            for (List<Bytes> command : request.commands()) {
                scripts += isScript(command.get(0)) ? 1 : 0;
            }
        }

        private static boolean isScript(Bytes name) {
            return name.is("EVALSHA") || name.is("EVAL") || name.is("EVALSHA_RO") || name.is("EVAL_RO");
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
    private @Nullable Function<List<Request>, CompletionStage<Answers>> group;
    private Batch reads = new Batch(true);
    private Batch writes = new Batch(false);

    /** The clients with a request in one of the two open batches, and whether their last one is in the read batch. */
    private Map<Client, Boolean> round = new HashMap<>();

    private boolean areReadsFirst;
    private int readsInFlight;
    private int writesInFlight;
    private int scriptsInFlight;
    private boolean isFlushing;

    /**
     * Creates a batcher, which sends nothing before {@link #open}.
     *
     * @param executor runs a task on the server's thread, after the input that has already arrived
     * @param listener receives the outcome of each batch, on that thread
     * @param isFollowing whether another node is the leader; its replies then travel with its events, so a batch may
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
            count(batch, 1);
            executor.execute(() -> listener.accept(new BatchOutcome(batch, null, reason)));
        }
        ready.clear();
    }

    void add(PendingRequest pending, Request request, boolean isReading) {
        Client client = pending.client;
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
        if (pending.bytes == 0) { // Non-zero for a retry with another leader.
            for (List<Bytes> command : request.commands()) {
                for (Bytes argument : command) {
                    pending.bytes += argument.length();
                }
            }
            client.pendingBytes += pending.bytes;
        }
        batch.bytes += pending.bytes;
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
            return readsInFlight + writesInFlight == 0;
        }
        // Scripts keep the leader's thread busy, so further batches would only be smaller and wait there.
        if (batch.scripts > 0 && scriptsInFlight > 0) {
            return false;
        }
        return batch.isReading ? readsInFlight < MAX_READS_IN_FLIGHT : writesInFlight < MAX_WRITES_IN_FLIGHT;
    }

    private void count(Batch batch, int change) {
        scriptsInFlight += change * batch.scripts;
        if (batch.isReading) {
            readsInFlight += change;
        } else {
            writesInFlight += change;
        }
    }

    private void send(Batch batch, Function<List<Request>, CompletionStage<Answers>> ask) {
        // A client that has disconnected will have retried its requests elsewhere.
        batch.requests.removeIf(pending ->
                pending.client.isClosed && pending.request != null && pending.request.kind() != Request.Kind.GIVE_UP);
        if (batch.requests.isEmpty()) {
            return;
        }
        count(batch, 1);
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
        count(batch, -1);
        sendAll();
    }

    /** Retries the requests of a rejected batch one by one. */
    void retryIndividually(Batch rejected) {
        for (int i = rejected.requests.size() - 1; i >= 0; i--) {
            Batch single = new Batch(rejected.isReading);
            single.requests.add(rejected.requests.get(i));
            ready.addFirst(single);
        }
    }
}
