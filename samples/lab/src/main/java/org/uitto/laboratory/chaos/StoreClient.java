package org.uitto.laboratory.chaos;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import org.uitto.laboratory.chaos.StoreOperation.Verb;
import org.uitto.testkit.internal.history.Operation;

/** A client that runs seeded random operations, one at a time, on the keys of its group. Used by one thread. */
final class StoreClient {
    private final StoreConnection store;
    private final OperationHistoryRecorder<StoreOperation, StoreReply> recorder;
    private final IntSupplier ids;
    private final Map<String, String> seen = new HashMap<>();
    private int id;
    private int written;

    /**
     * Creates a client.
     *
     * @param ids supplies a new client id after each operation with an unknown outcome
     */
    StoreClient(StoreConnection store, OperationHistoryRecorder<StoreOperation, StoreReply> recorder, IntSupplier ids) {
        this.store = store;
        this.recorder = recorder;
        this.ids = ids;
        this.id = ids.getAsInt();
    }

    /** Returns the client id of the next operation. */
    int id() {
        return id;
    }

    /** Generates a random operation on {@code key}, with a unique value. */
    StoreOperation randomInput(String key, Random random) {
        int percent = random.nextInt(100);
        String fresh = "c" + id + "-" + ++written;
        if (StoreKeys.isAppendOnly(key)) {
            return percent < 60
                    ? new StoreOperation(Verb.APPEND, key, fresh + ";", "")
                    : new StoreOperation(Verb.GET, key, "", "");
        } else if (percent < 35) {
            return new StoreOperation(Verb.GET, key, "", "");
        } else if (percent < 60) {
            return new StoreOperation(Verb.PUT, key, fresh, "");
        } else if (percent < 75) {
            return new StoreOperation(Verb.APPEND, key, "+" + fresh, "");
        }
        return percent < 95
                ? new StoreOperation(Verb.CAS, key, fresh, seen.getOrDefault(key, "nothing"))
                : new StoreOperation(Verb.DELETE, key, "", "");
    }

    /** Executes {@code input} once and waits for its outcome. */
    Operation.Outcome run(StoreOperation input) throws InterruptedException {
        Operation<StoreOperation, StoreReply> operation =
                recorder.record(String.valueOf(id), input, () -> store.call(input));
        StoreReply reply = operation.result();
        if (reply == null) {
            seen.remove(input.key());
        } else if (input.verb() == Verb.GET) {
            reply.value().ifPresent(value -> seen.put(input.key(), value));
        } else if (input.verb() == Verb.PUT || (input.verb() == Verb.CAS && reply.ok())) {
            seen.put(input.key(), input.value());
        }
        if (operation.outcome() == Operation.Outcome.UNKNOWN) {
            id = ids.getAsInt();
        }
        return operation.outcome();
    }
}
