package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.backup.BackupStatus;
import org.uitto.tools.operations.Finding.Kind;

class BackupTextTest {
    private static List<Kind> problemsOf(Duration age, List<String> errors, List<String> omitted) {
        var status = new BackupStatus(
                "/backups",
                Optional.of("a"),
                Optional.of(Instant.EPOCH),
                age,
                Duration.ofMinutes(1),
                Instant.EPOCH,
                errors,
                omitted,
                List.of(),
                List.of());
        return BackupText.problems(status).stream().map(Finding::kind).toList();
    }

    @Test
    void backupsThatFailOrArePartialOrOverdueAreProblems() {
        assertEquals(List.of(), problemsOf(Duration.ofMinutes(7), List.of(), List.of()));
        assertEquals(List.of(Kind.BACKUP), problemsOf(Duration.ZERO, List.of("node a: no space"), List.of()));
        assertEquals(List.of(Kind.BACKUP), problemsOf(Duration.ZERO, List.of(), List.of("shared-main")));
        assertEquals(List.of(Kind.BACKUP), problemsOf(Duration.ofMinutes(8), List.of(), List.of()));
    }
}
