package org.uitto.replicated.internal.session;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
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
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.SessionReplyCache;
import org.uitto.replicated.internal.protocol.StoredReply;

/**
 * Detects retried commands during one term of leadership, so that each is handled once (thesis §6.3). The entries of earlier leaders must
 * be applied before it is used. Not thread-safe.
 */
public final class Deduplicator {

    /** The time without a batch after which the results that a session holds in memory are dropped. */
    public static final Duration IDLE_TIME = Duration.ofMinutes(1);

    private final ToLongFunction<ActorRef<?>> owners;
    private final Sessions sessions;
    private final ReplyBatcher replies;
    private final Supplier<Set<CommandKey>> unanswered;
    private final Map<Long, LeaderSession> senders = new LinkedHashMap<>();

    /** Caches the result of {@link #unanswered} for the current batch. */
    private @Nullable Set<CommandKey> inFlight;

    /**
     * @param sessions the committed sessions
     * @param unanswered supplies the commands that this leader has handled and not answered yet
     * @param owners identifies a proxy, see {@link ProxyAddress#ownerOf}
     */
    public Deduplicator(
            Sessions sessions,
            ReplyBatcher replies,
            Supplier<Set<CommandKey>> unanswered,
            ToLongFunction<ActorRef<?>> owners) {
        this.owners = owners;
        this.sessions = sessions;
        this.replies = replies;
        this.unanswered = unanswered;
    }

    /**
     * Queues {@code batch} in its session, and returns that; null if the batch is refused or repeated.
     *
     * <p>A session's id is a log index, which another history of the group may have given to another proxy. That proxy
     * gets {@code SessionUnknown}, and opens a new session.
     */
    public @Nullable LeaderSession admit(CommandBatch batch, long timeMillis) {
        BatchHeader header = batch.header();
        long session = header.session();
        LeaderSession sender = senders.get(session);
        if ((sender == null || !sender.proxy.equals(batch.proxy())) && !isOwner(batch.proxy(), session, sender)) {
            return refuse(batch);
        } else if (sender != null && header.attempt() == sender.latestAttempt) {
            return null;
        } else if (!sessions.contains(session, timeMillis) || reusesNumber(batch, sender)) {
            return refuse(batch);
        }
        if (sender == null) {
            sender = new LeaderSession(batch.proxy());
            senders.put(session, sender);
        }
        sender.add(batch);

        return sender;
    }

    /** Returns the progress of {@code session}; null unless it is open and has sent commands in this term. */
    public @Nullable LeaderSession find(long session, long timeMillis) {
        return sessions.contains(session, timeMillis) ? senders.get(session) : null;
    }

    private @Nullable LeaderSession refuse(CommandBatch batch) {
        replies.tell(batch.proxy(), new SessionUnknown(batch.header().attempt()));
        return null;
    }

    /** A session without a recorded owner belongs to the first proxy that uses it in this term. */
    private boolean isOwner(ActorRef<ProxyInput> proxy, long session, @Nullable LeaderSession sender) {
        long owner = sender != null ? owners.applyAsLong(sender.proxy) : sessions.ownerOf(session);
        return owner == ProxyAddress.NO_OWNER || owner == owners.applyAsLong(proxy);
    }

    /**
     * Whether a batch that its proxy has sent only once has a number that the session has used. Then two proxies share a session whose
     * owner is not recorded, and one would get the replies of the other.
     */
    private boolean reusesNumber(CommandBatch batch, @Nullable LeaderSession sender) {
        BatchHeader header = batch.header();
        long session = header.session();
        long first = header.firstNumber();
        return !header.isRetry()
                && (sender == null || header.attempt() > sender.latestAttempt)
                && sessions.hasReached(session, first)
                && LongStream.range(first, first + batch.payload().count())
                        .anyMatch(number -> sessions.isAcknowledged(session, number)
                                || sessions.reply(session, number).isPresent());
    }

    /** Starts the calls of {@link #isDuplicate} for one batch. */
    public void beginBatch() {
        inFlight = null;
    }

    /**
     * Returns whether a command was already handled by this or an earlier leader, or given up by its proxy. If the proxy needs the
     * original result, it gets it now or when that is ready.
     */
    public boolean isDuplicate(LeaderSession sender, CommandOrigin origin) {
        long session = origin.header().session();
        long number = origin.number();
        if (!sender.hasPassed(number) && !sessions.hasReached(session, number)) {
            return false;
        } else if (number < sender.firstUnanswered() || sessions.isAcknowledged(session, number)) {
            return true;
        }
        ReadOnlyResult kept = sender.results().get(number);
        if (kept != null) {
            kept.attempt = Math.max(kept.attempt, origin.header().attempt());
        }
        inFlight = inFlight == null ? unanswered.get() : inFlight;
        if (inFlight.contains(origin.key())) {
            return true;
        }
        Optional<byte[]> reply = sessions.reply(session, number);
        if (kept != null) {
            replies.add(origin.proxy(), kept.toResult());
        } else if (reply.isEmpty() && !sender.hasPassed(number)) {
            return false; // The later commands in the log are for other entities.
        } else {
            // Without a reply, its result was dropped.
            replies.add(origin.proxy(), StoredReply.toResult(number, reply.orElseGet(SessionReplyCache::evicted)));
        }
        return true;
    }

    /** Returns the sessions that have sent commands in this term. */
    public Collection<LeaderSession> senders() {
        return senders.values();
    }

    /** Records that an erasure has been proposed. */
    public void onErasure() {
        senders.values().forEach(sender -> sender.results().onErasure());
    }

    /** Frees the memory of the sessions that were idle since the last call. Returns whether others remain, for a later call. */
    public boolean freeIdle() {
        senders.keySet().removeIf(session -> !sessions.contains(session, sessions.timeMillis()));
        boolean hasActive = false;
        for (LeaderSession sender : senders.values()) {
            hasActive |= !sender.freeIfIdle();
        }
        return hasActive;
    }
}
