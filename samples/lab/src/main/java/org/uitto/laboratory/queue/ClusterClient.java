package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.queue.Connection.ErrorReply;

/** A client that finds the leader by following redirections, as Redis Cluster clients do. Used by one thread. */
final class ClusterClient implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final List<String> nodes;
    private int next;
    private @Nullable Connection connection;

    /** @param nodes the client addresses, as {@code host:port} */
    ClusterClient(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Retries the command until a node accepts it.
     *
     * @throws IOException if the outcome is unknown
     */
    Object call(String... command) throws IOException, InterruptedException {
        while (true) {
            Connection open = connection == null ? connect(nodes.get(next++ % nodes.size())) : connection;
            if (open == null) {
                continue;
            }
            Object reply;
            try {
                reply = open.call(List.of(command));
            } catch (IOException e) {
                disconnect();
                throw e;
            }
            if (!(reply instanceof ErrorReply refusal)) {
                return reply;
            } else if (refusal.movedTo().isPresent()) {
                disconnect();
                connect(refusal.movedTo().get());
            } else if (refusal.isTransient()) {
                disconnect();
                pause();
            } else {
                throw new IllegalStateException(refusal.text() + " for " + String.join(" ", command));
            }
        }
    }

    private @Nullable Connection connect(String address) throws InterruptedException {
        try {
            connection = new Connection(address, REPLY_TIMEOUT);
        } catch (IOException e) { // The node is down or still starting.
            pause();
        }
        return connection;
    }

    private static void pause() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(RETRY_DELAY.toNanos());
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public void close() {
        disconnect();
    }
}
