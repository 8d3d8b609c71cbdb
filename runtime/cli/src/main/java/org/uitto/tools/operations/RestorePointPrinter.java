package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.uitto.backup.BackupLocation;
import org.uitto.backup.RestorePoint;
import org.uitto.backup.UnusableBackupException;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;

/** Prints the restore points of a location, for {@code restore --preview} and {@code --verify}. */
record RestorePointPrinter(BackupLocation location, OutputFormat format, PrintWriter out) {
    int preview(Optional<Instant> time) throws IOException {
        List<RestorePoint> points = location.points();
        Optional<RestorePoint> chosen = Optional.of(location.pointAt(time));
        format.printText(
                out,
                range(points, "") + " A restore takes that of " + chosen.get().time() + ".");
        List<String> problems = problemOf(chosen.get()).stream().toList();
        problems.forEach(problem -> format.printText(out, problem));
        format.printJson(out, () -> json("preview", points, chosen, problems));
        return ExitCode.OK;
    }

    private Optional<String> problemOf(RestorePoint point) throws IOException {
        try {
            return BackupText.partial(location.summaryOf(point));
        } catch (UnusableBackupException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    int verify() throws IOException {
        BackupLocation.Verification found = location.verify();
        List<RestorePoint> points = found.restorable();
        boolean isIntact = found.problems().isEmpty() && !points.isEmpty();
        found.problems().forEach(problem -> format.printText(out, problem));
        format.printText(out, points.isEmpty() ? "No restore point is intact." : range(points, "intact "));
        if (!points.isEmpty()) {
            problemOf(points.getLast()).ifPresent(problem -> format.printText(out, problem));
        }
        format.printJson(
                out,
                () -> json(
                        isIntact ? "intact" : "damaged",
                        points,
                        points.stream().reduce((_, later) -> later),
                        found.problems()));
        return isIntact ? ExitCode.OK : ExitCode.REFUSED;
    }

    private static String range(List<RestorePoint> points, String adjective) {
        return points.size() + " " + adjective + (points.size() == 1 ? "restore point" : "restore points") + " from "
                + points.getFirst().time() + " to " + points.getLast().time() + ".";
    }

    private static ObjectNode json(
            String result, List<RestorePoint> points, Optional<RestorePoint> chosen, List<String> problems) {
        return jsonObject()
                .put("result", result)
                .putPOJO(
                        "points",
                        points.stream().map(point -> point.time().toString()).toList())
                .put(
                        "point",
                        chosen.map(RestorePoint::time).map(Object::toString).orElse(null))
                .putPOJO("problems", problems);
    }
}
