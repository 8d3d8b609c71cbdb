package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.replica.Request;
import org.uitto.samples.redis.replica.RequestResult;
import org.uitto.samples.redis.server.RequestBatcher.BatchOutcome;
import org.uitto.samples.redis.types.Keyspace;

/**
 * Tracks the requests to the store until each has a reply, which comes immediately, after blocking, or from another
 * leader.
 *
 * <p>Confined to the {@link RedisServer}'s thread.
 */
final class PendingRequests {
    private static final Logger LOG = LoggerFactory.getLogger(PendingRequests.class);

    private static final Reply UNBLOCKED = new Reply.Error("UNBLOCKED client unblocked via CLIENT UNBLOCK");
    private static final Reply DISPLACED = new Reply.Error(
            "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)");

    private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

    /** Effectively forever, without overflowing in nanoseconds. */
    private static final long CENTURY_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    private final RedisServer server;

    /**
     * The requests whose reply comes later, by number, and the replies that arrived before their request was registered
     * here.
     */
    private final Map<Long, PendingRequest> awaited = new HashMap<>();

    private final Map<Long, Reply> earlyReplies = new HashMap<>();

    /**
     * The blocked requests that a loss of leadership dropped before they were registered here; true if the request is
     * known to have had no effect.
     */
    private final Map<Long, Boolean> lostEarly = new HashMap<>();

    /** The requests that were blocked on this node, and must be redirected once the new leader is known. */
    private final Set<PendingRequest> displaced = new LinkedHashSet<>();

    private long nextNumber = 1;

    PendingRequests(RedisServer server) {
        this.server = server;
    }

    /** Sends a request to a group of the store. The client gets the reply in request order. */
    PendingRequest send(
            Client client,
            int group,
            Request.Kind kind,
            List<List<Bytes>> requested,
            List<Request.Watched> watched,
            boolean isReading) {
        Request request = new Request(nextNumber++, client.isResp3, client.database, kind, requested, watched, false);
        PendingRequest pending = new PendingRequest(client, request, group);
        client.pending.add(pending);
        if (group != 0) {
            client.lastOutsideFirstGroup = pending;
        }
        batcherOf(group).add(pending, request, isReading);
        return pending;
    }

    /** Runs a command on the first group once all earlier requests of the client, in any group, have completed. */
    PendingRequest sendInOrder(Client client, List<Bytes> arguments) {
        if (client.lastOutsideFirstGroup == null) {
            return send(client, 0, Request.Kind.COMMAND, List.of(arguments), List.of(), false);
        }
        Request request = Request.command(nextNumber++, client.isResp3, arguments);
        PendingRequest pending = new PendingRequest(client, request, 0);
        pending.whenFirst = () -> batcherOf(0).add(pending, request, false);
        client.pending.add(pending);
        client.lastOutsideFirstGroup = pending;
        return pending;
    }

    private RequestBatcher batcherOf(int group) {
        return server.store().batcher(group);
    }

    private LocalWaiters waitersOf(PendingRequest pending) {
        return server.store().waiters(pending.group);
    }

    /** Sends a blocked request to the leader again. */
    void resend(PendingRequest pending) {
        if (pending.request != null) {
            pending.request = pending.request.retry(
                    pending.blocked == null ? pending.request.commands().getFirst() : pending.blocked.again());
            batcherOf(pending.group).add(pending, pending.request, false);
        }
    }

    void onBatchOutcome(int group, BatchOutcome outcome) {
        List<PendingRequest> requests = outcome.batch().requests;
        Set<Client> changed = new LinkedHashSet<>();
        if (outcome.answers() == null) {
            onBatchFailed(group, outcome);
        } else {
            int executed = outcome.answers().answers().size();
            if (executed < requests.size()) {
                batcherOf(group).retryFrom(outcome.batch(), executed);
            }
            for (int i = 0; i < executed; i++) {
                PendingRequest pending = requests.get(i);
                try {
                    onResult(pending, outcome.answers().answers().get(i));
                } catch (RuntimeException e) {
                    server.onClientFailure(pending.client, e);
                }
                changed.add(pending.client);
            }
        }
        batcherOf(group).onCompleted(outcome.batch());
        changed.forEach(server::resume);
    }

    private void onResult(PendingRequest pending, RequestResult result) {
        Request request = pending.request;
        if (request == null) {
            return;
        } else if (request.kind() == Request.Kind.GIVE_UP) {
            onCancelResult(pending.client, request.number(), result);
            return;
        }
        pending.micros += result.micros();
        Reply reply = result.reply() == null ? earlyReplies.remove(request.number()) : result.reply();
        if (reply != null) {
            complete(pending, reply);
            return;
        }
        if (result.blocked() != null) {
            pending.blocked = result.blocked();
        }
        Boolean isKnown = lostEarly.remove(request.number());
        if (result.waitMillis() == RequestResult.NOT_QUEUED
                && result.blocked() != null
                && !server.cluster().isCluster()) {
            awaitLocally(pending, result.blocked().timeoutMillis());
            return;
        }
        waitersOf(pending).remove(pending);
        if (result.waitMillis() == RequestResult.NOT_QUEUED && !server.cluster().isCluster()) {
            complete(pending, DISPLACED); // A leader of release 0.2 does not describe the wait.
        } else if (isKnown != null && !isKnown) {
            server.close(pending.client);
        } else if (isKnown != null || result.waitMillis() == RequestResult.NOT_QUEUED) {
            setDeadline(pending, result.waitMillis());
            displace(pending, isKnown != null);
            redirectDisplaced();
        } else {
            await(pending, request, result.waitMillis());
        }
    }

    private void onCancelResult(Client client, long number, RequestResult result) {
        if (result.reply() != null) {
            PendingRequest pending = awaited.remove(number);
            if (pending != null) {
                complete(pending, timeoutReply(pending));
            }
        } else if (result.waitMillis() == RequestResult.NOT_QUEUED && awaited.remove(number) != null) {
            server.close(client); // The leader does not know the request: a previous leader served or lost it.
        }
    }

    private static Reply timeoutReply(PendingRequest pending) {
        return pending.isUnblocked ? UNBLOCKED : Reply.NULL_ARRAY;
    }

    private void await(PendingRequest pending, Request request, long waitMillis) {
        awaited.put(request.number(), pending);
        startTimer(pending, waitMillis);
    }

    private void awaitLocally(PendingRequest pending, long waitMillis) {
        waitersOf(pending).add(pending);
        startTimer(pending, waitMillis);
    }

    private void startTimer(PendingRequest pending, long waitMillis) {
        setDeadline(pending, waitMillis);
        if (pending.client.isClosed) {
            cancel(pending);
        } else if (pending.deadlineNanos != 0) {
            onTimer(pending);
        }
    }

    private static void setDeadline(PendingRequest pending, long waitMillis) {
        boolean isLimited = waitMillis != Keyspace.NEVER && waitMillis != RequestResult.NOT_QUEUED;
        if (isLimited && pending.deadlineNanos == 0) { // Keep the deadline from an earlier wait under another leader.
            pending.deadlineNanos =
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMillis, CENTURY_MILLIS));
        }
    }

    /** Cancels the wait if the deadline has passed, or else sets the timer, for at most a day at a time. */
    private void onTimer(PendingRequest pending) {
        long leftNanos = pending.deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
            cancel(pending);
        } else if (pending.reply == null) {
            if (pending.timer != null) {
                pending.timer.cancel(false);
            }
            pending.timer = server.schedule(Duration.ofNanos(Math.min(leftNanos, DAY_NANOS)), () -> onTimer(pending));
        }
    }

    /** Cancels the wait of {@code pending}, unless it already has a reply. */
    void cancel(PendingRequest pending) {
        LocalWaiters waiters = waitersOf(pending);
        if (waiters.isInFlight(pending) && !pending.client.isClosed) {
            pending.deadlineNanos = System.nanoTime(); // It times out if it blocks again.
        } else if (displaced.remove(pending) || waiters.contains(pending)) { // No leader holds it.
            onServed(pending, timeoutReply(pending));
        } else if (pending.request != null && awaited.containsKey(pending.request.number())) {
            Request request = Request.cancel(pending.request.number(), pending.request.isResp3());
            batcherOf(pending.group).add(new PendingRequest(pending.client, request, pending.group), request, false);
        }
    }

    private void complete(PendingRequest pending, Reply reply) {
        if (pending.reply != null) {
            return; // Its client has disconnected during a retry.
        }
        Client client = pending.client;
        pending.reply =
                pending.onReply == null ? reply : pending.onReply.apply(ReplyWriter.write(reply, pending.isResp3));
        if (pending.command != null) {
            server.statistics().executed(client, pending.command, pending.arguments, pending.reply, pending.micros);
        }
        if (pending.blocked != null) {
            waitersOf(pending).remove(pending);
        }
        if (pending.timer != null) {
            pending.timer.cancel(false);
        }
        if (client.stalledOn == pending) {
            client.stalledOn = null;
        }
    }

    /** See {@code ReplicatedRedis.Listener.served}. */
    void onServed(Map<Long, Reply> replies) {
        replies.forEach(this::onServed);
    }

    private void onServed(long number, Reply reply) {
        PendingRequest pending = awaited.remove(number);
        if (pending == null) {
            earlyReplies.put(number, reply);
        } else {
            onServed(pending, reply);
        }
    }

    private void onServed(PendingRequest pending, Reply reply) {
        complete(pending, reply);
        server.resume(pending.client);
    }

    private void onBatchFailed(int group, BatchOutcome outcome) {
        List<PendingRequest> requests = outcome.batch().requests;
        Throwable failure = outcome.failure() instanceof CompletionException wrapper && wrapper.getCause() != null
                ? wrapper.getCause()
                : outcome.failure();
        if (failure instanceof ReplicationException.Rejected && requests.size() > 1) {
            requests = batcherOf(group).retryIndividually(outcome.batch());
            failure = new ReplicationException.Overloaded(
                    "The command was not run, because the replies to its pipeline are too large. Send fewer commands at once.");
        } else if (!(failure instanceof ReplicationException known && known.isWithoutEffect())) {
            LOG.warn(
                    "The outcome of {} Redis requests is unknown; closing the connections of their clients: {}",
                    requests.size(),
                    String.valueOf(failure));
        }
        for (PendingRequest pending : requests) {
            boolean isCancellation = pending.request != null && pending.request.kind() == Request.Kind.GIVE_UP;
            Reply served =
                    pending.request == null || isCancellation ? null : earlyReplies.remove(pending.request.number());
            if (served != null) {
                onServed(pending, served);
            } else if (pending.request != null && isCancellation) {
                PendingRequest original = awaited.get(pending.request.number());
                if (original != null) {
                    original.timer =
                            server.schedule(Duration.ofSeconds(1), () -> onTimer(original)); // Retry the cancellation.
                }
            } else if (failure instanceof ReplicationException reason && reason.isWithoutEffect()) {
                complete(pending, toReply(reason));
                server.resume(pending.client);
            } else {
                server.close(
                        pending.client); // The outcome is unknown, which Redis clients infer from a lost connection.
                abandon(pending);
            }
        }
    }

    /**
     * Cancels the request of a closed client, so that it neither consumes data that others wait for nor leaks its
     * reply.
     */
    private void abandon(PendingRequest pending) {
        if (pending.request != null) {
            Request request = Request.cancel(pending.request.number(), pending.request.isResp3());
            PendingRequest rest = new PendingRequest(pending.client, request, pending.group);
            rest.deadlineNanos = System.nanoTime();
            awaited.put(request.number(), rest);
            cancel(rest);
        }
    }

    private static Reply toReply(ReplicationException failure) {
        String code = failure instanceof ReplicationException.NotLeader
                ? "CLUSTERDOWN The cluster is down: "
                : failure instanceof ReplicationException.Overloaded ? "TRYAGAIN " : "ERR ";
        return new Reply.Error(code + failure.getMessage());
    }

    /** See {@code ReplicatedRedis.Listener.leadershipLost}. */
    void onLeadershipLost(int group, long term, List<Long> waiting, List<Long> unknown) {
        server.cluster().of(group).onLeadershipLost(term);
        for (long number : waiting) {
            PendingRequest pending = awaited.remove(number);
            if (pending == null) {
                lostEarly.put(number, true);
            } else {
                displace(pending, true);
            }
        }
        for (long number : unknown) {
            PendingRequest pending = awaited.remove(number);
            if (pending == null) {
                lostEarly.put(number, false);
            } else {
                server.close(pending.client);
            }
        }
        redirectDisplaced();
    }

    /**
     * Marks a blocked request for a retry with the new leader, or for redirection to it. An {@code XREAD} from {@code $} is
     * not redirected, because it would lose its position.
     *
     * @param hasWaited whether it was blocked on this node
     */
    private void displace(PendingRequest pending, boolean hasWaited) {
        if (pending.client.isClosed || pending.request == null) {
            return;
        }
        if (hasWaited && pending.blocked != null && server.cluster().isCluster()) {
            onServed(pending, DISPLACED);
            return;
        }
        displaced.add(pending);
        if (pending.deadlineNanos != 0) {
            onTimer(pending);
        }
    }

    /** Retries or redirects the displaced requests whose leader is now known. */
    void redirectDisplaced() {
        for (PendingRequest pending : List.copyOf(displaced)) {
            GroupLeaderTracker leadership = server.cluster().of(pending.group);
            Request request = pending.request;
            if (!leadership.isKnown() || !displaced.remove(pending) || pending.client.isClosed || request == null) {
                continue;
            }
            if (leadership.isOwn() || !server.cluster().isCluster()) {
                resend(pending);
            } else {
                List<Bytes> arguments = request.commands().getFirst();
                int slot = server.store().slots().of(server.commands().of(arguments), arguments);
                onServed(pending, server.cluster().moved(slot).orElse(DISPLACED));
            }
        }
    }

    /** Returns the number of blocked clients. */
    long blocked() {
        return server.clients().stream().filter(this::isBlocked).count();
    }

    boolean isBlocked(Client client) {
        return client.stalledOn != null
                && client.stalledOn.request != null
                && (awaited.containsKey(client.stalledOn.request.number())
                        || displaced.contains(client.stalledOn)
                        || waitersOf(client.stalledOn).contains(client.stalledOn));
    }
}
