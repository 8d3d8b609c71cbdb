package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.uitto.laboratory.simulate.raft.ClientHistory;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.RegisterModel;

/** Writes client histories of the store to a file, in the format of {@link ClientHistory}. */
final class StoreHistory {
    private StoreHistory() {}

    /** Writes {@code operations} in call order. */
    static void write(Path file, List<Operation<StoreOperation, StoreReply>> operations) throws IOException {
        Files.write(file, operations.stream().map(StoreHistory::line).toList());
    }

    /** Formats one operation. */
    static String line(Operation<StoreOperation, StoreReply> operation) {
        StoreOperation input = operation.input();
        StoreReply reply = operation.result();
        return ClientHistory.line(
                Long.parseLong(operation.client()),
                new Operation<>(
                        operation.client(),
                        toModelInput(input),
                        operation.callNanos(),
                        operation.returnNanos(),
                        operation.outcome(),
                        reply == null ? null : toModelOutput(input, reply)));
    }

    private static RegisterModel.Input toModelInput(StoreOperation input) {
        return switch (input.verb()) {
            case GET -> new RegisterModel.Get(input.key());
            case PUT -> new RegisterModel.Put(input.key(), input.value());
            case APPEND -> new RegisterModel.Append(input.key(), input.value());
            case CAS -> new RegisterModel.Cas(input.key(), input.expected(), input.value());
            case DELETE -> new RegisterModel.Delete(input.key());
        };
    }

    private static String toModelOutput(StoreOperation input, StoreReply reply) {
        if (input.verb() == StoreOperation.Verb.CAS) {
            return reply.ok() ? RegisterModel.SET : RegisterModel.NOT_SET;
        }
        return reply.value().orElse(RegisterModel.ABSENT); // Stored values are never empty.
    }
}
