package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.uitto.NodeStatus;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;
import org.uitto.tools.terminal.ScreenLine;
import org.uitto.tools.terminal.ScreenLine.Style;

/** The screen that {@code top} renders from two samples of a cluster. */
class TopScreenTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final Configuration MEMBERS = Configuration.of(Map.of(A, Member.at("one:1"), B, Member.at("two:2")));

    static ReplicaStatus replica(String group, Role role, long commitIndex, long lag, Optional<String> trouble) {
        return replica(group, role, commitIndex, lag, 10, trouble);
    }

    private static ReplicaStatus replica(
            String group, Role role, long commitIndex, long lag, long lastContactMillisAgo, Optional<String> trouble) {
        PeerStatus peer = new PeerStatus(
                B,
                commitIndex - lag,
                commitIndex + 1,
                PeerStatus.Mode.REPLICATE,
                PeerStatus.Standing.COUNTS,
                lag,
                lastContactMillisAgo,
                0,
                0);
        GroupStatus status = new GroupStatus(
                new GroupId(group),
                role == Role.LEADER ? A : B,
                1,
                role,
                7,
                Optional.of(A),
                Optional.of(A).filter(_ -> role == Role.LEADER || role == Role.FOLLOWER),
                new LogStatus(LogPosition.ZERO, new LogPosition(7, 90), commitIndex, 90, Optional.empty(), 0, 0),
                new DiskStatus(0, 0, 0),
                MEMBERS,
                1,
                role == Role.LEADER ? List.of(peer) : List.of(),
                Optional.empty(),
                false,
                trouble,
                ProtocolVersion.FIRST,
                false);
        return new ReplicaStatus(
                status,
                commitIndex,
                false,
                1,
                "",
                FailedEntities.NONE,
                Optional.empty(),
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
    }

    private static ClusterView view(List<ReplicaStatus> ofA, List<ReplicaStatus> ofB) {
        Map<String, NodeStatus> answers = new TreeMap<>(Map.of("one:1", new NodeStatus(ofA, List.of())));
        if (!ofB.isEmpty()) {
            answers.put("two:2", new NodeStatus(ofB, List.of()));
        }
        return new ClusterView(
                new TreeMap<>(answers), new TreeSet<>(ofB.isEmpty() ? List.of("two:2") : List.of()), new TreeSet<>());
    }

    private static ReplicaStatus leads(String group, long commitIndex, long lag) {
        return replica(group, Role.LEADER, commitIndex, lag, Optional.empty());
    }

    private static ReplicaStatus follows(String group, long commitIndex, Optional<String> trouble) {
        return replica(group, Role.FOLLOWER, commitIndex, 0, trouble);
    }

    /** Renders the screen for two samples taken two seconds apart. */
    private static TopScreen screen(ClusterView before, ClusterView now) {
        return new TopScreen(now, GroupRates.of(sample(now, 2), sample(before, 0)), LocalTime.NOON);
    }

    private static TimestampedClusterView sample(ClusterView view, int second) {
        Map<String, Long> nanos = new TreeMap<>();
        view.replies().keySet().forEach(contact -> nanos.put(contact, TimeUnit.SECONDS.toNanos(second)));
        return new TimestampedClusterView(view, nanos);
    }

    private static String lastLine(TopScreen screen) {
        List<String> lines = texts(screen.allLines());
        return lines.getLast();
    }

    private static List<String> texts(List<ScreenLine> lines) {
        return lines.stream().map(ScreenLine::text).toList();
    }

    @Test
    void showsWriteRatesAndLag() {
        ClusterView before = view(
                List.of(leads("idle", 5, 0), leads("busy", 10, 0)),
                List.of(follows("idle", 5, Optional.empty()), follows("busy", 10, Optional.empty())));
        ClusterView now = view(
                List.of(leads("idle", 5, 0), leads("busy", 50, 3)),
                List.of(follows("idle", 5, Optional.empty()), follows("busy", 47, Optional.empty())));

        assertEquals("""
                12:00  2 of 2 nodes respond, 2 groups, 20 writes/s, healthy

                NODE  CONTACT  REPLICAS  LEADS  WRITES/S  NOTES
                a     one:1    2         2      20
                b     two:2    2         0      0

                GROUP  LEADER  TERM  WRITES/S  LAG  SLOWEST  NOTES
                busy   a       7     20        3    b
                idle   a       7     0         0    -
                """.strip(), String.join("\n", texts(screen(before, now).allLines())));
    }

    @Test
    void namesFailedEntitiesAndTheirEvents() {
        FailedEntities failed = new FailedEntities(12, List.of(new FailedEntities.Failure("anna", "Paid", "Overflow")));
        ReplicaStatus follower = new ReplicaStatus(
                follows("cart", 5, Optional.empty()).group(),
                5,
                false,
                1,
                "",
                failed,
                Optional.empty(),
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());

        assertEquals(
                List.of(
                        "Node b in group cart: entity \"anna\" cannot apply event Paid: Overflow",
                        "Node b in group cart: failed entities: 12. See UittoEntityFailed in docs/operate/runbook.md."),
                view(List.of(leads("cart", 5, 0)), List.of(follower)).problems());
    }

    @Test
    void statusNamesOldVersionsWithoutCallingThemAProblem() {
        OldVersions versions = new OldVersions(
                false,
                List.of(
                        new OldVersions.Use("Paid", OldVersions.Place.DISK_STORE),
                        new OldVersions.Use("Paid", OldVersions.Place.STASH)));
        ReplicaStatus follower = new ReplicaStatus(
                follows("cart", 5, Optional.empty()).group(),
                5,
                false,
                1,
                "",
                FailedEntities.NONE,
                Optional.empty(),
                versions,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
        ClusterView view = view(List.of(leads("cart", 5, 0)), List.of(follower));

        assertEquals(List.of(), view.problems());
        assertEquals(
                List.of(
                        "An old version of Paid is still stored: disk-store of cart on node b; stash of cart on node b. Keep the code that reads it."),
                StatusTable.oldVersions(view));
    }

    private static ReplicaStatus skippingData(ReplicaStatus of) {
        OldVersions versions = new OldVersions(false, List.of(new OldVersions.Use("Paid", OldVersions.Place.EVENTS)));
        return new ReplicaStatus(
                of.group(),
                5,
                false,
                1,
                "",
                FailedEntities.NONE,
                Optional.empty(),
                versions,
                List.of(),
                new ReleaseStatus(false, 0, true, List.of(), List.of()),
                List.of());
    }

    @Test
    void skippedDataIsAProblemOnceNoReplicaCanReadIt() {
        ReplicaStatus follower = skippingData(follows("cart", 5, Optional.empty()));
        ClusterView rollout = view(List.of(leads("cart", 5, 0)), List.of(follower));
        ClusterView rollback = view(List.of(skippingData(leads("cart", 5, 0))), List.of(follower));

        assertEquals(List.of(), rollout.problems());
        assertEquals(
                List.of(Finding.Kind.UNREADABLE_DATA),
                rollback.findings().stream().map(Finding::kind).toList());
        assertEquals(
                List.of("Another version of Paid is still stored: events of cart on node a and 1 more."
                        + " It may be from a release with fields or types that this one lacks."),
                StatusTable.oldVersions(rollback));
    }

    @Test
    void listsProblemsFirst() {
        ClusterView now = view(
                List.of(leads("busy", 50, 0), leads("ill", 5, 0)),
                List.of(follows("busy", 50, Optional.empty()), follows("ill", 5, Optional.of("its state differs"))));

        List<ScreenLine> lines = screen(now, now).allLines();

        assertEquals(new ScreenLine("Node b in group ill: its state differs", Style.PROBLEM), lines.get(1));
        assertTrue(lines.get(8).text().startsWith("ill "), lines::toString);
        assertEquals(Style.PROBLEM, lines.get(8).style());
        assertTrue(lines.get(8).text().endsWith("error on b"), lines::toString);
    }

    @Test
    void reportsAnUnresponsiveNode() {
        ClusterView now = view(List.of(leads("counter", 50, 8)), List.of());

        List<String> lines = texts(screen(now, now).allLines());

        assertEquals("12:00  1 of 2 nodes respond, 1 group, 0 writes/s, UNHEALTHY", lines.get(0));
        assertEquals("The node at two:2 does not respond.", lines.get(1));
        assertTrue(lines.get(5).matches("- +two:2 .*does not respond"), lines::toString);
        assertEquals("counter  a       7     0         8    b        b does not respond", lines.getLast());
    }

    private static ClusterView leaderAnd(Role roleOfB, long lastContactMillisAgo) {
        return view(
                List.of(replica("counter", Role.LEADER, 50, 0, lastContactMillisAgo, Optional.empty())),
                List.of(replica("counter", roleOfB, 50, 0, Optional.empty())));
    }

    @Test
    void reportsALeaderlessNodeOnceTheLeaderLosesContact() {
        assertEquals(
                List.of(
                        "Node b is not participating in group counter: it is pre-candidate and knows no leader. Can the nodes reach"
                                + " each other?"),
                leaderAnd(Role.PRE_CANDIDATE, 5_000).problems());
        assertEquals(
                List.of("Node b is not participating in group counter: it is still loading its data."),
                leaderAnd(Role.RECOVERING, 5_000).problems());
        ClusterView cutOff = leaderAnd(Role.PRE_CANDIDATE, 5_000);
        assertTrue(lastLine(screen(cutOff, cutOff)).endsWith("  error on b"));

        assertEquals(List.of(), leaderAnd(Role.PRE_CANDIDATE, 10).problems(), "the leader was elected just now");
        assertEquals(List.of(), leaderAnd(Role.FOLLOWER, 5_000).problems());
    }

    @Test
    void distinguishesAMissingReplicaFromAnUnresponsiveNode() {
        ClusterView now = view(
                List.of(leads("counter", 50, 0), leads("other", 50, 0)),
                List.of(follows("other", 50, Optional.empty())));

        List<String> lines = texts(screen(now, now).allLines());

        assertTrue(lines.get(lines.size() - 2).endsWith("  no replica on b responds"), lines::toString);
    }

    @Test
    void recoveredEntriesDoNotCountAsWrites() {
        List<ReplicaStatus> ofB = List.of(follows("counter", 0, Optional.empty()));
        ClusterView starting = view(List.of(follows("counter", 0, Optional.empty())), ofB);
        ClusterView started = view(List.of(leads("counter", 1_000_000, 0)), ofB);

        assertEquals("counter  a       7     -         0    -", lastLine(screen(starting, started)));
    }

    @Test
    void lagIsUnknownForANodeThatNeverReplied() {
        ClusterView now = view(List.of(leads("counter", 50, 50)), List.of());

        assertEquals("counter  a       7     0         -    -        b does not respond", lastLine(screen(now, now)));
    }

    @Test
    void reportsAStaleContactPointAndStaysHealthy() {
        ClusterView whole = view(List.of(leads("counter", 50, 0)), List.of(follows("counter", 50, Optional.empty())));
        ClusterView now = new ClusterView(whole.replies(), whole.unresponsive(), new TreeSet<>(List.of("three:3")));

        List<ScreenLine> lines = screen(now, now).allLines();

        assertTrue(lines.get(0).text().endsWith("2 of 2 nodes respond, 1 group, 0 writes/s, healthy"));
        assertEquals(
                ScreenLine.plain(
                        "No node responds at three:3, and no group has a member there: remove it from the contact points."),
                lines.get(1));
    }

    @Test
    void paginatesManyGroups() {
        List<ReplicaStatus> ofA = new ArrayList<>();
        List<ReplicaStatus> ofB = new ArrayList<>();
        for (int i = 10; i < 40; i++) {
            ofA.add(leads("group-" + i, i, 0));
            ofB.add(follows("group-" + i, i, Optional.empty()));
        }
        TopScreen screen = screen(view(ofA, ofB), view(ofA, ofB));

        List<String> first = texts(screen.pageLines(20, TopScreen.Order.NAME, 0));
        List<String> last = texts(screen.pageLines(20, TopScreen.Order.NAME, 9));

        assertEquals(20, first.size());
        assertTrue(first.get(7).startsWith("group-10 "), first::toString);
        assertTrue(first.get(19).endsWith("(by name, 1 to 12 of 30)"), first::toString);
        assertEquals(20, last.size());
        assertTrue(last.get(12).startsWith("group-39 "), last::toString);
        assertTrue(last.get(19).endsWith("25 to 30 of 30)"), last::toString);
    }
}
