package org.uitto.samples.redis.server;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.replica.Request;

/**
 * A client request whose reply has not been sent. Replies are sent in request order. Confined to the
 * {@link RedisServer}'s thread.
 */
final class PendingRequest {
    final Client client;

    /** The request to the store; null for a local command. */
    final @Nullable Request request;

    /** The store group that handles the request. */
    final int group;

    /** Whether the reply is suppressed. */
    boolean isSilent;

    /** An action that runs once all earlier requests of the client have completed. */
    @Nullable
    Runnable whenFirst;

    @Nullable
    Bytes reply;

    /** The deadline of a blocked request, by {@link System#nanoTime}, and its timer. */
    long deadlineNanos;

    @Nullable
    Future<?> timer;

    /** The command name; empty unless this is a single command. */
    String command = "";

    /** The size of the command. */
    long bytes;

    /** Whether {@code CLIENT UNBLOCK ... ERROR} has ended its wait. */
    boolean isUnblocked;

    /** Creates a request that the node handles locally. */
    PendingRequest(Client client) {
        this(client, null, 0);
    }

    PendingRequest(Client client, @Nullable Request request, int group) {
        this.client = client;
        this.request = request;
        this.group = group;
        this.isSilent = client.isSilent || client.skippedReplies > 0;
    }
}
