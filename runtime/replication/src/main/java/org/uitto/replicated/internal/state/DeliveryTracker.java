package org.uitto.replicated.internal.state;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.RemoteFlush;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.ReplyBatcher;

/**
 * Tracks, for one term of leadership, how far messages have been delivered on each path to their recipients: replies through a proxy, and
 * direct messages to another actor system. Not thread-safe.
 */
public final class DeliveryTracker {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /** After this many checks without a response, nothing waits for a path: a client that has crashed must not block an actor. */
    private static final int CHECKS_UNTIL_UNREACHABLE = 8;

    private static final int CHECKS_UNTIL_FORGOTTEN = 40;

    /** A path on which messages arrive in the order of their positions. */
    abstract class Path {
        long sent;
        private long requested;
        private long delivered;
        private LongPredicate isDeliveredEarly = _ -> false;
        private int silentChecks;
        private long received;

        /** The first position that has arrived since each check of the current silence, by the number of that check. */
        private final TreeMap<Long, Long> arrivals = new TreeMap<>();

        /** Asks for a confirmation up to {@link #sent}. */
        abstract void request(boolean holdsEffects);

        /** Returns whether the message at {@code position} has been delivered. If not, {@link #sendRequests} asks for it. */
        boolean hasDelivered(long position) {
            if (position <= delivered
                    || isDeliveredEarly.test(position)
                    || (silentChecks >= CHECKS_UNTIL_UNREACHABLE && !isRecent(position))) {
                return true;
            }
            if (position > requested) {
                awaited.add(this);
            }
            return false;
        }

        /** A command that arrives during a silence gets the full wait, because the connection may have just recovered. */
        private boolean isRecent(long position) {
            Map.Entry<Long, Long> oldest = arrivals.higherEntry(checkCount - CHECKS_UNTIL_UNREACHABLE);
            return oldest != null && position >= oldest.getValue();
        }

        void onReceived(long last) {
            received = Math.max(received, sent);
            if (last > received && silentChecks > 0) {
                arrivals.headMap(checkCount - CHECKS_UNTIL_UNREACHABLE).clear();
                arrivals.putIfAbsent(checkCount, received + 1); // Includes any batch that this one has overtaken.
                silentChecks = Math.min(silentChecks, CHECKS_UNTIL_UNREACHABLE);
            }
            received = Math.max(received, last);
        }

        /** Returns whether there is nothing to wait for any more. */
        boolean isSettled() {
            return isSettledUpTo(sent);
        }

        boolean isSettledUpTo(long position) {
            return position <= delivered || silentChecks >= CHECKS_UNTIL_FORGOTTEN;
        }

        void onDelivered(long position) {
            delivered = Math.max(delivered, position);
            silentChecks = 0;
        }
    }

    /** The replies of one session, by command number. */
    private final class ThroughProxy extends Path {
        private final ActorRef<ProxyInput> proxy;
        private final long session;

        ThroughProxy(ActorRef<ProxyInput> proxy, long session) {
            this.proxy = proxy;
            this.session = session;
        }

        @Override
        void request(boolean holdsEffects) {
            replies.tell(proxy, new RequestAcknowledgement(term, session, sent, holdsEffects));
        }

        @Override
        public String toString() {
            return proxy.path().toString();
        }
    }

    /** The messages of side effects to one actor system, by the number of the side effect. */
    private final class Direct extends Path {
        private final Address address;

        Direct(Address address) {
            this.address = address;
        }

        @Override
        void request(boolean holdsEffects) {
            ActorRef<ReplicaInput> self = context.getSelf();
            ReplicaInput flushed = new ReplicaInput.Flushed(term, address, sent);
            var _ = RemoteFlush.start(context, address).thenAccept(hasArrived -> {
                if (hasArrived) {
                    self.tell(flushed);
                }
            });
        }

        @Override
        public String toString() {
            return address.toString();
        }
    }

    private final long term;
    private final ReplyBatcher replies;
    private final ActorContext<ReplicaInput> context;

    /** By session or address. */
    private final Map<Object, Path> paths = new LinkedHashMap<>();

    private final Set<Path> awaited = new LinkedHashSet<>();
    private boolean isCheckScheduled;
    private long checkCount;

    DeliveryTracker(long term, ReplyBatcher replies, ActorContext<ReplicaInput> context) {
        this.term = term;
        this.replies = replies;
        this.context = context;
    }

    /** Returns the path of the reply to the command of {@code origin}. */
    Path throughProxy(CommandOrigin origin) {
        long session = origin.header().session();
        return paths.computeIfAbsent(session, _ -> new ThroughProxy(origin.proxy(), session));
    }

    /** Returns whether the messages of the first {@code stepCount} side effects have reached the actor system at {@code address}. */
    boolean haveArrived(Address address, long stepCount) {
        Path path = paths.computeIfAbsent(address, _ -> new Direct(address));
        path.sent = Math.max(path.sent, stepCount);
        return path.hasDelivered(stepCount);
    }

    /** Records the arrival of a proxy's commands. */
    void onBatch(ReplicaInput.CommandBatch batch) {
        Path path = paths.get(batch.header().session());
        if (path != null) {
            path.onReceived(batch.header().firstNumber() + batch.payload().count() - 1);
        }
    }

    /** Handles a proxy's acknowledgement. */
    public void onAcknowledged(ReplicaInput.Acknowledgement acknowledgement) {
        onDelivered(acknowledgement.session(), acknowledgement.firstUnanswered() - 1);
        Path path = paths.get(acknowledgement.session());
        if (path != null) {
            path.isDeliveredEarly = acknowledgement::covers;
        }
    }

    /** Handles the end of a flush. */
    public void onFlushed(ReplicaInput.Flushed flushed) {
        if (flushed.term() == term) {
            onDelivered(flushed.address(), flushed.stepCount());
        }
    }

    private void onDelivered(Object key, long position) {
        Path path = paths.get(key);
        if (path != null) {
            path.onDelivered(position);
        }
    }

    /** Sends the pending replies, and then asks for the confirmations that side effects or replies wait for. */
    void sendRequests() {
        replies.send();
        for (Path path : awaited) {
            path.requested = path.sent;
            path.request(true);
        }
        awaited.clear();
        if (!isCheckScheduled && !paths.isEmpty()) {
            isCheckScheduled = true;
            context.scheduleOnce(CHECK_INTERVAL, context.getSelf(), new ReplicaInput.CheckDeliveries(term));
        }
    }

    /** Repeats requests that may have been lost. Also asks before anything waits, because the client may have exited by then. */
    public void onCheck(ReplicaInput.CheckDeliveries check) {
        if (check.term() != term) {
            return;
        }
        isCheckScheduled = false;
        checkCount++;
        paths.values().removeIf(Path::isSettled);
        for (Path path : paths.values()) {
            boolean holdsEffects = path.requested > path.delivered;
            path.request(holdsEffects);
            if (++path.silentChecks == CHECKS_UNTIL_UNREACHABLE && holdsEffects) {
                context.getLog()
                        .warn(
                                "{} has not confirmed the delivery of messages for {} s, and counts as unreachable. Later messages do not wait for them, and may arrive first. Check that process and the network.",
                                path,
                                CHECK_INTERVAL
                                        .multipliedBy(CHECKS_UNTIL_UNREACHABLE)
                                        .toSeconds());
            }
        }
    }
}
