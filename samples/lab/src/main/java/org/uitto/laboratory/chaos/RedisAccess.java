package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.queue.Connection;
import org.uitto.laboratory.queue.Connection.Refusal;

/** Asks the service for Redis' clients, by one node for as long as that answers. */
final class RedisAccess implements StoreAccess {
    private final List<String> nodes;
    private final boolean readsAnywhere;
    private final Duration timeout;
    private int at;
    private @Nullable Connection connection;

    /**
     * Connects to none yet.
     *
     * @param number tells it from other clients: each begins at another node, and every second one reads also where nobody leads
     */
    RedisAccess(List<String> nodes, int number, Duration timeout) {
        this.nodes = nodes;
        this.at = number % nodes.size();
        this.readsAnywhere = number % 2 == 1;
        this.timeout = timeout;
    }

    @Override
    public StoreAnswer call(StoreInput input) throws ExecutionException {
        return switch (input.verb()) {
            case GET -> StoreAnswer.found(get(input.key()));
            case PUT -> done("SET", input.key(), input.value());
            case APPEND -> done("APPEND", input.key(), input.value());
            case DELETE -> done("DEL", input.key());
            case CAS -> swap(input);
        };
    }

    private Optional<String> get(String key) throws ExecutionException {
        return ask("GET", key) instanceof String value ? Optional.of(value) : Optional.empty();
    }

    private StoreAnswer done(String... command) throws ExecutionException {
        ask(command);
        return StoreAnswer.DONE;
    }

    private StoreAnswer swap(StoreInput input) throws ExecutionException {
        while (true) { // Until nobody else has changed it in between.
            ask("WATCH", input.key());
            if (!get(input.key()).equals(Optional.of(input.expected()))) {
                ask("UNWATCH");
                return StoreAnswer.NOT_SWAPPED;
            }
            ask("MULTI");
            ask("SET", input.key(), input.value());
            if (ask("EXEC") instanceof List) {
                return StoreAnswer.DONE;
            }
        }
    }

    /** Whatever goes wrong ends the connection, with what it watches, and the operation. */
    private Object ask(String... command) throws ExecutionException {
        Connection open = connected();
        Object reply;
        try {
            reply = open.call(List.of(command));
        } catch (IOException e) {
            goOn(at + 1);
            throw new ExecutionException(e);
        }
        if (reply instanceof Refusal refusal) {
            goOn(refusal.movedTo().map(nodes::indexOf).orElse(at + 1));
            throw new NotSent(new IOException(refusal.text()));
        }
        return reply;
    }

    private Connection connected() throws NotSent {
        try {
            if (connection == null) {
                connection = new Connection(nodes.get(at), timeout);
                connection.call(List.of(readsAnywhere ? "READONLY" : "READWRITE"));
            }
            return connection;
        } catch (IOException e) {
            goOn(at + 1);
            throw new NotSent(e);
        }
    }

    private void goOn(int node) {
        close();
        at = node % nodes.size();
    }

    void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
