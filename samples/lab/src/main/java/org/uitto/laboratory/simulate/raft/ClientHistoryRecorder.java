package org.uitto.laboratory.simulate.raft;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;
import org.uitto.testkit.internal.history.RegisterModel.Input;

/** Runs the simulation of a {@link ClientHistory} and records the operations of its clients. */
public final class ClientHistoryRecorder {
    private static final int KEY_POOLS = 5;
    private static final int CLIENTS_PER_POOL = 3;
    private static final int KEYS_PER_POOL = 5;
    private static final int MAX_CLIENTS_PER_KEY = 10;

    private ClientHistoryRecorder() {}

    public static ClientHistory record(long seed, int operations) {
        if (operations < 1) {
            throw new IllegalArgumentException("A client history needs at least 1 operation, not " + operations);
        }
        RaftRun.Recorded recorded = RaftRun.record(
                seed, operations, world -> RunSetup.generate(world).with(workloads(world.random("history"))));
        Map<String, Integer> numbers = new HashMap<>();
        List<String> lines = new ArrayList<>();
        Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
        for (Operation<Input, String> operation : recorded.operations()) {
            int client = numbers.computeIfAbsent(operation.client(), _ -> numbers.size() + 1);
            lines.add(ClientHistory.line(client, operation));
            counts.merge(operation.outcome(), 1, Integer::sum);
        }
        return new ClientHistory(
                lines,
                counts.getOrDefault(Outcome.OK, 0),
                counts.getOrDefault(Outcome.FAIL, 0),
                counts.getOrDefault(Outcome.UNKNOWN, 0),
                recorded.report().undecided());
    }

    /**
     * The clients of a pool share its keys until the maximum of client numbers has used them; then the pool gets new
     * keys.
     */
    private static List<IntFunction<Workload>> workloads(SeededRandom random) {
        List<Integer> weights = List.of(5, 4, 2, 3, 1);
        long maxPauseMillis = random.between(5, 40);
        int[] nextKey = {0};
        List<IntFunction<Workload>> clients = new ArrayList<>();
        for (int pool = 0; pool < KEY_POOLS; pool++) {
            KeyPool shared = new KeyPool(nextKey);
            IntStream.range(0, CLIENTS_PER_POOL)
                    .forEach(_ -> clients.add(_ -> new Workload(shared.keys(), weights, maxPauseMillis)));
        }
        return clients;
    }

    /** The keys that a set of clients share. */
    private static final class KeyPool {
        private final int[] nextKey;
        private List<String> keys = List.of();
        private int clientCount = MAX_CLIENTS_PER_KEY;

        KeyPool(int[] nextKey) {
            this.nextKey = nextKey;
        }

        /** Returns the keys for one more client number. */
        List<String> keys() {
            if (clientCount == MAX_CLIENTS_PER_KEY) {
                clientCount = 0;
                keys = RunSetup.keys(nextKey[0], KEYS_PER_POOL);
                nextKey[0] += KEYS_PER_POOL;
            }
            clientCount++;
            return keys;
        }
    }
}
