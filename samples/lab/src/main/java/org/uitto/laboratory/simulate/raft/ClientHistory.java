package org.uitto.laboratory.simulate.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.history.RegisterModel.Append;
import org.uitto.testkit.internal.history.RegisterModel.Cas;
import org.uitto.testkit.internal.history.RegisterModel.Delete;
import org.uitto.testkit.internal.history.RegisterModel.Get;
import org.uitto.testkit.internal.history.RegisterModel.Input;
import org.uitto.testkit.internal.history.RegisterModel.Put;
import org.uitto.testkit.internal.world.SimulationFailure;

/**
 * The client history of one simulated run, as JSON lines for external linearizability checkers. Each line is one
 * operation on a key-value store, in order of completion.
 * <pre>{@code
 * {"client":1,"op":"cas","key":"k7","value":"v","expect":"old","ok":true,"call":12,"ret":345,"status":"ok"}
 * }</pre>
 *
 * <p>{@code op} is {@code get}, {@code put}, {@code append}, {@code cas} or {@code delete}. {@code call} and
 * {@code ret} are nanoseconds on one clock. {@code status} is {@code ok}, {@code fail} if the operation certainly had
 * no effect, or {@code info} if its outcome is unknown, in which case there is no {@code ret}. A {@code get} has
 * {@code found} and, if that is true, {@code value}. No value is written twice. After an {@code info}, a client
 * continues under a new number; at most ten numbers use one key.
 *
 * @param lines the JSON objects
 * @param okCount the number of operations that certainly took effect
 * @param failCount the number of operations that certainly did not
 * @param infoCount the number of operations with an unknown outcome
 * @param undecided whether the linearizability check reached its step limit; a violation fails the run instead
 */
public record ClientHistory(List<String> lines, int okCount, int failCount, int infoCount, boolean undecided) {

    public ClientHistory {
        lines = List.copyOf(lines);
    }

    /**
     * Runs {@code seed} until its clients have completed {@code operations} operations.
     *
     * @throws SimulationFailure if the run violated a Raft invariant, or the history is not linearizable
     */
    public static ClientHistory of(long seed, int operations) {
        return ClientHistoryRecorder.record(seed, operations);
    }

    /**
     * Returns the JSON line of one operation.
     *
     * @param client the client number
     */
    public static String line(long client, Operation<Input, String> operation) {
        Input input = operation.input();
        StringBuilder line = new StringBuilder("{\"client\":")
                .append(client)
                .append(",\"op\":\"")
                .append(name(input))
                .append("\",\"key\":")
                .append(quoted(input.key()));
        describe(line, input, operation.result());
        line.append(",\"call\":").append(operation.callNanos());
        if (operation.outcome() != Outcome.UNKNOWN) {
            line.append(",\"ret\":").append(operation.returnNanos());
        }
        return line.append(",\"status\":\"")
                .append(status(operation.outcome()))
                .append("\"}")
                .toString();
    }

    private static void describe(StringBuilder line, Input input, @Nullable String result) {
        switch (input) {
            case Put put -> line.append(",\"value\":").append(quoted(put.value()));
            case Append append -> line.append(",\"value\":").append(quoted(append.suffix()));
            case Cas cas -> {
                line.append(",\"value\":").append(quoted(cas.value()));
                line.append(",\"expect\":").append(quoted(cas.expected()));
                if (result != null) {
                    line.append(",\"ok\":").append(result.equals(RegisterModel.SET));
                }
            }
            case Get _
            when result != null -> {
                boolean found = !result.equals(RegisterModel.ABSENT);
                line.append(",\"found\":").append(found);
                if (found) {
                    line.append(",\"value\":").append(quoted(result));
                }
            }
            case Get _, RegisterModel.Delete _ -> {}
        }
    }

    private static String name(Input input) {
        return input instanceof Delete
                ? "delete"
                : input.getClass().getSimpleName().toLowerCase(java.util.Locale.ROOT);
    }

    private static String status(Outcome outcome) {
        return switch (outcome) {
            case OK -> "ok";
            case FAIL -> "fail";
            case UNKNOWN -> "info";
        };
    }

    /** Keys and values contain only characters that need no escaping in JSON. */
    private static String quoted(String text) {
        return "\"" + text + "\"";
    }
}
