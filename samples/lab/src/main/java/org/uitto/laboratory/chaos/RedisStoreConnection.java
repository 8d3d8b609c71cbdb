package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.queue.Connection;
import org.uitto.laboratory.queue.Connection.ErrorReply;

/** Accesses the Redis server through one node, and switches to another after a failure or redirection. */
final class RedisStoreConnection implements StoreConnection {
    private final List<String> nodes;
    private final boolean readsFromFollowers;
    private final Duration timeout;
    private int at;
    private @Nullable Connection connection;

    /**
     * Creates a client that connects lazily.
     *
     * @param number the client's index; it selects the first node, and odd-numbered clients also read from followers
     */
    RedisStoreConnection(List<String> nodes, int number, Duration timeout) {
        this.nodes = nodes;
        this.at = number % nodes.size();
        this.readsFromFollowers = number % 2 == 1;
        this.timeout = timeout;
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

    /** Sends a command. Any error fails the operation and closes the connection, which also drops its watches. */
    private Object send(String... command) throws ExecutionException {
        Connection open = connected();
        Object reply;
        try {
            reply = open.call(List.of(command));
        } catch (IOException e) {
            switchTo(at + 1);
            throw new ExecutionException(e);
        }
        if (reply instanceof ErrorReply refusal) {
            switchTo(refusal.movedTo().map(nodes::indexOf).orElse(at + 1));
            throw new NotSent(new IOException(refusal.text()));
        }
        return reply;
    }

    private Connection connected() throws NotSent {
        try {
            if (connection == null) {
                connection = new Connection(nodes.get(at), timeout);
                connection.call(List.of(readsFromFollowers ? "READONLY" : "READWRITE"));
            }
            return connection;
        } catch (IOException e) {
            switchTo(at + 1);
            throw new NotSent(e);
        }
    }

    private void switchTo(int node) {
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
