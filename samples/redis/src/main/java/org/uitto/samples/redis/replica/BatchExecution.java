package org.uitto.samples.redis.replica;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.commands.RequestBudget;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyMemory;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;

/** Executes one batch of requests on the leader. */
final class BatchExecution {
    /**
     * A larger reply to this node stays unencoded until the client's socket accepts it. It then shares its values with the keyspace, so a
     * long pipeline needs little memory.
     */
    private static final int MAX_ENCODED_LOCAL_BYTES = 1024;

    /** The event and the replies to another node must fit in one message, see {@code redis-node.conf}. */
    private static final long MAX_MESSAGE_BYTES = 8 * 1024 * 1024;

    /** Leaves space in the event for the writes of one more script. */
    private static final long FULL_EVENT_BYTES = 1024 * 1024;

    /** A request times out after 6 s, see {@code redis-node.conf}. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

    private static final RequestResult UNKNOWN_REQUEST = new RequestResult(null, RequestResult.NOT_QUEUED, null, 0);

    private final ExecutionContext context;
    private final LeaderState leader;
    private final boolean isLocal;
    private final Map<Long, Reply> served = new LinkedHashMap<>();
    private final ReplyMemory replies = new ReplyMemory();

    /** @param isLocal whether the requests come from this node's clients */
    BatchExecution(ExecutionContext context, LeaderState leader, boolean isLocal) {
        this.context = context;
        this.leader = leader;
        this.isLocal = isLocal;
        context.budget().limit(TIME_LIMIT, RequestBudget.MAX_BYTES);
    }

    ExecutionContext context() {
        return context;
    }

    /** Returns the replies to deliver after the commit, by request number. */
    Map<Long, Reply> served() {
        return served;
    }

    /** Returns whether the results so far are too large for one message, or for the heap. */
    boolean isTooLarge() {
        return context.loggedBytes() + (isLocal ? 0 : replies.bytes()) > MAX_MESSAGE_BYTES
                || replies.bytes() > RequestBudget.MAX_BYTES;
    }

    /** Returns whether scripts have taken so much time or space that the remaining requests should form a new batch. */
    boolean isFilledByScripts() {
        return context.timer().hasSlowScripts()
                || (context.timer().scriptNanos() > 0 && context.loggedBytes() > FULL_EVENT_BYTES);
    }

    RequestResult handle(Request request) {
        if (isLocal && request.kind() == Request.Kind.COMMAND && leader.isServed(request.number())) {
            return RequestResult.OUT_OF_BAND; // A retry after a slow reply.
        } else if (request.kind() == Request.Kind.GIVE_UP) {
            return cancel(request);
        }
        context.select(request.database());
        context.useResp3(request.isResp3());
        long startNanos = System.nanoTime();
        Reply reply = switch (request.kind()) {
            case TRANSACTION -> transact(request);
            case WATCH -> watch(request);
            default -> run(request);
        };
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos);
        serveBlocked();
        if (reply instanceof Reply.Waiting waiting) {
            return await(request, waiting);
        }
        boolean staysUnencoded = isLocal && ReplyWriter.estimateBytes(reply) > MAX_ENCODED_LOCAL_BYTES;
        Reply result = staysUnencoded ? reply : encode(reply, request);
        replies.count(result, 1);
        return new RequestResult(result, Keyspace.NEVER, null, micros);
    }

    private static Reply encode(Reply reply, Request request) {
        return new Reply.Encoded(ReplyWriter.write(reply, request.isResp3()));
    }

    private Reply run(Request request) {
        List<Bytes> arguments = request.commands().getFirst();
        if (request.hasWaited()) {
            return context.retry(request.database(), arguments);
        }
        return needsMemory(arguments) && context.isFull()
                ? RedisError.outOfMemory().reply()
                : context.run(arguments);
    }

    private boolean needsMemory(List<Bytes> arguments) {
        Command command = context.commands().find(arguments.getFirst());
        return command != null && command.has(Command.Flag.DENYOOM);
    }

    private Reply transact(Request request) {
        if (request.commands().stream().anyMatch(this::needsMemory) && context.isFull()) {
            return new Reply.Error("EXECABORT Transaction discarded because of: "
                    + RedisError.outOfMemory().getMessage());
        }
        for (Request.Watched watched : request.watched()) {
            if (!leader.watched.isUnmodified(watched.key(), watched.version() ^ leader.versionSalt, context.state())) {
                return Reply.NULL_ARRAY;
            }
        }
        return context.runAll(request.commands());
    }

    /** Returns the versions of the keys, 8 bytes each. */
    private Reply watch(Request request) {
        List<Bytes> keys = request.commands().getFirst();
        ByteBuffer versions = ByteBuffer.allocate(keys.size() * Long.BYTES);
        for (Bytes key : keys) {
            versions.putLong(leader.watched.watch(new DatabaseKey(request.database(), key), context.state())
                    ^ leader.versionSalt);
        }
        return new Reply.Encoded(Bytes.wrap(versions.array()));
    }

    private RequestResult cancel(Request request) {
        if (!isLocal) {
            return UNKNOWN_REQUEST; // Only this node's clients are queued here; other nodes may use the same request
            // numbers.
        } else if (leader.waiters.remove(request.number()) != null) {
            leader.onUnblocked(request.number());
            return new RequestResult(encode(Reply.NULL_ARRAY, request), Keyspace.NEVER, null, 0);
        }
        boolean isServed = leader.uncommitted.contains(request.number()) || served.containsKey(request.number());
        return isServed ? RequestResult.OUT_OF_BAND : UNKNOWN_REQUEST;
    }

    /**
     * Queues a blocked request of this node. Another node keeps its blocked requests itself and retries them, so that nothing is popped
     * for the clients of a node that has failed.
     */
    private RequestResult await(Request request, Reply.Waiting waiting) {
        long timeoutMillis = waiting.untilMillis() == Keyspace.NEVER
                ? Keyspace.NEVER
                : Math.max(1, waiting.untilMillis() - context.nowMillis());
        RequestResult.Blocked blocked = new RequestResult.Blocked(
                waiting.keys(), waiting.again(), timeoutMillis, context.state().changes());
        if (!isLocal) {
            return new RequestResult(null, RequestResult.NOT_QUEUED, blocked, 0);
        }
        leader.waiters.add(request.number(), waiting);
        return new RequestResult(
                null, timeoutMillis, waiting.again().equals(request.commands().getFirst()) ? null : blocked, 0);
    }

    /** Serves the blocked requests whose keys have just changed. */
    void serveBlocked() {
        leader.waiters.serve(context, (number, reply) -> {
            served.put(number, reply);
            leader.onUnblocked(number);
        });
    }
}
