package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.uitto.laboratory.queue.ClusterClient;
import org.uitto.laboratory.queue.Connection.ErrorReply;

/** Accesses the Redis server through one node, and switches to another after a failure or redirection. */
final class RedisStoreConnection implements StoreConnection {
    private final ClusterClient client;

    RedisStoreConnection(ClusterClient client) {
        this.client = client;
    }

    @Override
    public StoreReply call(StoreOperation input) throws ExecutionException {
        return switch (input.verb()) {
            case GET -> StoreReply.found(get(input.key()));
            case PUT -> done("SET", input.key(), input.value());
            case APPEND -> done("APPEND", input.key(), input.value());
            case DELETE -> done("DEL", input.key());
            case CAS -> swap(input);
        };
    }

    private Optional<String> get(String key) throws ExecutionException {
        return send("GET", key) instanceof String value ? Optional.of(value) : Optional.empty();
    }

    private StoreReply done(String... command) throws ExecutionException {
        send(command);
        return StoreReply.DONE;
    }

    private StoreReply swap(StoreOperation input) throws ExecutionException {
        while (true) { // Retry on a concurrent modification.
            send("WATCH", input.key());
            if (!get(input.key()).equals(Optional.of(input.expected()))) {
                send("UNWATCH");
                return StoreReply.NOT_SWAPPED;
            }
            send("MULTI");
            send("SET", input.key(), input.value());
            if (send("EXEC") instanceof List) {
                return StoreReply.DONE;
            }
        }
    }

    private Object send(String... command) throws ExecutionException {
        try {
            Object reply = client.callOnce(command);
            if (reply instanceof ErrorReply refusal) {
                throw new NotSent(new IOException(refusal.text()));
            }
            return reply;
        } catch (IOException e) {
            throw new ExecutionException(e);
        }
    }
}
