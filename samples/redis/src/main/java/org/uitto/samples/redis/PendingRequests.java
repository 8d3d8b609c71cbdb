package org.uitto.samples.redis;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.redis.RequestBatcher.BatchOutcome;

/**
 * What clients have asked the store, until each has its reply: at once, when something comes that it waits for, or from another leader.
 *
 * <p>Belongs to the {@link RedisServer}.
 */
final class PendingRequests {
    private static final Reply UNBLOCKED = new Reply.Error("UNBLOCKED client unblocked via CLIENT UNBLOCK");
    private static final Reply DISPLACED = new Reply.Error(
            "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)");

    /** For {@code XREAD}: the last entry that there is when it is asked. */
    private static final Bytes LATEST = Bytes.of("$");

    private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

    /** As good as for ever, and few enough nanoseconds. */
    private static final long CENTURY_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    private final RedisServer server;

    /** Those whose reply comes later, by their numbers, and replies that came before that was known. */
    private final Map<Long, PendingRequest> awaited = new HashMap<>();

    private final Map<Long, Bytes> early = new HashMap<>();

    /** Those for whom nothing will come, though that they wait is yet to be heard: whether anybody knows what has become of them. */
    private final Map<Long, Boolean> lostEarly = new HashMap<>();

    /** Those who have waited on this node, and must wait elsewhere when it is known where. */
    private final Set<PendingRequest> displaced = new LinkedHashSet<>();

    private long nextNumber = 1;

    PendingRequests(RedisServer server) {
        this.server = server;
    }

    /** Asks a group of the store. The reply goes to the client when its turn has come. */
    PendingRequest ask(
            Client client,
            int group,
            Request.Kind kind,
            List<List<Bytes>> requested,
            List<Request.Watched> watched,
            boolean isReading) {
        Request request = new Request(nextNumber++, client.isResp3, kind, requested, watched);
        PendingRequest question = new PendingRequest(client, request, group);
        client.pending.add(question);
        if (group != 0) {
            client.lastOutsideFirstGroup = question;
        }
        dispatchOf(group).add(question, request, isReading);
        return question;
    }

    /** Has the first group run a command once all is done that the client has asked before, of whichever group. */
    PendingRequest askInTurn(Client client, List<Bytes> arguments) {
        if (client.lastOutsideFirstGroup == null) {
            return ask(client, 0, Request.Kind.COMMAND, List.of(arguments), List.of(), false);
        }
        Request request = Request.command(nextNumber++, client.isResp3, arguments);
        PendingRequest question = new PendingRequest(client, request, 0);
        question.atItsTurn = () -> dispatchOf(0).add(question, request, false);
        client.pending.add(question);
        client.lastOutsideFirstGroup = question;
        return question;
    }

    private RequestBatcher dispatchOf(int group) {
        return server.store().dispatch(group);
    }

    void onAnswered(int group, BatchOutcome answered) {
        List<PendingRequest> questions = answered.batch().requests;
        Set<Client> changed = new LinkedHashSet<>();
        if (answered.answers() == null) {
            onUnanswered(group, answered);
        } else {
            for (int i = 0; i < questions.size(); i++) {
                PendingRequest question = questions.get(i);
                try {
                    onAnswer(question, answered.answers().answers().get(i));
                } catch (RuntimeException e) {
                    server.failed(question.client, e);
                }
                changed.add(question.client);
            }
        }
        dispatchOf(group).onCompleted(answered.batch());
        changed.forEach(server::goOn);
    }

    private void onAnswer(PendingRequest question, RequestResult answer) {
        Request request = question.request;
        if (request == null) {
            return;
        } else if (!answer.reply().isEmpty()) {
            if (request.kind() == Request.Kind.GIVE_UP) {
                onGivenUp(request.number(), answer.reply());
            } else {
                complete(question, answer.reply());
            }
        } else if (request.kind() != Request.Kind.GIVE_UP) {
            Bytes reply = early.remove(request.number());
            if (reply != null) {
                complete(question, reply);
                return;
            }
            Boolean isKnown = lostEarly.remove(request.number());
            if (isKnown != null && !isKnown) {
                server.close(question.client);
            } else if (isKnown != null || answer.waitMillis() == RequestResult.LEADER_ONLY) {
                limit(question, answer.waitMillis());
                displace(question, isKnown != null);
                release();
            } else {
                await(question, request, answer.waitMillis());
            }
        } else if (answer.waitMillis() == RequestResult.LEADER_ONLY && awaited.remove(request.number()) != null) {
            server.close(question.client); // The leader knows nothing of it: another has answered, or lost it.
        }
    }

    private void onGivenUp(long number, Bytes reply) {
        PendingRequest question = awaited.remove(number);
        if (question != null) {
            complete(question, question.isUnblocked ? ReplyWriter.write(UNBLOCKED, question.client.isResp3) : reply);
        }
    }

    private void await(PendingRequest question, Request request, long waitMillis) {
        awaited.put(request.number(), question);
        if (question.client.isClosed) {
            giveUp(question);
        } else if (waitMillis != Keyspace.NEVER) {
            limit(question, waitMillis);
            onTimer(question);
        }
    }

    private static void limit(PendingRequest question, long waitMillis) {
        boolean isLimited = waitMillis != Keyspace.NEVER && waitMillis != RequestResult.LEADER_ONLY;
        if (isLimited && question.untilNanos == 0) { // Else it has waited before, for another leader.
            question.untilNanos =
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMillis, CENTURY_MILLIS));
        }
    }

    /** Its time is over, or it is time to look again: no timer runs for longer than a day. */
    private void onTimer(PendingRequest question) {
        long leftNanos = question.untilNanos - System.nanoTime();
        if (leftNanos <= 0) {
            giveUp(question);
        } else if (question.reply == null) {
            if (question.timer != null) {
                question.timer.cancel(false);
            }
            question.timer = server.after(Duration.ofNanos(Math.min(leftNanos, DAY_NANOS)), () -> onTimer(question));
        }
    }

    /** Ends the wait for {@code question}, unless it has its reply already. */
    void giveUp(PendingRequest question) {
        if (displaced.remove(question)) { // No node leads that could be told.
            onServed(
                    question,
                    ReplyWriter.write(question.isUnblocked ? UNBLOCKED : Reply.NULL_ARRAY, question.client.isResp3));
        } else if (question.request != null && awaited.containsKey(question.request.number())) {
            Request request = Request.giveUp(question.request.number(), question.request.isResp3());
            dispatchOf(question.group)
                    .add(new PendingRequest(question.client, request, question.group), request, false);
        }
    }

    private void complete(PendingRequest question, Bytes reply) {
        Client client = question.client;
        if (question.request != null && question.request.kind() == Request.Kind.WATCH) {
            question.reply =
                    ReplyWriter.write(TransactionCommands.watched(client, question.request, reply), client.isResp3);
        } else {
            question.reply = reply;
            if (!question.command.isEmpty()) {
                server.statistics().calls.executed(question.command, reply);
            }
        }
        if (question.timer != null) {
            question.timer.cancel(false);
        }
        if (client.stalledOn == question) {
            client.stalledOn = null;
        }
    }

    /** See {@link ReplicatedRedis.Listener#served}. */
    void onServed(Map<Long, Bytes> replies) {
        replies.forEach(this::onServed);
    }

    private void onServed(long number, Bytes reply) {
        PendingRequest question = awaited.remove(number);
        if (question == null) {
            early.put(number, reply);
        } else {
            onServed(question, reply);
        }
    }

    private void onServed(PendingRequest question, Bytes reply) {
        complete(question, reply);
        server.goOn(question.client);
    }

    private void onUnanswered(int group, BatchOutcome answered) {
        List<PendingRequest> questions = answered.batch().requests;
        Throwable failure = answered.failure() instanceof CompletionException wrapper && wrapper.getCause() != null
                ? wrapper.getCause()
                : answered.failure();
        if (failure instanceof ReplicationException.Rejected && questions.size() > 1) {
            dispatchOf(group).retryIndividually(answered.batch());
            return;
        }
        for (PendingRequest question : questions) {
            boolean isGivingUp = question.request != null && question.request.kind() == Request.Kind.GIVE_UP;
            Bytes served = question.request == null || isGivingUp ? null : early.remove(question.request.number());
            if (served != null) {
                onServed(question, served);
            } else if (question.request != null && isGivingUp) {
                PendingRequest asked = awaited.get(question.request.number());
                if (asked != null) {
                    asked.timer = server.after(Duration.ofSeconds(1), () -> onTimer(asked)); // Once more.
                }
            } else if (failure instanceof ReplicationException reason && reason.isWithoutEffect()) {
                complete(question, ReplyWriter.write(inWords(reason), question.client.isResp3));
                server.goOn(question.client);
            } else {
                server.close(
                        question.client); // It may have happened, or may yet: that is what a lost connection means.
                forsake(question);
            }
        }
    }

    /** Nobody is there any more for what comes of it: it must not take what others wait for, nor its reply stay here. */
    private void forsake(PendingRequest question) {
        if (question.request != null) {
            Request request = Request.giveUp(question.request.number(), question.request.isResp3());
            PendingRequest rest = new PendingRequest(question.client, request, question.group);
            rest.untilNanos = System.nanoTime();
            awaited.put(request.number(), rest);
            giveUp(rest);
        }
    }

    private static Reply inWords(ReplicationException failure) {
        String code = failure instanceof ReplicationException.NotLeader
                ? "CLUSTERDOWN The cluster is down: "
                : failure instanceof ReplicationException.Overloaded ? "TRYAGAIN " : "ERR ";
        return new Reply.Error(code + failure.getMessage());
    }

    /** See {@link ReplicatedRedis.Listener#leadershipLost}. */
    void onLost(int group, long term, List<Long> waiting, List<Long> unknown) {
        server.cluster().of(group).lost(term);
        for (long number : waiting) {
            PendingRequest question = awaited.remove(number);
            if (question == null) {
                lostEarly.put(number, true);
            } else {
                displace(question, true);
            }
        }
        for (long number : unknown) {
            PendingRequest question = awaited.remove(number);
            if (question == null) {
                lostEarly.put(number, false);
            } else {
                server.close(question.client);
            }
        }
        release();
    }

    /**
     * It must wait elsewhere, unless its time is over, or it wants what comes after a moment that has passed.
     *
     * @param hasWaited whether it has here
     */
    private void displace(PendingRequest question, boolean hasWaited) {
        if (question.client.isClosed || question.request == null) {
            return;
        }
        List<Bytes> arguments = question.request.commands().get(0);
        if (hasWaited && arguments.get(0).is("XREAD") && arguments.contains(LATEST)) {
            onServed(question, ReplyWriter.write(DISPLACED, question.client.isResp3));
            return;
        }
        displaced.add(question);
        if (question.untilNanos != 0) {
            onTimer(question);
        }
    }

    /** Sends those on who waited here, if it is known where to. */
    void release() {
        for (PendingRequest question : List.copyOf(displaced)) {
            Leadership leadership = server.cluster().of(question.group);
            Request request = question.request;
            if (!leadership.isKnown() || !displaced.remove(question) || question.client.isClosed || request == null) {
                continue;
            }
            if (leadership.isOwn()) {
                dispatchOf(question.group).add(question, request, false);
            } else {
                List<Bytes> arguments = request.commands().get(0);
                int slot = server.store().slots().of(server.commands().of(arguments), arguments);
                Reply moved = server.cluster().moved(slot).orElse(DISPLACED);
                onServed(question, ReplyWriter.write(moved, question.client.isResp3));
            }
        }
    }

    /** How many clients wait for something to come. */
    long blocked() {
        return server.clients().stream().filter(this::isBlocked).count();
    }

    boolean isBlocked(Client client) {
        return client.stalledOn != null
                && client.stalledOn.request != null
                && (awaited.containsKey(client.stalledOn.request.number()) || displaced.contains(client.stalledOn));
    }
}
