package org.uitto.samples.redis;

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
import org.uitto.samples.redis.ReplicatedRedis.Answers;

/**
 * Brings what many clients want to one group of the store, a few messages at a time: what comes meanwhile gathers for the next. So there is one event,
 * and one reply, for hundreds of commands. What only reads goes by itself, since its replies need not be in the log; the requests of each
 * client stay in order.
 *
 * <p>Belongs to the {@link RedisServer}.
 */
final class Dispatch {
    private static final int MOST_WRITES = 3;

    /** They are answered so soon that more would only mean smaller ones. */
    private static final int MOST_READS = 1;

    private static final int MOST_REQUESTS = 2048;
    private static final int MOST_BYTES = 256 * 1024;

    /** Requests that go together. */
    static final class Batch {
        final List<PendingRequest> questions = new ArrayList<>();
        private final boolean isReading;
        private long bytes;

        Batch(boolean isReading) {
            this.isReading = isReading;
        }

        private boolean isFull() {
            return bytes > MOST_BYTES || questions.size() >= MOST_REQUESTS;
        }
    }

    /** What has come of a batch: one of the two. */
    record Answered(
            Batch batch,
            @Nullable Answers answers,
            @Nullable Throwable failure) {}

    private final Executor later;
    private final Consumer<Answered> listener;
    private final BooleanSupplier isFollowing;
    private final Deque<Batch> ready = new ArrayDeque<>();
    private @Nullable Function<List<Request>, CompletionStage<Answers>> group;
    private Batch reads = new Batch(true);
    private Batch writes = new Batch(false);

    /** Who has something in one of these two, and whether his last is with the reads. */
    private Map<Client, Boolean> round = new HashMap<>();

    private boolean areReadsFirst;
    private int readsUnderWay;
    private int writesUnderWay;
    private boolean isFlushing;

    /**
     * Sends nothing until it is {@link #open}.
     *
     * @param later does something on the server's thread, behind all that has come by now
     * @param listener is told there what comes of a batch
     * @param isFollowing whether another node leads: its replies come with its events, so that there may be too much of them together
     */
    Dispatch(Executor later, Consumer<Answered> listener, BooleanSupplier isFollowing) {
        this.later = later;
        this.listener = listener;
        this.isFollowing = isFollowing;
    }

    /** @param ask asks the group */
    void open(Function<List<Request>, CompletionStage<Answers>> ask) {
        group = ask;
        sendAll();
    }

    /** Gives up all that has not been sent. */
    void refuse(Throwable reason) {
        endRound();
        for (Batch batch : ready) {
            count(batch, 1);
            later.execute(() -> listener.accept(new Answered(batch, null, reason)));
        }
        ready.clear();
    }

    void add(PendingRequest question, Request request, boolean isReading) {
        Client client = question.client;
        Boolean wasWithReads = round.get(client);
        if (!isReading && wasWithReads != null && wasWithReads) {
            endRound(); // Else this would come before what the client has asked already.
        }
        boolean isWithReads = isReading && (wasWithReads == null || wasWithReads);
        if (round.isEmpty()) {
            areReadsFirst = isWithReads;
        }
        round.put(client, isWithReads);
        Batch batch = isWithReads ? reads : writes;
        batch.questions.add(question);
        if (question.bytes == 0) { // Else it was asked before, of another leader.
            for (List<Bytes> command : request.commands()) {
                for (Bytes argument : command) {
                    question.bytes += argument.length();
                }
            }
            client.askedBytes += question.bytes;
        }
        batch.bytes += question.bytes;
        if (batch.isFull()) {
            endRound();
        }
        if (!isFlushing) {
            isFlushing = true;
            later.execute(this::flush);
        }
    }

    private void endRound() {
        for (Batch batch : areReadsFirst ? List.of(reads, writes) : List.of(writes, reads)) {
            if (!batch.questions.isEmpty()) {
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

    /** Whether something can be sent. What has come since is gathered until it can: else a few of it would take the place of many. */
    private boolean hasNext() {
        if (ready.isEmpty()) {
            if (round.isEmpty() || !hasRoomFor(areReadsFirst ? reads : writes)) {
                return false;
            }
            endRound();
        }
        return hasRoomFor(ready.element());
    }

    private boolean hasRoomFor(Batch batch) {
        if (isFollowing.getAsBoolean()) { // What is refused as a whole goes once more, and nothing may overtake it.
            return readsUnderWay + writesUnderWay == 0;
        }
        return batch.isReading ? readsUnderWay < MOST_READS : writesUnderWay < MOST_WRITES;
    }

    private void count(Batch batch, int change) {
        if (batch.isReading) {
            readsUnderWay += change;
        } else {
            writesUnderWay += change;
        }
    }

    private void send(Batch batch, Function<List<Request>, CompletionStage<Answers>> ask) {
        // What a client has asked who has gone meanwhile, he has asked somebody else again.
        batch.questions.removeIf(question ->
                question.client.isGone && question.request != null && question.request.kind() != Request.Kind.GIVE_UP);
        if (batch.questions.isEmpty()) {
            return;
        }
        count(batch, 1);
        List<Request> requests = new ArrayList<>(batch.questions.size());
        for (PendingRequest question : batch.questions) {
            if (question.request != null) {
                requests.add(question.request);
            }
        }
        ask.apply(requests)
                .whenComplete((answers, failure) ->
                        later.execute(() -> listener.accept(new Answered(batch, answers, failure))));
    }

    /** One batch is no longer under way. */
    void answered(Batch batch) {
        count(batch, -1);
        sendAll();
    }

    /** Sends those of a batch that was refused as a whole again, each by itself. */
    void sendSingly(Batch refused) {
        for (int i = refused.questions.size() - 1; i >= 0; i--) {
            Batch single = new Batch(refused.isReading);
            single.questions.add(refused.questions.get(i));
            ready.addFirst(single);
        }
    }
}
