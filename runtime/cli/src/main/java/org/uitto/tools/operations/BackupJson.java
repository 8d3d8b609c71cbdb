package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;
import static org.uitto.tools.commandline.OutputFormat.jsonStrings;

import com.fasterxml.jackson.databind.node.ObjectNode;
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

/** Renders the results of backup and restore as JSON. */
final class BackupJson {
    private BackupJson() {}

    static ObjectNode created(Path file, BackupReport report, boolean isComplete) {
        return jsonObject()
                .put("file", file.toString())
                .put("result", isComplete ? "done" : "partly-done")
                .put("bytes", report.lengthBytes())
                .putPOJO("groups", groups(report.contents()))
                .putPOJO("whole_again", report.wholeAgain())
                .putPOJO("failed", report.failed())
                .putPOJO("silent", report.silent())
                .put("reason", "");
    }

    static ObjectNode failed(Path file, String reason) {
        return jsonObject()
                .put("file", file.toString())
                .put("result", "failed")
                .putNull("bytes")
                .putPOJO("groups", List.of())
                .putPOJO("whole_again", List.of())
                .putPOJO("failed", Map.of())
                .putPOJO("silent", List.of())
                .put("reason", reason);
    }

    private static List<ObjectNode> groups(BackupSummary summary) {
        return summary.groups().stream()
                .map(group -> group(group).putPOJO("parts", summary.parts().getOrDefault(group.name(), List.of())))
                .toList();
    }

    private static ObjectNode group(GroupBackup group) {
        return jsonObject()
                .put("group", group.name())
                .putPOJO("voters", new TreeSet<>(group.voters()))
                .put("after_index", group.after().map(after -> after.index()).orElse(null))
                .put("last_index", group.last().index())
                .put("snapshot_bytes", group.snapshotBytes())
                .put("entries", group.entryCount())
                .put("entry_bytes", group.entryBytes());
    }

    /** Renders the contents of a backup and of its base backups. */
    static ObjectNode preview(BackupChain backup) {
        List<ObjectNode> files = backup.files().stream()
                .map(file -> {
                    BackupSummary summary =
                            backup.summaries().get(backup.files().indexOf(file));
                    return jsonObject()
                            .put("file", file.toString())
                            .put("cluster", summary.label().cluster())
                            .put("begun", summary.label().begun().toString())
                            .put(
                                    "goes_on_from",
                                    summary.label()
                                            .before()
                                            .map(BackupLabel.Before::fileName)
                                            .orElse(null))
                            .putPOJO("groups", groups(summary))
                            .putPOJO("unlisted", summary.unlisted());
                })
                .toList();
        return jsonObject()
                .put("result", "preview")
                .putPOJO("groups", BackupText.restored(backup))
                .putPOJO("left_out", BackupText.omitted(backup))
                .putPOJO("files", files);
    }

    static ObjectNode restored(Restored restored, List<String> others, Optional<Instant> point) {
        return jsonObject()
                .put("result", "done")
                .put("point", point.map(Object::toString).orElse(null))
                .put("node", restored.node())
                .putPOJO("groups", restored.actors())
                .putPOJO("others", others)
                .putPOJO("folders", jsonStrings(restored.folders()))
                .putPOJO("elsewhere", restored.elsewhere())
                .put("reason", "");
    }

    static ObjectNode refused(String reason) {
        return jsonObject()
                .put("result", "refused")
                .putNull("point")
                .putNull("node")
                .putPOJO("groups", List.of())
                .putPOJO("others", List.of())
                .putPOJO("folders", List.of())
                .putPOJO("elsewhere", Map.of())
                .put("reason", reason);
    }
}
