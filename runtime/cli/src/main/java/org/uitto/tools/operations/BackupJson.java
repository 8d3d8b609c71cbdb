package org.uitto.tools.operations;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupLabel;
import org.uitto.backup.BackupReport;
import org.uitto.backup.BackupSummary;
import org.uitto.backup.GroupBackup;
import org.uitto.backup.Restored;
import org.uitto.tools.commandline.JsonLine;

/** Renders the results of backup and restore as JSON. */
final class BackupJson {
    private BackupJson() {}

    static JsonLine created(Path file, BackupReport report, boolean isComplete) {
        return new JsonLine()
                .put("file", file)
                .put("result", isComplete ? "done" : "partly-done")
                .put("bytes", report.lengthBytes())
                .put("groups", groups(report.contents()))
                .put("whole_again", report.wholeAgain())
                .put("failed", report.failed())
                .put("silent", report.silent())
                .put("reason", "");
    }

    static JsonLine failed(Path file, String reason) {
        return new JsonLine()
                .put("file", file)
                .put("result", "failed")
                .put("bytes", null)
                .put("groups", List.of())
                .put("whole_again", List.of())
                .put("failed", Map.of())
                .put("silent", List.of())
                .put("reason", reason);
    }

    private static List<JsonLine> groups(BackupSummary summary) {
        return summary.groups().stream()
                .map(group -> group(group).put("parts", summary.parts().getOrDefault(group.name(), List.of())))
                .toList();
    }

    private static JsonLine group(GroupBackup group) {
        return new JsonLine()
                .put("group", group.name())
                .put("voters", new TreeSet<>(group.voters()))
                .put("after_index", group.after().map(after -> after.index()))
                .put("last_index", group.last().index())
                .put("snapshot_bytes", group.snapshotBytes())
                .put("entries", group.entryCount())
                .put("entry_bytes", group.entryBytes());
    }

    /** Renders the contents of a backup and of its base backups. */
    static JsonLine preview(BackupChain backup) {
        List<JsonLine> files = backup.files().stream()
                .map(file -> {
                    BackupSummary summary =
                            backup.summaries().get(backup.files().indexOf(file));
                    return new JsonLine()
                            .put("file", file)
                            .put("cluster", summary.label().cluster())
                            .put("begun", summary.label().begun())
                            .put("goes_on_from", summary.label().before().map(BackupLabel.Before::fileName))
                            .put("groups", groups(summary))
                            .put("unlisted", summary.unlisted());
                })
                .toList();
        return new JsonLine()
                .put("result", "preview")
                .put("groups", BackupText.restored(backup))
                .put("left_out", BackupText.omitted(backup))
                .put("files", files);
    }

    static JsonLine restored(Restored restored, List<String> others, Optional<Instant> point) {
        return new JsonLine()
                .put("result", "done")
                .put("point", point)
                .put("node", restored.node())
                .put("groups", restored.actors())
                .put("others", others)
                .put("folders", restored.folders())
                .put("elsewhere", restored.elsewhere())
                .put("reason", "");
    }

    static JsonLine refused(String reason) {
        return new JsonLine()
                .put("result", "refused")
                .put("point", null)
                .put("node", null)
                .put("groups", List.of())
                .put("others", List.of())
                .put("folders", List.of())
                .put("elsewhere", Map.of())
                .put("reason", reason);
    }
}
