package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.queue.Connection.ErrorReply;

/** A client that finds the leader by following redirections, as Redis Cluster clients do. Used by one thread. */
public final class ClusterClient implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final List<String> nodes;
    private final Duration timeout;
    private final boolean readsFromFollowers;
    private int at;
    private @Nullable Connection connection;

    /** @param nodes the client addresses, as {@code host:port} */
    ClusterClient(List<String> nodes) {
        this(nodes, 0, false, REPLY_TIMEOUT);
    }

    /** Creates a client that connects lazily, at first to the node with the index {@code first}. */
    public ClusterClient(List<String> nodes, int first, boolean readsFromFollowers, Duration timeout) {
        this.nodes = List.copyOf(nodes);
        this.at = first % nodes.size();
        this.readsFromFollowers = readsFromFollowers;
        this.timeout = timeout;
    }

    /**
     * Retries the command until a node accepts it.
     *
     * @throws IOException if the outcome is unknown
     */
    Object call(String... command) throws IOException, InterruptedException {
        while (true) {
            Object reply = callOnce(command);
            if (!(reply instanceof ErrorReply refusal)) {
                return reply;
            } else if (!refusal.isTransient()) {
                throw new IllegalStateException(refusal.text() + " for " + String.join(" ", command));
            } else if (refusal.movedTo().isEmpty()) {
                TimeUnit.NANOSECONDS.sleep(RETRY_DELAY.toNanos());
            }
        }
    }

    /**
     * Sends the command once. A node that is down or still starting yields a transient {@link ErrorReply}. Any error closes
     * the connection, which also drops its watches, and selects another node.
     *
     * @throws IOException if the outcome is unknown
     */
    public Object callOnce(String... command) throws IOException {
        boolean isSent = false;
        try {
            if (connection == null) {
                connection = new Connection(nodes.get(at), timeout);
                connection.call(List.of(readsFromFollowers ? "READONLY" : "READWRITE"));
            }
            isSent = true;
            Object reply = connection.call(List.of(command));
            if (reply instanceof ErrorReply refusal) {
                switchTo(refusal.movedTo().map(nodes::indexOf).orElse(at + 1));
            }
            return reply;
        } catch (IOException e) {
            switchTo(at + 1);
            if (isSent) {
                throw e;
            }
            return new ErrorReply("TRYAGAIN " + e);
        }
    }

    private void switchTo(int node) {
        close();
        at = node % nodes.size();
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
