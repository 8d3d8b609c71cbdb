package org.uitto.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.EntityLayoutReader.Layout;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.platform.Platform;

class EntityTypeCopierTest {
    private static final String FIRST = "entities-T";
    private static final String SECOND = "entities2-T";

    @TempDir
    private Path folder = Path.of("");

    private final List<String> copies = new ArrayList<>();
    private int groupsInFile;
    private boolean isWhole;

    private static Layout split(String phase) {
        return new Layout(List.of(FIRST, SECOND), Set.of(), Set.of(SECOND), phase, phase.equals("CUTTING"));
    }

    /** Copies a type whose successive queries return {@code layouts}. */
    private Map<String, String> copy(IntFunction<Layout> layouts, Set<String> unavailable, String... requested)
            throws IOException {
        AtomicInteger queries = new AtomicInteger();
        BackupLabel label = new BackupLabel(1, "cluster", Instant.EPOCH, Optional.empty());
        try (BackupWriter writer = BackupWriter.create(folder.resolve("backup"), label)) {
            Map<String, String> failed = new EntityTypeCopier(
                            Platform.jvm(),
                            "T",
                            isWhole,
                            () -> completedFuture(layouts.apply(queries.getAndIncrement())))
                    .copy(writer, List.of(requested).stream().map(GroupId::new).toList(), (group, needsSnapshot) -> {
                        if (unavailable.contains(group.value())) {
                            return Optional.of(group + " has no leader.");
                        }
                        copies.add(group.value() + (needsSnapshot ? " with snapshot" : ""));
                        writer.endGroup(LogPosition.ZERO, LogFingerprint.NONE);
                        return Optional.empty();
                    });
            groupsInFile = writer.mark().groups();
            return failed;
        }
    }

    @Test
    void aSplitDuringTheCopyRestartsItOnceTheSlicesHaveMoved() throws IOException {
        List<Layout> layouts = List.of(Layout.UNSPLIT, split("CUTTING"), split("CUTTING"), split("CUT"), split("CUT"));

        assertEquals(Map.of(), copy(layouts::get, Set.of(), FIRST));

        assertEquals(List.of(FIRST, FIRST, SECOND + " with snapshot"), copies);
        assertEquals(2, groupsInFile);
    }

    @Test
    void aTypeThatKeepsChangingIsLeftOut() throws IOException {
        Map<String, String> failed = copy(query -> split(query % 2 == 0 ? "CUT" : ""), Set.of(), FIRST);

        assertEquals(Set.of(FIRST, SECOND), failed.keySet());
        assertTrue(failed.toString().contains("was split while it was being copied"), failed::toString);
        assertEquals(0, groupsInFile);
    }

    @Test
    void anUnavailableGroupOfASplitTypeLeavesAPartialBackup() throws IOException {
        assertEquals(
                Set.of(SECOND),
                copy(_ -> split(""), Set.of(SECOND), FIRST, SECOND).keySet());
        assertEquals(1, groupsInFile);
    }

    @Test
    void theOtherGroupsAreCopiedIfTheFirstIsLost() throws IOException {
        IntFunction<Layout> lost = _ -> {
            throw new CompletionException(new TimeoutException());
        };

        assertEquals(Set.of(FIRST), copy(lost, Set.of(FIRST), FIRST, SECOND).keySet());
        assertEquals(List.of(SECOND), copies);
    }

    @Test
    void aPartialBackupNamesItsMissingGroups() throws IOException {
        Path file = folder.resolve("partial");
        try (BackupWriter writer =
                BackupWriter.create(file, new BackupLabel(1, "cluster", Instant.EPOCH, Optional.empty()))) {
            writer.finish(List.of(FIRST, SECOND));
        }

        assertEquals(List.of(FIRST, SECOND), BackupSummary.of(file).missing());
    }

    @Test
    void theGroupsOfAnUnsplitTypeAreIndependent() throws IOException {
        assertEquals(
                Set.of(SECOND),
                copy(_ -> Layout.UNSPLIT, Set.of(SECOND), FIRST, SECOND).keySet());
        assertEquals(1, groupsInFile);
    }

    @Test
    void aBackupOfAllGroupsNeedsThoseThatNoNodeHasReported() throws IOException {
        Layout unsplit = new Layout(List.of(FIRST, SECOND), Set.of(), Set.of(), "", false);
        assertEquals(Map.of(), copy(_ -> unsplit, Set.of(SECOND), FIRST));

        isWhole = true;
        assertEquals(Set.of(SECOND), copy(_ -> unsplit, Set.of(SECOND), FIRST).keySet());
        assertEquals(Map.of(), copy(_ -> unsplit, Set.of(), FIRST));
        assertEquals(List.of(FIRST, FIRST, FIRST, SECOND), copies);
    }

    @Test
    void aRestoreWithoutTheFirstGroupNeedsConsent() throws IOException {
        BackupSummary partial = new BackupSummary(
                new BackupLabel(1, "cluster", Instant.EPOCH, Optional.empty()),
                List.of(new GroupBackup(SECOND, "a", new TreeSet<>(), Optional.empty(), LogPosition.ZERO, 0, 0, 0)),
                List.of(FIRST),
                List.of(),
                Map.of());

        assertThrows(UnusableBackupException.class, () -> RestoreChoice.USUAL.requireFirstGroups(partial));
        new RestoreChoice(Map.of(), OptionalInt.empty(), true, false).requireFirstGroups(partial);
    }

    private static void restore(List<String> groups, List<String> missing, Map<String, List<String>> parts)
            throws IOException {
        RestoreChoice.USUAL.requireFirstGroups(new BackupSummary(
                new BackupLabel(1, "cluster", Instant.EPOCH, Optional.empty()),
                groups.stream()
                        .map(name -> new GroupBackup(
                                name, "a", new TreeSet<>(), Optional.empty(), LogPosition.ZERO, 0, 0, 0))
                        .toList(),
                missing,
                List.of(),
                parts));
    }

    @Test
    void theFirstGroupAndTheLaterOneMayBeInSharedLogs() throws IOException {
        String log = "shared-main";
        String other = "shared-other";

        assertThrows(
                UnusableBackupException.class,
                () -> restore(List.of(log), List.of(FIRST), Map.of(log, List.of(SECOND))));
        assertThrows(
                UnusableBackupException.class,
                () -> restore(List.of(SECOND), List.of(log), Map.of(log, List.of(FIRST))));
        assertThrows(UnusableBackupException.class, () -> restore(List.of(SECOND), List.of(log), Map.of()));
        assertThrows(
                UnusableBackupException.class,
                () -> restore(List.of(other), List.of(log), Map.of(log, List.of(FIRST), other, List.of(SECOND))));
        restore(List.of(SECOND, log), List.of(other), Map.of(log, List.of(FIRST)));
        restore(List.of(FIRST, log), List.of(other), Map.of(log, List.of(SECOND)));
    }
}
