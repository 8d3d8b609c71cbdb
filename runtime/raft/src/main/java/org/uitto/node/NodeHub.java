package org.uitto.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.Quiescent;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.internal.ArteryRemoting;
import org.uitto.node.internal.Remoting;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.LeaderQuiescent;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Batches the heartbeats and hello messages of all groups of a node into one message per peer, because there may be
 * thousands at a time. It makes no Raft decisions: each message is delivered to the one actor that owns its group's
 * term.
 *
 * <p>For {@link Quiescent} groups it exchanges a single keep-alive per peer, and wakes the groups if that peer stops
 * responding.
 *
 * <p>It also runs crash detection for the nodes that lead any of the groups, and notifies all groups when one of them
 * crashes.
 *
 * <p>Without batching, the hello messages of a start would take longer than an election timeout.
 */
@InternalApi
public final class NodeHub extends AbstractBehavior<NodeHub.Message> {
    /** The messages of the hub. */
    public sealed interface Message extends NoSerializationVerificationNeeded, DeadLetterSuppression {}

    /** A message from a local group. Heartbeats and their replies may be delayed briefly for batching. */
    public record Outgoing(Contact to, PeerEnvelope envelope) implements Message {}

    /** Registers {@code raft} as the recipient of messages for {@code group}. Sent each time the replica starts. */
    public record Hosted(GroupId group, ActorRef<RaftInput> raft) implements Message {}

    /** A batch of messages from the groups of another node. */
    public record Merged(List<PeerEnvelope> envelopes) implements Message {
        public Merged {
            envelopes = List.copyOf(envelopes);
        }
    }

    /**
     * The local replica of {@code group} has become quiescent.
     *
     * @param followers the followers to send keep-alives to, if this node is the leader; otherwise empty
     * @param raft the actor to wake
     */
    public record Quiesces(GroupId group, Quiescent quiescent, List<Contact> followers, ActorRef<RaftInput> raft)
            implements Message {
        public Quiesces {
            followers = List.copyOf(followers);
        }
    }

    /** The local replica of {@code group} is no longer quiescent. */
    public record Wakes(GroupId group) implements Message {}

    /** Follows {@link Quiesces}: the group, which this node leads, has members at {@code absent} that do not reply. */
    public record PingAbsent(GroupId group, List<Contact> absent) implements Message {
        public PingAbsent {
            absent = List.copyOf(absent);
        }
    }

    /** Sends {@code query} to {@code nodes}, and to the nodes that ping this one as an absent member. */
    public record Discover(PeerEnvelope query, List<Contact> nodes) implements Message {
        public Discover {
            nodes = List.copyOf(nodes);
        }
    }

    /** A quiescent group. */
    public record QuiescentGroup(GroupId group, Quiescent quiescent) {}

    /**
     * A keep-alive with part of the list of quiescent groups that the sender leads.
     *
     * @param from the sender's address
     * @param to the recipient's address as the sender knows it; echoed in the reply
     * @param version the version of the list
     * @param total the number of groups in the whole list
     */
    public record QuiescentGroups(Contact from, Contact to, long version, int total, List<QuiescentGroup> part)
            implements Message {
        public QuiescentGroups {
            part = List.copyOf(part);
        }
    }

    /** A keep-alive: the sender still leads the quiescent groups in this version of its list. */
    public record StillQuiescent(Contact from, Contact to, long version) implements Message {}

    /**
     * The reply to {@link QuiescentGroups} and {@link StillQuiescent}.
     *
     * @param at the address of the replying node, echoed from the request
     * @param known whether it has this version of the list
     * @param unknown the groups in the list of which it has no replica
     */
    public record QuiescentGroupsHeard(Contact at, long version, boolean known, List<GroupId> unknown)
            implements Message {
        public QuiescentGroupsHeard {
            unknown = List.copyOf(unknown);
        }
    }

    /**
     * A request for a node's clock, or the reply; see {@link ClockOffsetEstimator}.
     *
     * @param askedAtMillis the monotonic time of the requesting node, which the reply repeats
     * @param clocks the time of day of the replying node and of those that it has measured; empty in a request
     */
    public record ClockMessage(Contact from, long askedAtMillis, Map<Contact, Long> clocks) implements Message {
        public ClockMessage {
            clocks = Map.copyOf(clocks);
        }
    }

    private enum ClockTick implements Message {
        INSTANCE
    }

    /** A replica's Raft actor has terminated. */
    private record RaftTerminated(GroupId group, ActorRef<RaftInput> raft) implements Message {}

    /** The process of {@code node} has crashed. */
    private record Crashed(NodeId node) implements Message {}

    private enum Flush implements Message {
        INSTANCE
    }

    private enum QuiescenceTick implements Message {
        INSTANCE
    }

    /** Delivers a message to the hub of the node at {@code to}, at most once. */
    @FunctionalInterface
    public interface Link {
        /** Sends {@code message}. Never blocks, never throws. */
        void send(Contact to, Message message);
    }

    /**
     * The parameters of a hub.
     *
     * @param own this node's address
     * @param link the transport to other hubs
     * @param interval the keep-alive interval for quiescent groups
     * @param silence the keep-alive timeout; long, because all groups of that node then wake at once, which adds to the
     *     load of a node that is merely busy
     * @param clock monotonic nanoseconds
     * @param random generates the first list version, which distinguishes this process from earlier ones
     * @param noticesCrashes whether crash detection is enabled
     */
    public record HubSetup(
            Contact own,
            Link link,
            Duration interval,
            Duration silence,
            LongSupplier clock,
            RandomGenerator random,
            boolean noticesCrashes) {}

    /** Negligible compared to an election timeout, but long enough to collect the heartbeats of a node's groups. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(5);

    /** The maximum time between two ticks, in intervals, that counts toward the keep-alive timeout. */
    private static final int MAX_INTERVALS_PER_TICK = 2;

    private final TimerScheduler<Message> timers;
    private final HubSetup setup;
    private final Consumer<Contact> onUnknownCall;
    private final Map<Contact, List<PeerEnvelope>> batches = new HashMap<>();
    private final Map<GroupId, ActorRef<RaftInput>> hosted = new HashMap<>();
    private final Optional<WatchedLeaders> leaders;
    private final QuiescenceTracker quiescence;
    private final AbsentMembers absent;
    private final MessageSplitter splitter;
    private final ClockOffsetEstimator clocks;
    private boolean isFlushQueued;
    private long lastTickNanos;
    private long activeNanos;

    private NodeHub(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            HubSetup setup,
            ClusterClock clock,
            Consumer<Contact> onUnknownCall) {
        super(context);
        this.onUnknownCall = onUnknownCall;
        this.timers = timers;
        this.setup = setup;
        this.leaders = setup.noticesCrashes()
                ? Optional.of(new WatchedLeaders(setup.interval().toNanos(), setup.clock(), this::watch))
                : Optional.empty();
        this.quiescence =
                new QuiescenceTracker(setup.silence().toNanos(), setup.random().nextLong());
        this.clocks = new ClockOffsetEstimator(setup.own(), clock, setup.link(), context.getLog());
        this.absent = new AbsentMembers(setup.silence().toNanos());
        this.splitter = new MessageSplitter(context.getSystem().settings().config());
        this.lastTickNanos = setup.clock().getAsLong();
    }

    /** Creates the hub of a node. */
    public static Behavior<Message> create(HubSetup setup) {
        return Behaviors.setup(context -> create(setup, ClusterClock.get(context.getSystem())));
    }

    /** Creates a hub that reports the peers' times of day to {@code clock}. */
    public static Behavior<Message> create(HubSetup setup, ClusterClock clock) {
        return create(setup, clock, _ -> {});
    }

    /**
     * Creates a hub that reports the peers' times of day to {@code clock}.
     *
     * @param onUnknownCall receives the nodes that address this one as a member of a group that it may not run. It must not block
     */
    public static Behavior<Message> create(HubSetup setup, ClusterClock clock, Consumer<Contact> onUnknownCall) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new NodeHub(context, timers, setup, clock, onUnknownCall)));
    }

    /** Returns a link to the hubs of {@code members} and of any other node in the cluster. */
    public static Link link(ActorSystem<?> system, Members members) {
        return link(new ArteryRemoting(system), members);
    }

    /** Returns a link that sends through {@code remoting}. */
    public static Link link(Remoting remoting, Members members) {
        // Uses a selection, because the other hub has the same name in every process and may not exist yet; see
        // ReplicaAddress.
        return (to, message) ->
                remoting.select(members.hubPath(to)).tell(message, org.apache.pekko.actor.ActorRef.noSender());
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder().onAnyMessage(this::onMessage).build();
    }

    private Behavior<Message> onMessage(Message message) {
        return switch (message) {
            case Outgoing outgoing -> onOutgoing(outgoing);
            case Merged merged -> onMerged(merged);
            case Flush _ -> onFlush();
            case Hosted hosted -> onHosted(hosted);
            case Quiesces quiesces -> onQuiesces(quiesces);
            case PingAbsent request -> onPingAbsent(request);
            case Discover request -> onDiscover(request);
            case Wakes wakes -> onWakes(wakes);
            case QuiescentGroups list -> onQuiescentGroups(list);
            case StillQuiescent notice -> onStillQuiescent(notice);
            case QuiescentGroupsHeard reply -> onQuiescentGroupsHeard(reply);
            case QuiescenceTick _ -> onQuiescenceTick();
            case ClockMessage clock -> onClocks(() -> clocks.onMessage(clock));
            case ClockTick _ -> onClocks(clocks::onTick);
            case RaftTerminated terminated -> onRaftTerminated(terminated);
            case Crashed crashed -> onCrashed(crashed);
        };
    }

    private Behavior<Message> onOutgoing(Outgoing outgoing) {
        PeerMessage message = outgoing.envelope().message();
        boolean isHeartbeat = message instanceof Heartbeat || message instanceof HeartbeatReply;
        if (!isHeartbeat && !isFlushQueued) {
            isFlushQueued = true;
            getContext()
                    .getSelf()
                    .tell(Flush.INSTANCE); // Queued after the messages already in the mailbox, so that they join
            // the batch.
        } else if (batches.isEmpty()) {
            timers.startSingleTimer(Flush.INSTANCE, BATCH_DELAY);
        }
        batches.computeIfAbsent(outgoing.to(), _ -> new ArrayList<>()).add(outgoing.envelope());
        return this;
    }

    private Behavior<Message> onFlush() {
        batches.forEach((contact, envelopes) -> splitter.forEachPart(
                envelopes, MessageSplitter::bytesOf, part -> setup.link().send(contact, new Merged(part))));
        batches.clear();
        isFlushQueued = false;
        return this;
    }

    /** Drops messages for groups that are not, or not yet, hosted here. */
    private Behavior<Message> onMerged(Merged merged) {
        boolean fromLeader = false;
        boolean isReported = false;
        for (PeerEnvelope envelope : merged.envelopes()) {
            ActorRef<RaftInput> raft = hosted.get(envelope.group());
            if (raft != null) {
                raft.tell(envelope);
                if (!fromLeader && envelope.message() instanceof Heartbeat) {
                    fromLeader = true;
                    leaders.ifPresent(
                            watched -> watched.onHeartbeat(envelope.message().from(), envelope.contact()));
                }
            } else if (!isReported && envelope.senderInfo().group().isPresent()) {
                isReported = true;
                ReplicaAddress.parse(envelope.contact())
                        .map(ReplicaAddress::contact)
                        .ifPresent(onUnknownCall);
            }
        }
        return onClocks(() -> merged.envelopes().stream().findFirst().ifPresent(clocks::onEnvelope));
    }

    private Behavior<Message> onClocks(Runnable step) {
        step.run();
        if (!clocks.isIdle() && !timers.isTimerActive(ClockTick.INSTANCE)) {
            timers.startSingleTimer(ClockTick.INSTANCE, ClockOffsetEstimator.INTERVAL);
        }
        return this;
    }

    private Behavior<Message> onQuiesces(Quiesces part) {
        QuiescentGroup group = new QuiescentGroup(part.group(), part.quiescent());
        if (quiescence.isEmpty()) {
            scheduleTick();
        }
        if (part.followers().isEmpty()) {
            quiescence.addFollowed(group, part.raft(), activeNanos());
        } else {
            quiescence.addLed(group, part.followers(), part.raft(), activeNanos());
        }
        return this;
    }

    private Behavior<Message> onPingAbsent(PingAbsent request) {
        absent.add(request.group(), request.absent());
        return this;
    }

    private Behavior<Message> onDiscover(Discover request) {
        Stream.concat(request.nodes().stream(), absent.pinging(setup.clock().getAsLong()).stream())
                .distinct()
                .forEach(node -> onOutgoing(new Outgoing(node, request.query())));
        return this;
    }

    private Behavior<Message> onWakes(Wakes part) {
        onGroupActive(part.group());
        return this;
    }

    private void onGroupActive(GroupId group) {
        quiescence.remove(group);
        absent.remove(group);
    }

    private void scheduleTick() {
        activeNanos = activeNanos();
        lastTickNanos = setup.clock().getAsLong();
        timers.startSingleTimer(QuiescenceTick.INSTANCE, setup.interval());
    }

    private Behavior<Message> onQuiescenceTick() {
        quiescence.wakeTimedOut(activeNanos());
        quiescence.sendKeepAlives(new QuiescenceTracker.KeepAliveSender() {
            @Override
            public void list(Contact to, long version, List<QuiescentGroup> groups) {
                splitter.forEachPart(
                        groups,
                        MessageSplitter::bytesOf,
                        part -> setup.link()
                                .send(to, new QuiescentGroups(setup.own(), to, version, groups.size(), part)));
            }

            @Override
            public void sendVersion(Contact to, long version) {
                setup.link().send(to, new StillQuiescent(setup.own(), to, version));
            }
        });
        absent.forEachAbsent(to -> setup.link().send(to, new StillQuiescent(setup.own(), to, AbsentMembers.PING)));
        if (!quiescence.isEmpty()) {
            scheduleTick();
        }
        return this;
    }

    private Behavior<Message> onQuiescentGroups(QuiescentGroups keepAlive) {
        boolean all = quiescence.onListPart(
                keepAlive.from(), keepAlive.version(), keepAlive.total(), keepAlive.part(), activeNanos());
        if (all) {
            acknowledge(keepAlive.from(), keepAlive.to(), keepAlive.version());
        }
        return this;
    }

    private Behavior<Message> onStillQuiescent(StillQuiescent keepAlive) {
        if (keepAlive.version() == AbsentMembers.PING) {
            absent.onPing(keepAlive.from(), setup.clock().getAsLong());
            onUnknownCall.accept(keepAlive.from());
        } else if (quiescence.onVersion(keepAlive.from(), keepAlive.version(), activeNanos())) {
            acknowledge(keepAlive.from(), keepAlive.to(), keepAlive.version());
        } else {
            setup.link()
                    .send(
                            keepAlive.from(),
                            new QuiescentGroupsHeard(keepAlive.to(), keepAlive.version(), false, List.of()));
        }
        return this;
    }

    /**
     * Acknowledges a list. A replica that is not in the listed quiescent state is notified, and wakes the leader if it
     * disagrees.
     */
    private void acknowledge(Contact leader, Contact addressed, long version) {
        List<GroupId> unknown = new ArrayList<>();
        quiescence.forEachMismatch(leader, group -> {
            ActorRef<RaftInput> raft = hosted.get(group.group());
            if (raft == null) {
                unknown.add(group.group());
            } else {
                raft.tell(new LeaderQuiescent(group.quiescent(), leader.toString()));
            }
        });
        // Groups that do not fit are reported later: waking the others produces a new list.
        setup.link()
                .send(
                        leader,
                        new QuiescentGroupsHeard(
                                addressed, version, true, splitter.firstPart(unknown, MessageSplitter::bytesOf)));
    }

    private Behavior<Message> onQuiescentGroupsHeard(QuiescentGroupsHeard ack) {
        quiescence.onAck(ack.at(), ack.version(), ack.known(), ack.unknown(), activeNanos());
        return this;
    }

    /**
     * Returns the total time during which this node was able to receive. Pauses and overload hardly count, because
     * keep-alives may still be waiting in the mailbox.
     */
    private long activeNanos() {
        long sinceTick = setup.clock().getAsLong() - lastTickNanos;
        return activeNanos
                + Math.min(sinceTick, MAX_INTERVALS_PER_TICK * setup.interval().toNanos());
    }

    private void watch(NodeId node, Contact contact) {
        ActorRef<Message> self = getContext().getSelf();
        getContext()
                .spawnAnonymous(
                        CrashDetector.create(contact, () -> self.tell(new Crashed(node))),
                        DispatcherSelector.sameAsParent());
    }

    private Behavior<Message> onCrashed(Crashed crashed) {
        leaders.ifPresent(watched -> watched.crashed(crashed.node()));
        hosted.values().forEach(raft -> raft.tell(new PeerCrashed(crashed.node())));
        return this;
    }

    private Behavior<Message> onHosted(Hosted added) {
        hosted.put(added.group(), added.raft());
        onGroupActive(added.group());
        getContext().watchWith(added.raft(), new RaftTerminated(added.group(), added.raft()));
        return this;
    }

    private Behavior<Message> onRaftTerminated(RaftTerminated terminated) {
        if (hosted.remove(terminated.group(), terminated.raft())) {
            onGroupActive(terminated.group());
        }
        return this;
    }
}
