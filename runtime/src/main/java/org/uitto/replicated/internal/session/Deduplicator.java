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
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Sending;

/**
 * What one term of leadership knows of commands that may be sent again, so that each takes effect once (thesis §6.3): those that
 * are committed, those that earlier leaders have left uncommitted, and those that this one has under way. Not thread-safe.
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
    private final ReplyBatcher answers;
    private final Supplier<Set<CommandKey>> handledHere;

    // What earlier leaders have left that is not committed yet, and who has asked for commands of it again.
    private final Set<CommandKey> inherited;
    private final Map<Long, Long> inheritedSessions;
    private final Map<CommandKey, ActorRef<ProxyInput>> askedAgain = new HashMap<>();

    private final Map<Long, Sender> senders = new HashMap<>();
    /** What this leadership had under way when the present batch came, if that brings anything again. */
    private Set<CommandKey> underWay = Set.of();

    /**
     * @param ahead what the log held beyond what is committed when the leadership began
     * @param sessions the committed ones
     * @param handledHere names the commands that this leadership has handled and that are not committed
     * @param owners identifies a proxy, see {@link ProxyAddress#ownerOf}
     */
    public Deduplicator(
            SpeculativeState<?> ahead,
            Sessions sessions,
            ReplyBatcher answers,
            Supplier<Set<CommandKey>> handledHere,
            ToLongFunction<ActorRef<?>> owners) {
        this.owners = owners;
        this.inherited = new HashSet<>(ahead.commands());
        this.inheritedSessions = new HashMap<>(ahead.sessions());
        this.sessions = sessions;
        this.answers = answers;
        this.handledHere = handledHere;
    }

    /**
     * Whether the commands of {@code batch} are to be handled. Not those of a message that comes late: what is in it may have
     * been sent and handled again since. The proxy sends it again.
     *
     * <p>A session's id is a log index, which another history of the group may have given to another proxy. That proxy is told that its
     * session is unknown, and opens a new one.
     */
    public boolean admit(CommandBatch batch, long timeMillis) {
        Sending sending = batch.sending();
        long session = sending.session();
        Sender sender = senders.get(session);
        if ((sender == null || !sender.proxy.equals(batch.proxy())) && !isOwner(batch.proxy(), session, sender)) {
            return refuse(batch);
        } else if (sender != null && sending.attempt() <= sender.latestAttempt) {
            return false;
        } else if (!sessions.contains(session, timeMillis) && !inheritedSessions.containsKey(session)) {
            return refuse(batch);
        } else if (!sending.again() && reusesNumber(batch, sender)) {
            return refuse(batch);
        }
        if (sender == null) {
            sender = new Sender(batch.proxy());
            senders.put(session, sender);
        }
        sender.latestAttempt = sending.attempt();
        sender.endNumber = Math.max(
                sender.endNumber, sending.firstNumber() + batch.payload().count());
        underWay = sending.again() ? handledHere.get() : Set.of();
        return true;
    }

    private static boolean refuse(CommandBatch batch) {
        batch.proxy().tell(new SessionUnknown(batch.sending().attempt()));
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
        long session = batch.sending().session();
        long first = batch.sending().firstNumber();
        if (inherited.isEmpty()
                && !sessions.hasReached(session, first)
                && (sender == null || first >= sender.endNumber)) {
            return false;
        }
        Set<CommandKey> proposed = sender == null || first >= sender.endNumber ? Set.of() : handledHere.get();
        return LongStream.range(first, first + batch.payload().count()).anyMatch(number -> {
            CommandKey key = new CommandKey(session, number);
            return sessions.isAnswered(session, number)
                    || sessions.reply(session, number).isPresent()
                    || inherited.contains(key)
                    || proposed.contains(key);
        });
    }

    /**
     * Whether a command that was sent again has been handled before, here or by an earlier leader. It is answered then, now or
     * when it is committed.
     */
    public boolean isKnown(CommandKey command, ActorRef<ProxyInput> proxy) {
        Optional<byte[]> reply = sessions.reply(command.session(), command.number());
        if (reply.isPresent()) {
            answers.add(proxy, Answer.ofCommitted(command.number(), reply.get()));
            return true;
        } else if (inherited.contains(command)) {
            askedAgain.put(command, proxy);
            return true;
        }
        return underWay.contains(command) || sessions.isAnswered(command.session(), command.number());
    }

    /** A session that was begun under an earlier leader is committed. */
    public void inheritedCommitted(long session) {
        inheritedSessions.remove(session); // From here on the committed sessions tell whether it still counts.
    }

    /** A command of an earlier leader is committed. */
    public void inheritedCommitted(CommandEntry command) {
        inherited.remove(command.key());
        ActorRef<ProxyInput> asker = askedAgain.remove(command.key());
        if (asker != null) {
            answers.add(
                    asker, Answer.ofCommitted(command.number(), command.reply().orElse(new byte[0])));
        }
    }

    /** Sessions that are over send nothing any more. Looks for them if it remembers more than there can be. */
    public void forgetEnded(int maxSessions, long timeMillis) {
        if (senders.size() > 2L * maxSessions) {
            senders.keySet().removeIf(session -> !sessions.contains(session, timeMillis));
        }
    }
}
