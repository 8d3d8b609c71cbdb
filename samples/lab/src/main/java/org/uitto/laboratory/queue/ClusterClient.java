package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.queue.Connection.Refusal;

/** A client that finds the leader by what nodes say, as clients of a Redis Cluster do. Used by one thread. */
final class ClusterClient implements AutoCloseable {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);
    private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(20);

    private final List<String> nodes;
    private int next;
    private @Nullable Connection connection;

    /** @param nodes where they serve clients, as {@code host:port} */
    ClusterClient(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Asks until somebody takes the command.
     *
     * @throws IOException if nobody can tell whether it has had an effect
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
            if (!(reply instanceof Refusal refusal)) {
                return reply;
            } else if (refusal.movedTo().isPresent()) {
                disconnect();
                connect(refusal.movedTo().get());
            } else if (refusal.isPassing()) {
                disconnect();
                pause();
            } else {
                throw new IllegalStateException(refusal.text() + " for " + String.join(" ", command));
            }
        }
    }

    private @Nullable Connection connect(String address) throws InterruptedException {
        try {
            connection = new Connection(address, ANSWER_WITHIN);
        } catch (IOException e) { // It's dead, or not up yet.
            pause();
        }
        return connection;
    }

    private static void pause() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(ASK_AGAIN_AFTER.toNanos());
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
