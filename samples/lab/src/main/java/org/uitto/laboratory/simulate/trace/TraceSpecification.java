package org.uitto.laboratory.simulate.trace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.uitto.laboratory.simulate.trace.TraceEvent.Role;
import org.uitto.laboratory.simulate.trace.TraceEvent.State;

/**
 * An executable version of etcd-io/raft's TLA+ specification, for traces without configuration changes. It validates a
 * trace event by event. It uses nothing from {@code org.uitto.core}: each node's state and allowed responses are
 * derived from the trace alone.
 *
 * <p>A message can be received only if its sender has sent exactly that message and has had a {@code Ready} event
 * since. {@code Ready} also makes the state durable that a restart begins with.
 */
final class TraceSpecification {
    private final Map<String, TraceServer> servers = new TreeMap<>();
    private final Map<TraceMessage, Integer> network = new HashMap<>();
    private final Map<TraceMessage, List<Long>> entriesInFlight = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();
    private final List<String> voters;

    private TraceSpecification(List<String> voters) {
        this.voters = voters;
    }

    /**
     * Validates {@code trace}.
     *
     * @throws AssertionError at the first event that is not allowed, with the violated rule
     */
    static void validate(List<TraceEvent> trace) {
        if (trace.isEmpty()) {
            return;
        }
        TraceSpecification specification =
                new TraceSpecification(trace.getFirst().voters());
        for (int i = 0; i < trace.size(); i++) {
            try {
                specification.step(trace.get(i));
                specification.checkLogs();
            } catch (AssertionError e) {
                throw new AssertionError(
                        "Event " + (i + 1) + " of the protocol trace is not allowed: " + e.getMessage() + ": "
                                + trace.get(i).json(i + 1),
                        e);
            }
        }
    }

    private void step(TraceEvent event) {
        require(event.voters().equals(voters), "the voters changed during the trace; they were " + voters);
        if (event.name().equals("InitState")) {
            start(event);
            return;
        }
        TraceServer server = Optional.ofNullable(servers.get(event.node()))
                .orElseThrow(() -> new AssertionError("a node has an event before its InitState event"));
        Optional<TraceMessage> message = event.message();
        switch (event.name()) {
            case "BecomeCandidate" -> server.standForElection();
            case "BecomeFollower" -> {
                if (!server.becomeFollower(event.state())) {
                    return;
                }
            }
            case "BecomeLeader" -> becomeLeader(server);
            case "Replicate" -> server.replicate();
            case "Commit" -> server.commit();
            case "Ready" -> ready(server);
            default ->
                exchange(event, server, message.orElseThrow(() -> new AssertionError("the event has an unknown name")));
        }
        if (!event.name().startsWith("Receive") && !event.name().equals("Replicate")) {
            requireState(event, server);
        }
    }

    private void exchange(TraceEvent event, TraceServer server, TraceMessage message) {
        boolean sends = event.name().equals("Send" + message.type().event());
        boolean receives = event.name().equals("Receive" + message.type().event());
        require(sends || receives, "the name of the event does not match its message type");
        if (sends) {
            require(message.from().equals(event.node()), "a node sent a message that names another sender");
            server.send(message);
        } else {
            require(message.to().equals(event.node()), "a node received a message that is addressed to another node");
            requireState(event, server);
            receive(server, message);
        }
    }

    private void start(TraceEvent event) {
        State state = event.state();
        TraceServer known = servers.get(event.node());
        if (known == null) {
            servers.put(event.node(), new TraceServer(event.node(), voters, state));
        } else {
            known.restart();
            requireState(event, known);
        }
    }

    private void becomeLeader(TraceServer server) {
        server.lead();
        String other = leaders.putIfAbsent(server.term(), server.id());
        require(
                other == null || other.equals(server.id()),
                "a second node became leader in the term of leader " + other);
        for (TraceServer each : servers.values()) {
            require(
                    server.hasAll(each.committed()) || each.term() > server.term(),
                    "the new leader lacks entries committed by node " + each.id());
        }
    }

    private void ready(TraceServer server) {
        for (TraceServer.Pending sent : server.ready()) {
            network.merge(sent.message(), 1, Integer::sum);
            entriesInFlight.put(sent.message(), sent.entryTerms());
        }
    }

    private void receive(TraceServer server, TraceMessage received) {
        TraceMessage message = received.normalized();
        int copies = network.getOrDefault(message, 0);
        require(copies > 0, "a node received a message that was never sent, or before its sender's Ready event");
        network.put(message, copies - 1);
        server.receive(message, entriesInFlight.getOrDefault(message, List.of()));
    }

    @SuppressWarnings("ReferenceEquality")
    private void checkLogs() {
        List<TraceServer> all = new ArrayList<>(servers.values());
        for (TraceServer one : all) {
            require(one.state().commit() <= one.state().log(), "a node's commit index is beyond the end of its log");
            for (TraceServer other : all) {
                List<Long> shorter =
                        one.committed().size() <= other.committed().size() ? one.committed() : other.committed();
                List<Long> longer = shorter == one.committed() ? other.committed() : one.committed();
                require(
                        shorter.equals(longer.subList(0, shorter.size())),
                        one.id() + " and " + other.id() + " have committed different entries");
            }
        }
    }

    private static void requireState(TraceEvent event, TraceServer server) {
        require(
                event.state().equals(server.state()),
                "the traced state of the node differs from the expected " + server.state());
    }

    static void require(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError(rule);
        }
    }

    /** Returns whether a node in {@code role} may send a message of {@code type}. */
    static boolean maySend(Role role, TraceMessage.Type type) {
        return switch (type) {
            case VOTE -> role == Role.CANDIDATE;
            case APP, HEARTBEAT -> role == Role.LEADER;
            default -> true;
        };
    }
}
