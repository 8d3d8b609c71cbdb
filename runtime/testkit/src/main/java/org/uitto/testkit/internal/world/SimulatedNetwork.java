package org.uitto.testkit.internal.world;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;

/**
 * The network of a world. It may delay, reorder, drop and duplicate messages, and the test can partition it. Endpoints
 * are named by node id; one that was never started as a node is always up.
 *
 * <p>Links are cut per direction. A message is dropped if its link is cut when it is sent or when it would arrive.
 */
public final class SimulatedNetwork {
    private final World world;
    private final SeededRandom random;
    private final Map<Link, LinkState> links = new HashMap<>();
    private final Set<NodeId> isolated = new TreeSet<>();
    private final Map<MessageFate, Long> counts = new EnumMap<>(MessageFate.class);
    private NetworkConditions conditions = NetworkConditions.calm();
    private BiConsumer<NodeId, Object> beforeEach = (_, _) -> {};

    SimulatedNetwork(World world) {
        this.world = world;
        this.random = world.orderingRandom("network");
    }

    /** A directed link between two nodes. */
    public record Link(NodeId from, NodeId to) {
        /** Returns the link in the opposite direction. */
        public Link reversed() {
            return new Link(to, from);
        }
    }

    private static final class LinkState {
        private boolean cut;
        private long extraNanos;
        private long sentCount;
        private long newestDelivered;
    }

    /**
     * Sends a message. Each time it arrives, it is passed to {@code deliver} in a step of the world, never within this
     * call.
     *
     * @param from the sender; nothing is sent if it is down, or if the call comes from the last step of a crashed
     *     incarnation
     */
    public <M> void send(NodeId from, NodeId to, M message, Consumer<? super M> deliver) {
        tally(MessageFate.SENT);
        if (!world.isCrashed(from) && !isDown(from)) {
            beforeEach.accept(from, message);
        }
        if (world.isCrashed(from) || isDown(from)) {
            tally(MessageFate.SENDER_DEAD);
            return;
        }
        Link link = new Link(from, to);
        LinkState state = state(link);
        long sequence = ++state.sentCount;
        boolean lost = random.chance(conditions.loss());
        boolean twice = random.chance(conditions.duplication());
        if (isCut(link, state)) {
            tally(MessageFate.CUT);
        } else if (lost) {
            tally(MessageFate.LOST);
        } else {
            transmit(link, state, sequence, message, deliver);
            if (twice) {
                tally(MessageFate.DUPLICATED);
                transmit(link, state, sequence, message, deliver);
            }
        }
    }

    /** Sets a hook that runs before each message of a running sender is sent, and may crash the sender. */
    public void beforeEach(BiConsumer<NodeId, Object> hook) {
        beforeEach = hook;
    }

    /** Sets the conditions for messages sent from now on. */
    public void conditions(NetworkConditions conditions) {
        this.conditions = conditions;
    }

    /** Returns the current conditions. */
    public NetworkConditions conditions() {
        return conditions;
    }

    /** Cuts one link, in one direction. */
    public void cut(Link link) {
        world.trace().add("cut " + link);
        state(link).cut = true;
    }

    /** Restores one link, in one direction. */
    public void restore(Link link) {
        world.trace().add("restore " + link);
        state(link).cut = false;
    }

    /** Cuts all links between {@code side} and {@code otherSide}, in both directions. Other links are unchanged. */
    public void partition(Collection<NodeId> side, Collection<NodeId> otherSide) {
        for (NodeId one : side) {
            for (NodeId other : otherSide) {
                if (!one.equals(other)) {
                    Link link = new Link(one, other);
                    cut(link);
                    cut(link.reversed());
                }
            }
        }
    }

    /** Isolates {@code node} from all other endpoints, including future ones, until it is healed. */
    public void isolate(NodeId node) {
        world.trace().add("isolate " + node);
        isolated.add(node);
    }

    /** Ends the isolation of {@code node}. Links that were cut individually stay cut. */
    public void rejoin(NodeId node) {
        world.trace().add("rejoin " + node);
        isolated.remove(node);
    }

    /** Adds the delay {@code extra} to every message on {@code link}; zero removes it. */
    public void slow(Link link, Duration extra) {
        world.trace().add("slow " + link, extra.toNanos());
        state(link).extraNanos = extra.toNanos();
    }

    /** Restores all links, and ends all delays and isolations. The conditions are unchanged. */
    public void healAll() {
        world.trace().add("heal all");
        isolated.clear();
        for (LinkState state : links.values()) {
            state.cut = false;
            state.extraNanos = 0;
        }
    }

    /** Returns whether messages on {@code link} are dropped now. */
    public boolean isCut(Link link) {
        return isCut(link, state(link));
    }

    private boolean isCut(Link link, LinkState state) {
        return state.cut || (!isolated.isEmpty() && (isolated.contains(link.from()) || isolated.contains(link.to())));
    }

    /** Returns the number of messages with the outcome {@code fate} so far. */
    public long count(MessageFate fate) {
        return counts.getOrDefault(fate, 0L);
    }

    /** Returns the number of messages so far for the name of each outcome. */
    public Map<String, Long> countsByName() {
        Map<String, Long> byName = new TreeMap<>();
        for (MessageFate fate : MessageFate.values()) {
            byName.put(fate.name(), count(fate));
        }
        return byName;
    }

    private <M> void transmit(Link link, LinkState state, long sequence, M message, Consumer<? super M> deliver) {
        long delayNanos = random.between(conditions.minDelayNanos(), conditions.maxDelayNanos());
        if (random.chance(conditions.slowness())) {
            tally(MessageFate.SLOW);
            delayNanos += random.between(0, conditions.slowDelayNanos());
        }
        delayNanos += state.extraNanos;
        world.after(delayNanos, () -> arrive(link, state, sequence, message, deliver));
    }

    private <M> void arrive(Link link, LinkState state, long sequence, M message, Consumer<? super M> deliver) {
        if (isCut(link, state)) {
            tally(MessageFate.CUT);
        } else if (isDown(link.to())) {
            tally(MessageFate.RECEIVER_DOWN);
        } else {
            tally(MessageFate.DELIVERED);
            if (sequence < state.newestDelivered) {
                tally(MessageFate.OVERTAKEN);
            }
            state.newestDelivered = Math.max(state.newestDelivered, sequence);
            deliver.accept(message);
        }
    }

    private boolean isDown(NodeId id) {
        SimulatedNode node = world.node(id);
        return node.incarnationNumber() > 0 && !node.isUp();
    }

    private LinkState state(Link link) {
        return links.computeIfAbsent(link, _ -> new LinkState());
    }

    private void tally(MessageFate fate) {
        counts.merge(fate, 1L, Long::sum);
    }
}
