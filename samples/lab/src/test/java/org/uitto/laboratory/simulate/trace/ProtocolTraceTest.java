package org.uitto.laboratory.simulate.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.internal.testing.Seeds;
import org.uitto.laboratory.simulate.trace.TraceEvent.State;
import org.uitto.testkit.internal.support.InjectedBug;

/** Tests the protocol trace of a run, and that its validator rejects invalid traces. */
class ProtocolTraceTest {
    private static final int COUNT = 400;
    private static final List<TraceEvent> TRACE = ProtocolTraceRecorder.events(1, COUNT, InjectedBug.NONE);

    @Tag(Seeds.TAG)
    @Test
    void everyTraceCoversElectionReplicationCrashAndRestart() {
        for (long seed = 1; seed <= Seeds.count(3, 40); seed++) {
            List<TraceEvent> trace = ProtocolTraceRecorder.events(seed, COUNT, InjectedBug.NONE);

            TraceSpecification.validate(trace);

            Set<String> names = trace.stream().map(TraceEvent::name).collect(Collectors.toSet());
            assertTrue(
                    names.containsAll(Set.of(
                            "InitState",
                            "BecomeCandidate",
                            "BecomeFollower",
                            "BecomeLeader",
                            "Replicate",
                            "Commit",
                            "Ready",
                            "SendRequestVoteRequest",
                            "ReceiveRequestVoteRequest",
                            "SendRequestVoteResponse",
                            "ReceiveRequestVoteResponse",
                            "SendAppendEntriesRequest",
                            "ReceiveAppendEntriesRequest",
                            "SendAppendEntriesResponse",
                            "ReceiveAppendEntriesResponse")),
                    "seed " + seed + " has only " + names);
            assertEquals(COUNT, trace.size());
            assertEquals(4, count(trace, event -> event.name().equals("InitState")), "seed " + seed);
        }
    }

    @Test
    void isDeterministic() {
        assertEquals(TRACE, ProtocolTraceRecorder.events(1, COUNT, InjectedBug.NONE));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {ProtocolTraceRun.MIN_EVENTS, ProtocolTraceRun.MAX_EVENTS})
    void isValidAtMinimumAndMaximumLength(int count) {
        for (long seed = 1; seed <= 10; seed++) {
            List<TraceEvent> trace = ProtocolTraceRecorder.events(seed, count, InjectedBug.NONE);

            TraceSpecification.validate(trace);

            assertEquals(count, trace.size());
            assertEquals(4, count(trace, event -> event.name().equals("InitState")), "seed " + seed);
        }
    }

    @Test
    void writesEventsAsJsonLines() {
        TraceEvent begins = new TraceEvent(
                "BecomeCandidate",
                "1",
                new State(2, "1", 0, TraceEvent.Role.CANDIDATE, 0),
                List.of("1", "2", "3"),
                Optional.empty());
        TraceEvent sends = new TraceEvent(
                "SendAppendEntriesRequest",
                "2",
                new State(3, "0", 4, TraceEvent.Role.LEADER, 5),
                List.of("1", "2", "3"),
                Optional.of(new TraceMessage(TraceMessage.Type.APP, 3, "2", "1", 1, 2, 4, 4, false, 0)));

        assertEquals(
                "{\"tag\":\"trace\",\"ts\":1,\"event\":{\"name\":\"BecomeCandidate\",\"nid\":\"1\",\"state\":{\"term\":2,"
                        + "\"vote\":\"1\",\"commit\":0},\"role\":\"StateCandidate\",\"log\":0,\"conf\":[[\"1\",\"2\",\"3\"],[]]}}",
                begins.json(1));
        assertEquals(
                "{\"tag\":\"trace\",\"ts\":2,\"event\":{\"name\":\"SendAppendEntriesRequest\",\"nid\":\"2\",\"state\":"
                        + "{\"term\":3,\"vote\":\"0\",\"commit\":4},\"role\":\"StateLeader\",\"log\":5,\"conf\":[[\"1\",\"2\","
                        + "\"3\"],[]],\"msg\":{\"type\":\"MsgApp\",\"term\":3,\"from\":\"2\",\"to\":\"1\",\"entries\":1,"
                        + "\"logTerm\":2,\"index\":4,\"commit\":4,\"vote\":\"0\",\"reject\":false,\"rejectHint\":0}}}",
                sends.json(2));
    }

    @Test
    void refusesAMessageThatArrivesBeforeItsSenderIsReady() {
        List<TraceEvent> trace = new ArrayList<>(TRACE);
        int asked = first(trace, event -> event.name().equals("SendRequestVoteRequest"));
        int ready = firstFrom(
                asked,
                trace,
                event -> event.name().equals("Ready")
                        && event.node().equals(trace.get(asked).node()));
        trace.remove(ready);

        assertRefused(trace, "before its sender's Ready event");
    }

    @Test
    void refusesAnAcknowledgementThatCountsBeforeItIsDurable() {
        List<TraceEvent> trace = new ArrayList<>(TRACE);
        int counted = first(
                trace,
                event -> event.name().equals("ReceiveAppendEntriesResponse")
                        && !event.message().orElseThrow().from().equals(event.node()));
        TraceMessage acknowledgement = trace.get(counted).message().orElseThrow();
        for (int i = counted; i >= 0; i--) { // Removes the sender's Ready events after the send.
            TraceEvent event = trace.get(i);
            if (event.name().equals("SendAppendEntriesResponse")
                    && event.message().equals(Optional.of(acknowledgement))) {
                break;
            } else if (event.name().equals("Ready") && event.node().equals(acknowledgement.from())) {
                trace.remove(i);
            }
        }

        assertRefused(trace, "before its sender's Ready event");
    }

    @Test
    void refusesAMessageThatWasNeverSent() {
        List<TraceEvent> trace = new ArrayList<>(TRACE);
        int received = first(trace, event -> event.name().equals("ReceiveAppendEntriesRequest"));

        trace.add(received, trace.get(received));

        assertThrows(AssertionError.class, () -> TraceSpecification.validate(trace));
    }

    @Test
    void refusesALeaderWithoutAQuorum() {
        List<TraceEvent> trace = new ArrayList<>(TRACE);
        trace.removeIf(event -> event.name().equals("ReceiveRequestVoteResponse")
                && !event.message().orElseThrow().from().equals(event.node()));

        assertRefused(trace, "became leader without a quorum");
    }

    @Test
    void refusesACommitWithoutAQuorum() {
        List<TraceEvent> trace = new ArrayList<>(TRACE);
        trace.removeIf(event -> event.name().equals("ReceiveAppendEntriesResponse")
                && !event.message().orElseThrow().from().equals(event.node()));

        assertRefused(trace, "no quorum has a new entry of its term");
    }

    @Test
    void refusesARestartThatHasForgottenItsVote() {
        List<TraceEvent> trace = new ArrayList<>(TRACE);
        int restart = IntStream.range(3, trace.size())
                .filter(i -> trace.get(i).name().equals("InitState"))
                .findFirst()
                .orElseThrow();
        TraceEvent event = trace.get(restart);
        State state = event.state();
        String otherVote = state.vote().equals("1") ? "2" : "1";
        trace.set(
                restart,
                new TraceEvent(event.name(), event.node(), state.withVote(otherVote), event.voters(), event.message()));

        assertRefused(trace, "the traced state of the node differs");
    }

    private static void assertRefused(List<TraceEvent> trace, String rule) {
        AssertionError refused = assertThrows(AssertionError.class, () -> TraceSpecification.validate(trace));
        assertTrue(String.valueOf(refused.getMessage()).contains(rule), refused::getMessage);
    }

    private static long count(List<TraceEvent> trace, Predicate<TraceEvent> kind) {
        return trace.stream().filter(kind).count();
    }

    private static int first(List<TraceEvent> trace, Predicate<TraceEvent> kind) {
        return firstFrom(0, trace, kind);
    }

    private static int firstFrom(int index, List<TraceEvent> trace, Predicate<TraceEvent> kind) {
        return IntStream.range(index, trace.size())
                .filter(i -> kind.test(trace.get(i)))
                .findFirst()
                .orElseThrow();
    }
}
