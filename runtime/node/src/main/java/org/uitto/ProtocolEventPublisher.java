package org.uitto;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.ProtocolEvent.Direction;
import org.uitto.ProtocolEvent.LogMoved;
import org.uitto.ProtocolEvent.Message;
import org.uitto.ProtocolEvent.VoteGiven;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.AppendOutcome;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.logging.RoleChange;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RoleObserver;

/**
 * Publishes this node's protocol events to listeners. Without listeners it allocates nothing and costs one check per
 * event.
 */
final class ProtocolEventPublisher implements LocalReplicaRunner.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolEventPublisher.class);

    private final List<Consumer<? super ProtocolEvent>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<? super ProtocolEvent>> progressListeners = new CopyOnWriteArrayList<>();
    private final Consumer<RoleChanged> eventStream;

    /** @param eventStream publishes role changes to the actor system's event stream */
    ProtocolEventPublisher(Consumer<RoleChanged> eventStream) {
        this.eventStream = eventStream;
    }

    @Override
    public void onRoleChange(RoleChange change) {
        RoleChanged event =
                new RoleChanged(change.group(), change.node(), change.role(), change.term(), change.leader());
        eventStream.accept(event);
        publish(event);
    }

    /** Adds a listener, and returns the action that removes it. */
    Runnable add(Consumer<? super ProtocolEvent> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Adds a listener for role and index changes only, and returns the action that removes it. */
    Runnable addProgressListener(Consumer<? super ProtocolEvent> listener) {
        progressListeners.add(listener);
        return () -> progressListeners.remove(listener);
    }

    void publish(ProtocolEvent event) {
        listeners.forEach(listener -> publish(listener, event));
        if (event instanceof RoleChanged || event instanceof LogMoved) {
            progressListeners.forEach(listener -> publish(listener, event));
        }
    }

    private void publish(Consumer<? super ProtocolEvent> listener, ProtocolEvent event) {
        try {
            listener.accept(event);
        } catch (Throwable e) {
            progressListeners.remove(listener);
            listeners.remove(listener); // It would fail on every message and slow down the protocol.
            LOG.error(
                    "A listener registered with Operations.tap threw an exception for the protocol event {}"
                            + " and was unsubscribed",
                    event,
                    ApplicationExceptionPolicy.contain(e));
        }
    }

    /** Returns the observer for this node in {@code group}. */
    @Override
    public RoleObserver observer(GroupId group, NodeId node) {
        return new Observer(group, node);
    }

    private final class Observer implements RoleObserver {
        private final GroupId group;
        private final NodeId node;
        private LogPosition last = LogPosition.ZERO;
        private LogPosition durable = LogPosition.ZERO;
        private long commitIndex;

        Observer(GroupId group, NodeId node) {
            this.group = group;
            this.node = node;
        }

        @Override
        public void onStarted(RoleState initial, LogView log) {
            last = log.last();
            durable = log.last();
            commitIndex = initial.commitIndex();
            logMoved();
        }

        @Override
        public void onTransition(RoleState before, Transition transition, LogView log) {
            RoleState next = transition.next();
            boolean moved = !last.equals(log.last()) || commitIndex != next.commitIndex();
            if (moved) {
                last = log.last();
                commitIndex = next.commitIndex();
                logMoved();
            }
            if (!listeners.isEmpty() && !next.current().equals(before.current())) {
                next.current()
                        .votedFor()
                        .ifPresent(candidate -> publish(new VoteGiven(group, node, next.term(), candidate)));
            }
        }

        @Override
        public void onDurable(Persisted persisted) {
            if (!durable.equals(persisted.last())) {
                durable = persisted.last();
                logMoved();
            }
        }

        private void logMoved() {
            if (!listeners.isEmpty() || !progressListeners.isEmpty()) {
                publish(new LogMoved(group, node, last, durable, commitIndex));
            }
        }

        @Override
        public void onReceived(PeerEnvelope envelope) {
            if (!listeners.isEmpty()) {
                publish(message(Direction.RECEIVED, envelope.message().from(), envelope.message()));
            }
        }

        @Override
        public void onSent(NodeId to, PeerMessage message) {
            if (!listeners.isEmpty()) {
                publish(message(Direction.SENT, to, message));
            }
        }

        private Message message(Direction direction, NodeId peer, PeerMessage message) {
            String type = typeOf(message);
            int entryCount = message instanceof AppendEntries request ? entryCount(request) : 0;
            return new Message(
                    group, node, direction, peer, type, message.term(), entryCount, index(message), isRefusal(message));
        }
    }

    /** A round that a follower starts has its messages in the opposite order, so it gets names of its own. */
    private static String typeOf(PeerMessage message) {
        if (message instanceof PeerMessage.HeartbeatReply reply && reply.requestsReadIndex()) {
            return "ReadIndex";
        }
        return message instanceof PeerMessage.Heartbeat heartbeat
                        && heartbeat.hasReadIndex()
                        && heartbeat.round() != PeerMessage.Heartbeat.ANNOUNCEMENT
                ? "ReadIndexReply"
                : message.getClass().getSimpleName();
    }

    private static int entryCount(AppendEntries request) {
        int count = 0;
        for (EntryBatch batch : request.batches()) {
            count += batch.payloads().count();
        }
        return count;
    }

    private static long index(PeerMessage message) {
        return switch (message) {
            case AppendEntries request -> request.lastIndex();
            case AppendEntriesReply reply -> index(reply.outcome());
            case InstallSnapshot offer -> offer.snapshot().position().index();
            case Heartbeat heartbeat -> heartbeat.commitIndex();
            case PeerMessage.RequestPreVote _,
                    PeerMessage.RequestPreVoteReply _,
                    PeerMessage.RequestVote _,
                    PeerMessage.RequestVoteReply _,
                    PeerMessage.HeartbeatReply _,
                    PeerMessage.TimeoutNow _,
                    PeerMessage.Hello _,
                    PeerMessage.HelloReply _ -> 0;
        };
    }

    private static long index(AppendOutcome outcome) {
        return switch (outcome) {
            case Matched matched -> matched.matchIndex();
            case Stored stored -> stored.lastIndex();
            case Conflict conflict -> conflict.hint().index();
        };
    }

    private static boolean isRefusal(PeerMessage message) {
        return (message instanceof RequestVoteReply vote && !vote.granted())
                || (message instanceof RequestPreVoteReply preVote && !preVote.granted())
                || (message instanceof AppendEntriesReply reply && reply.outcome() instanceof Conflict);
    }
}
