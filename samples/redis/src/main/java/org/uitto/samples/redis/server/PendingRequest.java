package org.uitto.samples.redis.server;

import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.replica.Request;
import org.uitto.samples.redis.replica.RequestResult;

/**
 * A client request whose reply has not been sent. Replies are sent in request order. Confined to the
 * {@link RedisServer}'s thread.
 */
final class PendingRequest {
    final Client client;

    /** The request to the store; null for a local command. */
    @Nullable
    Request request;

    /** The store group that handles the request. */
    final int group;

    /** Whether the reply is suppressed. */
    boolean isSilent;

    /** An action that runs once all earlier requests of the client have completed. */
    @Nullable
    Runnable whenFirst;

    /** Transforms the store's encoded reply into the client's. */
    @Nullable
    Function<Bytes, Reply> onReply;

    @Nullable
    Reply reply;

    /** The client's protocol version when it sent the command. */
    final boolean isResp3;

    /** The wait of a blocked request, if the leader has described it. */
    RequestResult.@Nullable Blocked blocked;

    /** The execution time on the leader. */
    long micros;

    /** The deadline of a blocked request, by {@link System#nanoTime}, and its timer. */
    long deadlineNanos;

    @Nullable
    Future<?> timer;

    /** The client's command and its arguments, for the statistics; null if the request is not counted. */
    @Nullable
    Command command;

    List<Bytes> arguments = List.of();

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
        this.isResp3 = client.isResp3;
        this.isSilent = client.isSilent || client.skippedReplies > 0;
    }

    /** Counts this request as an execution of {@code executed} once it completes. */
    PendingRequest countAs(Command executed, List<Bytes> itsArguments) {
        command = executed;
        arguments = itsArguments;
        return this;
    }
}
