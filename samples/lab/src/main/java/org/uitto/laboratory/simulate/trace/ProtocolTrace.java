package org.uitto.laboratory.simulate.trace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.core.PeerMessage;
import org.uitto.log.NodeId;

/** Collects the protocol trace of one group: the events of all nodes in one list, in causal order. */
final class ProtocolTrace {
    private final List<String> numbers;
    private final Map<NodeId, String> numberOf = new HashMap<>();
    private final int maxCount;
    private final List<TraceEvent> events = new ArrayList<>();
    private final Map<NodeId, TracedNode> nodes = new HashMap<>();
    private final IdentityHashMap<PeerMessage, Map<String, TraceMessage>> inFlight = new IdentityHashMap<>();

    /**
     * Creates an empty trace.
     *
     * @param maxCount the number of events after which recording stops
     */
    ProtocolTrace(List<NodeId> members, int maxCount) {
        this.maxCount = maxCount;
        this.numbers = IntStream.rangeClosed(1, members.size())
                .mapToObj(Integer::toString)
                .toList();
        IntStream.range(0, members.size()).forEach(i -> numberOf.put(members.get(i), numbers.get(i)));
    }

    /** Returns the observer of {@code node}, for all of its incarnations. */
    TracedNode of(NodeId node) {
        return nodes.computeIfAbsent(node, _ -> new TracedNode(this, number(node)));
    }

    List<TraceEvent> events() {
        return List.copyOf(events);
    }

    boolean isFull() {
        return events.size() >= maxCount;
    }

    int size() {
        return events.size();
    }

    String number(NodeId node) {
        String number = numberOf.get(node);
        if (number == null) {
            throw new IllegalArgumentException(
                    "Node " + node + " is not among the nodes of the protocol trace, " + numberOf.keySet());
        }
        return number;
    }

    void add(String name, String node, TraceEvent.State state, @Nullable TraceMessage message) {
        if (!isFull()) {
            events.add(new TraceEvent(name, node, state, numbers, Optional.ofNullable(message)));
        }
    }

    /** Records that {@code message} was sent as {@code traced}. */
    void sent(PeerMessage message, TraceMessage traced) {
        inFlight.computeIfAbsent(message, _ -> new HashMap<>()).put(traced.to(), traced);
    }

    /** Returns the traced form in which {@code message} was sent to {@code node}; null if it is not traced. */
    @Nullable
    TraceMessage received(PeerMessage message, String node) {
        Map<String, TraceMessage> sent = inFlight.get(message);
        return sent == null ? null : sent.get(node);
    }
}
