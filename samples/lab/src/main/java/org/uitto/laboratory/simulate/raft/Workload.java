package org.uitto.laboratory.simulate.raft;

import java.util.List;
import java.util.function.UnaryOperator;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.history.RegisterModel.Append;
import org.uitto.testkit.internal.history.RegisterModel.Cas;
import org.uitto.testkit.internal.history.RegisterModel.Delete;
import org.uitto.testkit.internal.history.RegisterModel.Get;
import org.uitto.testkit.internal.history.RegisterModel.Input;
import org.uitto.testkit.internal.history.RegisterModel.Put;

/**
 * The operations that one client sends to the registers. No value is written twice.
 *
 * @param keys the keys that it uses
 * @param weights the relative frequencies of get, put, append, compare-and-set and delete
 * @param maxPauseMillis the maximum time from one reply to the next request
 */
public record Workload(List<String> keys, List<Integer> weights, long maxPauseMillis) {
    /** The weights of a read-only client. */
    public static final List<Integer> ONLY_READS = List.of(1, 0, 0, 0, 0);

    public Workload {
        keys = List.copyOf(keys);
        weights = List.copyOf(weights);
    }

    /** Returns random weights for one run. Each kind of write other than put may be absent. */
    static List<Integer> randomWeights(SeededRandom random) {
        int get = 1 + random.below(10);
        int put = 1 + random.below(10);
        int append = random.chance(0.7) ? random.below(10) : 0;
        int cas = random.chance(0.7) ? random.below(10) : 0;
        int delete = random.chance(0.5) ? random.below(4) : 0;
        return List.of(get, put, append, cas, delete);
    }

    /**
     * Returns the next operation.
     *
     * @param client the client's name
     * @param number the number of this operation among the client's
     * @param lastSeen gives the value that this client has last seen for a key
     */
    Input nextInput(SeededRandom random, String client, int number, UnaryOperator<String> lastSeen) {
        String key = keys.get(random.below(keys.size()));
        String value = client + "." + number;
        int at = random.below(weights.stream().mapToInt(Integer::intValue).sum());
        int kind = 0;
        while (at >= weights.get(kind)) {
            at -= weights.get(kind);
            kind++;
        }
        return switch (kind) {
            case 0 -> new Get(key);
            case 1 -> new Put(key, value);
            case 2 -> new Append(key, "+" + value);
            case 3 -> new Cas(key, expected(lastSeen.apply(key), client), value);
            default -> new Delete(key);
        };
    }

    /** External checkers cannot express an absent expected value, so a value that is never written is used instead. */
    private static String expected(String lastSeen, String client) {
        return lastSeen.equals(RegisterModel.ABSENT) ? client + ".none" : lastSeen;
    }
}
