package org.uitto.laboratory.chaos;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import org.uitto.laboratory.chaos.StoreInput.Verb;
import org.uitto.testkit.Operation;

/** A client of the keyed store: one operation at a time, drawn from a seed, on the keys of its group. Used by one thread. */
final class StoreClient {
    private final StoreAccess store;
    private final Recorder<StoreInput, StoreAnswer> recorder;
    private final IntSupplier ids;
    private final Map<String, String> seen = new HashMap<>();
    private int id;
    private int written;

    /**
     * Sends nothing yet.
     *
     * @param ids gives it a new id, whenever the outcome of its last operation is unknown
     */
    StoreClient(StoreAccess store, Recorder<StoreInput, StoreAnswer> recorder, IntSupplier ids) {
        this.store = store;
        this.recorder = recorder;
        this.ids = ids;
        this.id = ids.getAsInt();
    }

    /** The id that its next operation bears. */
    int id() {
        return id;
    }

    /** Draws an operation on {@code key}, with values that nobody else writes. */
    StoreInput draw(String key, Random random) {
        int percent = random.nextInt(100);
        String fresh = "c" + id + "-" + ++written;
        if (StoreKeys.isAppendOnly(key)) {
            return percent < 60
                    ? new StoreInput(Verb.APPEND, key, fresh + ";", "")
                    : new StoreInput(Verb.GET, key, "", "");
        } else if (percent < 35) {
            return new StoreInput(Verb.GET, key, "", "");
        } else if (percent < 60) {
            return new StoreInput(Verb.PUT, key, fresh, "");
        } else if (percent < 75) {
            return new StoreInput(Verb.APPEND, key, "+" + fresh, "");
        }
        return percent < 95
                ? new StoreInput(Verb.CAS, key, fresh, seen.getOrDefault(key, "nothing"))
                : new StoreInput(Verb.DELETE, key, "", "");
    }

    /** Carries {@code input} out, once, and waits for how it ends. */
    Operation.Outcome run(StoreInput input) throws InterruptedException {
        Operation<StoreInput, StoreAnswer> operation =
                recorder.record(() -> String.valueOf(id), input, () -> store.call(input));
        StoreAnswer answer = operation.result();
        if (answer == null) {
            seen.remove(input.key());
        } else if (input.verb() == Verb.GET) {
            answer.value().ifPresent(value -> seen.put(input.key(), value));
        } else if (input.verb() == Verb.PUT || (input.verb() == Verb.CAS && answer.ok())) {
            seen.put(input.key(), input.value());
        }
        if (operation.outcome() == Operation.Outcome.UNKNOWN) {
            id = ids.getAsInt();
        }
        return operation.outcome();
    }
}
