package org.uitto.replicated.internal.session;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;

/**
 * Detects retried commands during one term of leadership, so that each takes effect once (thesis §6.3). It checks the
 * committed commands, those that earlier leaders left uncommitted, and this leader's own uncommitted ones. Not
 * thread-safe.
 */
public final class Deduplicator {
    /** The proxy that has sent commands of one session in this term. */
    private static final class Sender {
        final ActorRef<ProxyInput> proxy;
        long latestAttempt;

        /** One more than the highest number that was admitted. */
        long endNumber;

        Sender(ActorRef<ProxyInput> proxy) {
            this.proxy = proxy;
        }
    }

    private final ToLongFunction<ActorRef<?>> owners;
    private final Sessions sessions;
    private final ReplyBatcher replies;
    private final Supplier<Set<CommandKey>> handledHere;

    // The uncommitted commands and sessions of earlier leaders, and the proxies that have retried these commands.
    private final Set<CommandKey> inherited;
    private final Map<Long, Long> inheritedSessions;
    private final Map<CommandKey, ActorRef<ProxyInput>> retriedBy = new HashMap<>();

    private final Map<Long, Sender> senders = new HashMap<>();
    /** This leader's uncommitted commands when the current batch arrived; empty unless the batch is a retry. */
    private Set<CommandKey> inFlight = Set.of();

    /**
     * @param speculative the uncommitted part of the log when the leadership began
     * @param sessions the committed sessions
     * @param handledHere supplies the commands that this leader has handled and that are not committed yet
     * @param owners identifies a proxy, see {@link ProxyAddress#ownerOf}
     */
    public Deduplicator(
            SpeculativeState<?> speculative,
            Sessions sessions,
            ReplyBatcher replies,
            Supplier<Set<CommandKey>> handledHere,
            ToLongFunction<ActorRef<?>> owners) {
        this.owners = owners;
        this.inherited = new HashSet<>(speculative.commands());
        this.inheritedSessions = new HashMap<>(speculative.sessions());
        this.sessions = sessions;
        this.replies = replies;
        this.handledHere = handledHere;
    }

    /**
     * Returns whether the commands of {@code batch} should be handled. A batch that arrives out of order is dropped,
     * because its commands may have been retried and handled since; the proxy retries it.
     *
     * <p>A session's id is a log index, which another history of the group may have given to another proxy. That proxy
     * gets {@code SessionUnknown}, and opens a new session.
     */
    public boolean admit(CommandBatch batch, long timeMillis) {
        BatchHeader header = batch.header();
        long session = header.session();
        Sender sender = senders.get(session);
        if ((sender == null || !sender.proxy.equals(batch.proxy())) && !isOwner(batch.proxy(), session, sender)) {
            return refuse(batch);
        } else if (sender != null && header.attempt() <= sender.latestAttempt) {
            return false;
        } else if (!sessions.contains(session, timeMillis) && !inheritedSessions.containsKey(session)) {
            return refuse(batch);
        } else if (!header.isRetry() && reusesNumber(batch, sender)) {
            return refuse(batch);
        }
        if (sender == null) {
            sender = new Sender(batch.proxy());
            senders.put(session, sender);
        }
        sender.latestAttempt = header.attempt();
        sender.endNumber = Math.max(
                sender.endNumber, header.firstNumber() + batch.payload().count());
        inFlight = header.isRetry() ? handledHere.get() : Set.of();
        return true;
    }

    private boolean refuse(CommandBatch batch) {
        replies.tell(batch.proxy(), new SessionUnknown(batch.header().attempt()));
        return false;
    }

    /** A session without a recorded owner belongs to the first proxy that uses it in this term. */
    private boolean isOwner(ActorRef<ProxyInput> proxy, long session, @Nullable Sender sender) {
        long owner = sender != null
                ? owners.applyAsLong(sender.proxy)
                : inheritedSessions.getOrDefault(session, sessions.ownerOf(session));
        return owner == ProxyAddress.NO_OWNER || owner == owners.applyAsLong(proxy);
    }

    /**
     * Whether a batch that its proxy sends for the first time has a number that the session has used. Then two proxies share a session whose
     * owner is not recorded, and proposing the command would put a duplicate into the log.
     */
    private boolean reusesNumber(CommandBatch batch, @Nullable Sender sender) {
        long session = batch.header().session();
        long first = batch.header().firstNumber();
        if (inherited.isEmpty()
                && !sessions.hasReached(session, first)
                && (sender == null || first >= sender.endNumber)) {
            return false;
        }
        Set<CommandKey> proposed = sender == null || first >= sender.endNumber ? Set.of() : handledHere.get();
        return LongStream.range(first, first + batch.payload().count()).anyMatch(number -> {
            CommandKey key = new CommandKey(session, number);
            return sessions.isAcknowledged(session, number)
                    || sessions.reply(session, number).isPresent()
                    || inherited.contains(key)
                    || proposed.contains(key);
        });
    }

    /**
     * Returns whether a retried command was already handled by this or an earlier leader. If so, it gets its reply now
     * or when it is committed.
     */
    public boolean isDuplicate(CommandKey command, ActorRef<ProxyInput> proxy) {
        Optional<byte[]> reply = sessions.reply(command.session(), command.number());
        if (reply.isPresent()) {
            replies.add(proxy, CommandResult.ofCommitted(command.number(), reply.get()));
            return true;
        } else if (inherited.contains(command)) {
            retriedBy.put(command, proxy);
            return true;
        }
        return inFlight.contains(command) || sessions.isAcknowledged(command.session(), command.number());
    }

    /** Records that a session opened under an earlier leader is committed. */
    public void onInheritedCommitted(long session) {
        inheritedSessions.remove(session); // From now on, the committed sessions determine whether it is still valid.
    }

    /** Records that a command of an earlier leader is committed. */
    public void onInheritedCommitted(CommandEntry command) {
        inherited.remove(command.key());
        ActorRef<ProxyInput> retrier = retriedBy.remove(command.key());
        if (retrier != null) {
            replies.add(
                    retrier,
                    CommandResult.ofCommitted(command.number(), command.reply().orElse(new byte[0])));
        }
    }

    /** Removes the senders of expired sessions, if there are more senders than there can be sessions. */
    public void removeExpired(int maxSessions, long timeMillis) {
        if (senders.size() > 2L * maxSessions) {
            senders.keySet().removeIf(session -> !sessions.contains(session, timeMillis));
        }
    }
}
