package org.uitto.replicated.internal.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ChecksumReport;
import org.uitto.replicated.internal.protocol.ComparisonMessage.ComparisonResult;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.ComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.protocol.ComparisonMessage.Verdict;

/** Who is told what when the states of replicas are compared. */
class ComparisonRoundTest {
    private static final long INDEX = 7;

    private static ComparisonRound among(String... nodes) {
        return new ComparisonRound(
                INDEX, Configuration.of(Stream.of(nodes).map(NodeId::new).toList()));
    }

    private static Participant at(String node) {
        return new Participant(new NodeId(node), node + ":1~1");
    }

    private static void says(ComparisonRound round, String node, String checksum) {
        says(round, node, checksum, "v1");
    }

    private static void says(ComparisonRound round, String node, String checksum, String shape) {
        round.add(new ChecksumReport(at(node), INDEX, new StateChecksum(checksum, shape)));
    }

    private static Map<String, Verdict> told(ComparisonRound round, boolean isOver) {
        Map<String, Verdict> told = new TreeMap<>();
        round.verdicts(isOver).forEach((who, judged) -> told.put(who.node().value(), judged.verdict()));
        return told;
    }

    @Test
    void theOneThatDiffersFromTwoIsToldWhoIsRight() {
        ComparisonRound round = among("a", "b", "c");
        says(round, "a", "1");
        says(round, "c", "2");
        assertEquals(Map.of(), told(round, false), "nobody can tell yet");

        says(round, "b", "1");

        Map<Participant, ComparisonResult> verdicts = round.verdicts(false);
        assertEquals(new ComparisonResult(INDEX, Verdict.DIFFERS, List.of(at("a"), at("b"))), verdicts.get(at("c")));
        assertEquals(new ComparisonResult(INDEX, Verdict.ALIKE, List.of()), verdicts.get(at("a")));
        assertEquals(3, verdicts.size());
    }

    @Test
    void eachIsToldOnceAndALatecomerToo() {
        ComparisonRound round = among("a", "b", "c");
        says(round, "a", "1");
        says(round, "b", "1");
        assertEquals(Map.of("a", Verdict.ALIKE, "b", Verdict.ALIKE), told(round, false));

        says(round, "c", "2");

        assertEquals(Map.of("c", Verdict.DIFFERS), told(round, true));
    }

    @Test
    void withoutAMajorityAllAreToldThatItIsDisputedOnceNobodyElseIsWaitedFor() {
        ComparisonRound round = among("a", "b", "c");
        says(round, "a", "1");
        says(round, "b", "2");
        assertTrue(round.isDisputed());
        assertFalse(round.isComplete());
        assertEquals(Map.of(), told(round, false));

        assertEquals(Map.of("a", Verdict.DISPUTED, "b", Verdict.DISPUTED), told(round, true));
        says(round, "c", "2");

        assertEquals(
                Map.of("a", Verdict.DIFFERS, "b", Verdict.ALIKE, "c", Verdict.ALIKE),
                told(round, true),
                "one who comes late decides it");
    }

    @Test
    void twoOfFiveAreNoMajorityThoughTheyAreTheMostOfThoseThatAnswer() {
        ComparisonRound round = among("a", "b", "c", "d", "e");
        says(round, "a", "1");
        says(round, "b", "1");
        says(round, "c", "2");

        assertEquals(
                List.of(Verdict.DISPUTED),
                told(round, true).values().stream().distinct().toList());
    }

    @Test
    void silenceIsNoState() {
        ComparisonRound round = among("a", "b", "c");
        says(round, "a", "1");

        assertFalse(round.isDisputed());
        assertEquals(Map.of(), told(round, true));
    }

    @Test
    void statesOfOtherClassesAreNotCompared() {
        ComparisonRound round = among("a", "b", "c");
        says(round, "a", "1", "v1");
        says(round, "b", "1", "v1");
        says(round, "c", "2", "v2");

        assertEquals(Map.of("a", Verdict.ALIKE, "b", Verdict.ALIKE), told(round, true));
    }

    @Test
    void twoVersionsWithoutAMajorityAreNoDispute() {
        ComparisonRound round = among("a", "b", "c");
        says(round, "a", "1", "v1");
        says(round, "c", "2", "v2");

        assertFalse(round.isDisputed());
        assertEquals(Map.of(), told(round, true));
    }
}
