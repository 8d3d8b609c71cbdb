package org.uitto.samples.redis;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** What a client has asked: its reply is sent when those of all before it have been. Belongs to the {@link RedisServer}. */
final class PendingRequest {
    final Client client;

    /** What the store is asked; null if the node answers by itself. */
    final @Nullable Request request;

    /** Which group of the store is. */
    final int group;

    /** Whether the client is not to get the reply. */
    boolean isSilent;

    /** What is done only when all that the client has asked before is answered. */
    @Nullable
    Runnable atItsTurn;

    @Nullable
    Bytes reply;

    /** When it gives up, by {@link System#nanoTime}, and who wakes it then. */
    long untilNanos;

    @Nullable
    Future<?> timer;

    /** The name of its command, if it is one by itself. */
    String command = "";

    /** How much its command holds. */
    long bytes;

    /** Whether somebody else has ended its wait, and wants that to be an error. */
    boolean isUnblocked;

    /** One that the node answers by itself. */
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
