package org.uitto.backup;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;

/** Tests the placement of restored groups on the nodes of a new cluster. */
class RestoreChoiceTest {
    private static final Set<String> ALL = Set.of("a", "b", "c", "d");
    private static final BackupChain BACKUP = new BackupChain(
            List.of(Path.of("file")),
            List.of(new BackupSummary(
                    new BackupLabel(1, "test", Instant.EPOCH, Optional.empty()),
                    List.of(group("everywhere", ALL), group("own", Set.of("b", "c", "d"))),
                    List.of(),
                    List.of(),
                    Map.of())));

    private static GroupBackup group(String name, Set<String> voters) {
        return new GroupBackup(name, "b", voters, Optional.empty(), new LogPosition(1, 1), 0, 1, 1);
    }

    private static Map<String, SortedMap<NodeId, Member>> placements(Map<String, Set<String>> members)
            throws UnusableBackupException {
        SortedMap<NodeId, Member> nodes = new TreeMap<>();
        ALL.forEach(node -> nodes.put(new NodeId(node), Member.at(node + ":1")));
        return new RestoreChoice(members, OptionalInt.empty(), false, false).membersIn(BACKUP, nodes);
    }

    @Test
    void aGroupWithItsOwnMembersNeedsExplicitPlacement() throws UnusableBackupException {
        String refusal = String.valueOf(assertThrows(UnusableBackupException.class, () -> placements(Map.of()))
                .getMessage());
        assertTrue(refusal.contains("--members own=b,c,d"), refusal);

        Map<String, SortedMap<NodeId, Member>> placements = placements(Map.of("own", Set.of("b", "c", "d")));
        assertEquals(new NodeId("b"), requireNonNull(placements.get("own")).firstKey());
        assertEquals(4, requireNonNull(placements.get("everywhere")).size());
    }

    @Test
    void rejectsMembersOutsideTheNewCluster() {
        assertThrows(UnusableBackupException.class, () -> placements(Map.of("own", Set.of("b", "x"))));
    }
}
