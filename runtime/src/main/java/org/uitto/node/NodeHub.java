package org.uitto.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.Quiescent;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.LeaderQuiescent;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Speaks for all groups of a node: their heartbeats and greetings travel as one message to each peer, for there may be
 * thousands of them at a time. It carries and decides nothing: each group's words reach the one actor that owns the group's term.
 *
 * <p>For groups that are {@link Quiescent} it speaks and listens itself, for all of them at once, and wakes them if the other side is
 * not heard.
 *
 * <p>It also has the nodes watched that lead any of the groups, and tells all groups when one of them has crashed.
 */
public final class NodeHub extends AbstractBehavior<NodeHub.Message> {
    /** What the hub hears. */
    public sealed interface Message extends NoSerializationVerificationNeeded, DeadLetterSuppression {}

    /** What a group on this node says. Heartbeats, and the answers to them, may wait a moment for those of others. */
    public record Outgoing(Contact to, PeerEnvelope envelope) implements Message {}

    /**
     * This node takes part in {@code group}: what others say to that group goes to {@code raft}. Said anew at each start.
     */
    public record Hosted(GroupId group, ActorRef<RaftInput> raft) implements Message {}

    /** What groups of another node say. */
    public record Merged(List<PeerEnvelope> envelopes) implements Message {
        public Merged {
            envelopes = List.copyOf(envelopes);
        }
    }

    /**
     * This node's part in {@code group} is quiescent from now on.
     *
     * @param followers where to say so, if this node leads the group; else empty
     * @param raft is told to wake
     */
    public record Quiesces(GroupId group, Quiescent quiescent, List<Contact> followers, ActorRef<RaftInput> raft)
            implements Message {
        public Quiesces {
            followers = List.copyOf(followers);
        }
    }

    /** This node's part in {@code group} is quiescent no more. */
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
     * Another node leads these groups still.
     *
     * @param from where that node is
     * @param to where it believes this one to be; comes back
     * @param version of the list of which these are a part
     * @param total how many groups that list has
     */
    public record QuiescentGroups(Contact from, Contact to, long version, int total, List<QuiescentGroup> part)
            implements Message {
        public QuiescentGroups {
            part = List.copyOf(part);
        }
    }

    /** Another node leads the groups of its list of this version still. */
    public record StillQuiescent(Contact from, Contact to, long version) implements Message {}

    /**
     * The answer to {@link QuiescentGroups} and {@link StillQuiescent}.
     *
     * @param at where the node is that answers, as it was addressed
     * @param known whether it has the list of this version
     * @param unknown groups of that list of which it has no replica
     */
    public record QuiescentGroupsHeard(Contact at, long version, boolean known, List<GroupId> unknown)
            implements Message {
        public QuiescentGroupsHeard {
            unknown = List.copyOf(unknown);
        }
    }

    /**
     * A request for a node's clock, or the reply; see {@link ClockExchange}.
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

    /** The actor of a replica has ended. */
    private record Gone(GroupId group, ActorRef<RaftInput> raft) implements Message {}

    /** The process of {@code node} is gone. */
    private record Crashed(NodeId node) implements Message {}

    private enum Flush implements Message {
        INSTANCE
    }

    private enum QuiescenceTick implements Message {
        INSTANCE
    }

    /** Carries a message to the hub of the node at {@code to}, at most once. */
    @FunctionalInterface
    public interface Link {
        /** Sends {@code message}. Never blocks, never throws. */
        void send(Contact to, Message message);
    }

    /**
     * What a hub needs.
     *
     * @param own where this node is, for the others
     * @param link the way to the others
     * @param interval how often it speaks for the quiescent
     * @param silence after how long without a word the other side of a quiescent group may be gone: long, since all the groups of
     *     that node wake at once, and those of a busy one make it busier
     * @param clock monotonic nanoseconds
     * @param random draws what tells this process from earlier ones
     * @param noticesCrashes whether nodes that lead are watched
     */
    public record HubSetup(
            Contact own,
            Link link,
            Duration interval,
            Duration silence,
            LongSupplier clock,
            RandomGenerator random,
            boolean noticesCrashes) {}

    /** So short that no election timeout minds it, and long enough for the groups of a node to get their turn. */
    private static final Duration GATHERING = Duration.ofMillis(5);

    /** How much of the time between two ticks counts as time in which this node has listened. */
    private static final int MAX_INTERVALS_LISTENED = 2;

    private final TimerScheduler<Message> timers;
    private final HubSetup setup;
    private final Map<Contact, List<PeerEnvelope>> gathered = new HashMap<>();
    private final Map<GroupId, ActorRef<RaftInput>> hosted = new HashMap<>();
    private final Optional<WatchedLeaders> leaders;
    private final Quiescence quiescence;
    private final AbsentMembers absent;
    private final MessageParts parts;
    private final ClockExchange clocks;
    private boolean isFlushNext;
    private long lastTickNanos;
    private long listenedNanos;

    private NodeHub(ActorContext<Message> context, TimerScheduler<Message> timers, HubSetup setup) {
        super(context);
        this.timers = timers;
        this.setup = setup;
        this.leaders = setup.noticesCrashes()
                ? Optional.of(new WatchedLeaders(setup.interval().toNanos(), setup.clock(), this::watch))
                : Optional.empty();
        this.quiescence =
                new Quiescence(setup.silence().toNanos(), setup.random().nextLong());
        this.clocks = new ClockExchange(setup.own(), ClusterClock.get(context.getSystem()), setup.link());
        this.absent = new AbsentMembers(setup.silence().toNanos());
        this.parts = new MessageParts(context.getSystem().settings().config());
        this.lastTickNanos = setup.clock().getAsLong();
    }

    /** The hub of a node. */
    public static Behavior<Message> create(HubSetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new NodeHub(context, timers, setup)));
    }

    /** The way to the hubs of {@code members} and of whoever else is in the cluster. */
    public static Link link(ActorSystem<?> system, Members members) {
        // By selection: the other hub has the same name in each process, and may not be there yet, see ReplicaAddress.
        return (to, message) -> Adapter.toClassic(system)
                .actorSelection(members.hubPath(to))
                .tell(message, org.apache.pekko.actor.ActorRef.noSender());
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Hosted.class, this::onHosted)
                .onMessage(Outgoing.class, this::onOutgoing)
                .onMessage(Merged.class, this::onMerged)
                .onMessage(Quiesces.class, this::onQuiesces)
                .onMessage(PingAbsent.class, this::onPingAbsent)
                .onMessage(Discover.class, this::onDiscover)
                .onMessage(Wakes.class, this::onWakes)
                .onMessage(QuiescentGroups.class, this::onQuiescentGroups)
                .onMessage(StillQuiescent.class, this::onStillQuiescent)
                .onMessage(QuiescentGroupsHeard.class, this::onQuiescentGroupsHeard)
                .onMessageEquals(QuiescenceTick.INSTANCE, this::onQuiescenceTick)
                .onMessage(ClockMessage.class, message -> onClocks(() -> clocks.onMessage(message)))
                .onMessageEquals(ClockTick.INSTANCE, () -> onClocks(clocks::onTick))
                .onMessage(Gone.class, this::onGone)
                .onMessage(Crashed.class, this::onCrashed)
                .onMessageEquals(Flush.INSTANCE, this::onFlush)
                .build();
    }

    private Behavior<Message> onOutgoing(Outgoing outgoing) {
        PeerMessage message = outgoing.envelope().message();
        boolean isHeartbeat = message instanceof Heartbeat || message instanceof HeartbeatReply;
        if (!isHeartbeat && !isFlushNext) {
            isFlushNext = true;
            getContext().getSelf().tell(Flush.INSTANCE); // Behind what lies in the mailbox, and that goes along.
        } else if (gathered.isEmpty()) {
            timers.startSingleTimer(Flush.INSTANCE, GATHERING);
        }
        gathered.computeIfAbsent(outgoing.to(), added -> new ArrayList<>()).add(outgoing.envelope());
        return this;
    }

    private Behavior<Message> onFlush() {
        gathered.forEach((contact, envelopes) -> parts.each(
                envelopes, MessageParts::bytesOf, part -> setup.link().send(contact, new Merged(part))));
        gathered.clear();
        isFlushNext = false;
        return this;
    }

    /** What is said to a group that is not hosted here, or not yet, is for nobody. */
    private Behavior<Message> onMerged(Merged merged) {
        boolean fromLeader = false;
        for (PeerEnvelope envelope : merged.envelopes()) {
            ActorRef<RaftInput> raft = hosted.get(envelope.group());
            if (raft != null) {
                raft.tell(envelope);
                if (!fromLeader && envelope.message() instanceof Heartbeat) {
                    fromLeader = true;
                    leaders.ifPresent(
                            watched -> watched.heard(envelope.message().from(), envelope.contact()));
                }
            }
        }
        return onClocks(() -> merged.envelopes().stream().findFirst().ifPresent(clocks::onHeard));
    }

    private Behavior<Message> onClocks(Runnable step) {
        step.run();
        if (!clocks.isIdle() && !timers.isTimerActive(ClockTick.INSTANCE)) {
            timers.startSingleTimer(ClockTick.INSTANCE, ClockExchange.INTERVAL);
        }
        return this;
    }

    private Behavior<Message> onQuiesces(Quiesces part) {
        QuiescentGroup group = new QuiescentGroup(part.group(), part.quiescent());
        if (quiescence.isEmpty()) {
            awaitTick();
        }
        if (part.followers().isEmpty()) {
            quiescence.follows(group, part.raft(), listenedNanos());
        } else {
            quiescence.leads(group, part.followers(), part.raft(), listenedNanos());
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
        wakes(part.group());
        return this;
    }

    private void wakes(GroupId group) {
        quiescence.wakes(group);
        absent.remove(group);
    }

    private void awaitTick() {
        listenedNanos = listenedNanos();
        lastTickNanos = setup.clock().getAsLong();
        timers.startSingleTimer(QuiescenceTick.INSTANCE, setup.interval());
    }

    private Behavior<Message> onQuiescenceTick() {
        quiescence.wakeTheUnheard(listenedNanos());
        quiescence.tell(new Quiescence.Teller() {
            @Override
            public void list(Contact to, long version, List<QuiescentGroup> groups) {
                parts.each(
                        groups,
                        MessageParts::bytesOf,
                        part -> setup.link()
                                .send(to, new QuiescentGroups(setup.own(), to, version, groups.size(), part)));
            }

            @Override
            public void still(Contact to, long version) {
                setup.link().send(to, new StillQuiescent(setup.own(), to, version));
            }
        });
        absent.forEachAbsent(to -> setup.link().send(to, new StillQuiescent(setup.own(), to, AbsentMembers.PING)));
        if (!quiescence.isEmpty()) {
            awaitTick();
        }
        return this;
    }

    private Behavior<Message> onQuiescentGroups(QuiescentGroups told) {
        boolean all = quiescence.heardPart(told.from(), told.version(), told.total(), told.part(), listenedNanos());
        if (all) {
            answer(told.from(), told.to(), told.version());
        }
        return this;
    }

    private Behavior<Message> onStillQuiescent(StillQuiescent told) {
        if (told.version() == AbsentMembers.PING) {
            absent.onPing(told.from(), setup.clock().getAsLong());
        } else if (quiescence.heardStill(told.from(), told.version(), listenedNanos())) {
            answer(told.from(), told.to(), told.version());
        } else {
            setup.link().send(told.from(), new QuiescentGroupsHeard(told.to(), told.version(), false, List.of()));
        }
        return this;
    }

    /** A replica that does not rest as its leader says is told so, and wakes the leader if it sees it otherwise. */
    private void answer(Contact leader, Contact addressed, long version) {
        List<GroupId> unknown = new ArrayList<>();
        quiescence.withOthers(leader, group -> {
            ActorRef<RaftInput> raft = hosted.get(group.group());
            if (raft == null) {
                unknown.add(group.group());
            } else {
                raft.tell(new LeaderQuiescent(group.quiescent()));
            }
        });
        // Those that find no room are told once the others have been woken, which makes for another list.
        setup.link()
                .send(
                        leader,
                        new QuiescentGroupsHeard(
                                addressed, version, true, parts.first(unknown, MessageParts::bytesOf)));
    }

    private Behavior<Message> onQuiescentGroupsHeard(QuiescentGroupsHeard heard) {
        quiescence.answered(heard.at(), heard.version(), heard.known(), heard.unknown(), listenedNanos());
        return this;
    }

    /**
     * How long this node has listened in all. Time in which it stood still, or had more to do than it could, hardly counts: it may not
     * have looked yet at what the others said.
     */
    private long listenedNanos() {
        long sinceTick = setup.clock().getAsLong() - lastTickNanos;
        return listenedNanos
                + Math.min(sinceTick, MAX_INTERVALS_LISTENED * setup.interval().toNanos());
    }

    private void watch(NodeId node, Contact contact) {
        ActorRef<Message> self = getContext().getSelf();
        getContext().spawnAnonymous(CrashWatch.create(contact, () -> self.tell(new Crashed(node))));
    }

    private Behavior<Message> onCrashed(Crashed crashed) {
        leaders.ifPresent(watched -> watched.crashed(crashed.node()));
        hosted.values().forEach(raft -> raft.tell(new PeerCrashed(crashed.node())));
        return this;
    }

    private Behavior<Message> onHosted(Hosted added) {
        hosted.put(added.group(), added.raft());
        wakes(added.group());
        getContext().watchWith(added.raft(), new Gone(added.group(), added.raft()));
        return this;
    }

    private Behavior<Message> onGone(Gone gone) {
        if (hosted.remove(gone.group(), gone.raft())) {
            wakes(gone.group());
        }
        return this;
    }
}
