package org.uitto.replicated.internal.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.part.PartChecksums;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Verdict;

/** Tests the verdicts that replicas receive when their states are compared. */
class ComparisonRoundTest {
    private static final long INDEX = 7;

    private static ComparisonRound among(String... nodes) {
        return new ComparisonRound(
                INDEX, Configuration.of(Stream.of(nodes).map(NodeId::new).toList()));
    }

    private static Participant at(String node) {
        return new Participant(new NodeId(node), node + ":1~1");
    }

    private static void report(ComparisonRound round, String node, String checksum) {
        report(round, node, checksum, "v1");
    }

    private static void report(ComparisonRound round, String node, String checksum, String schema) {
        round.add(new ChecksumReport(at(node), INDEX, new StateChecksum(checksum, schema)));
    }

    private static Map<String, Verdict> verdictsByNode(ComparisonRound round, boolean isOver) {
        Map<String, Verdict> verdictsByNode = new TreeMap<>();
        round.verdicts(isOver)
                .forEach((who, judged) -> verdictsByNode.put(who.node().value(), judged.verdict()));
        return verdictsByNode;
    }

    @Test
    void theDivergedReplicaLearnsWhichReplicasAgree() {
        ComparisonRound round = among("a", "b", "c");
        report(round, "a", "1");
        report(round, "c", "2");
        assertEquals(Map.of(), verdictsByNode(round, false), "no majority yet");

        report(round, "b", "1");

        Map<Participant, ComparisonResult> verdicts = round.verdicts(false);
        assertEquals(new ComparisonResult(INDEX, Verdict.DIFFERS, List.of(at("a"), at("b"))), verdicts.get(at("c")));
        assertEquals(new ComparisonResult(INDEX, Verdict.ALIKE, List.of()), verdicts.get(at("a")));
        assertEquals(3, verdicts.size());
    }

    @Test
    void eachReplicaGetsOneVerdictEvenIfLate() {
        ComparisonRound round = among("a", "b", "c");
        report(round, "a", "1");
        report(round, "b", "1");
        assertEquals(Map.of("a", Verdict.ALIKE, "b", Verdict.ALIKE), verdictsByNode(round, false));

        report(round, "c", "2");

        assertEquals(Map.of("c", Verdict.DIFFERS), verdictsByNode(round, true));
    }

    @Test
    void withoutAMajorityTheRoundEndsAsDisputed() {
        ComparisonRound round = among("a", "b", "c");
        report(round, "a", "1");
        report(round, "b", "2");
        assertTrue(round.isDisputed());
        assertFalse(round.isComplete());
        assertEquals(Map.of(), verdictsByNode(round, false));

        assertEquals(Map.of("a", Verdict.DISPUTED, "b", Verdict.DISPUTED), verdictsByNode(round, true));
        report(round, "c", "2");

        assertEquals(
                Map.of("a", Verdict.DIFFERS, "b", Verdict.ALIKE, "c", Verdict.ALIKE),
                verdictsByNode(round, true),
                "a late report creates a majority");
    }

    @Test
    void aMajorityOfTheRespondersIsNotEnough() {
        ComparisonRound round = among("a", "b", "c", "d", "e");
        report(round, "a", "1");
        report(round, "b", "1");
        report(round, "c", "2");

        assertEquals(
                List.of(Verdict.DISPUTED),
                verdictsByNode(round, true).values().stream().distinct().toList());
    }

    @Test
    void aMissingReportIsNoDispute() {
        ComparisonRound round = among("a", "b", "c");
        report(round, "a", "1");

        assertFalse(round.isDisputed());
        assertEquals(Map.of(), verdictsByNode(round, true));
    }

    @Test
    void statesWithDifferentSchemasAreNotCompared() {
        ComparisonRound round = among("a", "b", "c");
        report(round, "a", "1", "v1");
        report(round, "b", "1", "v1");
        report(round, "c", "2", "v2");

        assertEquals(Map.of("a", Verdict.ALIKE, "b", Verdict.ALIKE), verdictsByNode(round, true));
    }

    private static void reportOfRelease(ComparisonRound round, String node, String checksum, String release) {
        round.add(new ChecksumReport(at(node), INDEX, new StateChecksum(checksum, "v1"), release));
    }

    @Test
    void aDifferenceBetweenReleasesIsNoDivergence() {
        ComparisonRound round = among("a", "b", "c");
        reportOfRelease(round, "a", "1", "old");
        reportOfRelease(round, "b", "2", "new");
        assertEquals(Map.of(), verdictsByNode(round, true));
        assertTrue(round.differsBetweenReleases());

        reportOfRelease(round, "c", "2", "new");

        assertEquals(Map.of("b", Verdict.ALIKE, "c", Verdict.ALIKE), verdictsByNode(round, true));
    }

    @Test
    void equalStatesOfTwoReleasesFormAMajority() {
        ComparisonRound round = among("a", "b", "c");
        reportOfRelease(round, "a", "1", "old");
        reportOfRelease(round, "b", "1", "new");
        reportOfRelease(round, "c", "2", "new");

        assertEquals(
                new ComparisonResult(INDEX, Verdict.DIFFERS, List.of(at("b"))),
                round.verdicts(true).get(at("c")));
    }

    @Test
    void twoVersionsWithoutAMajorityAreNoDispute() {
        ComparisonRound round = among("a", "b", "c");
        report(round, "a", "1", "v1");
        report(round, "c", "2", "v2");

        assertFalse(round.isDisputed());
        assertEquals(Map.of(), verdictsByNode(round, true));
    }

    @Test
    void theVerdictNamesThePartsOfASharedLogThatDiffer() {
        ComparisonRound round = among("a", "b", "c");
        Function<String, String> withOrder =
                sum -> PartChecksums.join("0", new TreeMap<>(Map.of("entities-Cart", "1", "entities-Order", sum)));
        report(round, "a", withOrder.apply("2"));
        report(round, "c", withOrder.apply("3"));
        List<String> order = List.of("entities-Order");
        assertEquals(
                new ComparisonResult(INDEX, Verdict.DISPUTED, List.of(), order),
                round.verdicts(true).get(at("c")));

        report(round, "b", withOrder.apply("2"));

        assertEquals(
                new ComparisonResult(INDEX, Verdict.DIFFERS, List.of(at("a"), at("b")), order),
                round.verdicts(true).get(at("c")));
    }
}
