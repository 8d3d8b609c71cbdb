package org.uitto.replicated.internal.compatibility;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/**
 * Carries the error of a replica, its failed entities and a reached memory limit in the one text field of the status of Uitto
 * 0.1. Uitto 0.3 parses it, and earlier releases show all of it as the error. The entities follow the error, one per line,
 * with tabs between the components. The memory limit is the last line.
 */
public final class StatusText {
    /** Starts the error if it is a name conflict. */
    private static final String CONFLICT = "another group of this name is running";

    private static final String MEMORY_HEADING = "\nMemory limit: ";
    private static final Pattern MEMORY = Pattern.compile(MEMORY_HEADING + "([^\n]*)\\z");
    private static final String HEADING = "\nFailed entities: ";
    private static final Pattern FAILED = Pattern.compile(
            HEADING + "(\\d{1,9})((?:\n[^\t\n]*\t[^\t\n]*\t[^\t\n]*){0," + FailedEntities.MAX_NAMED + "})\\z");

    private StatusText() {}

    /** Returns the text; empty if nothing is wrong with the replica. */
    public static Optional<String> encode(ReplicaStatus status) {
        StringBuilder text = new StringBuilder(escapedError(status.group()));
        FailedEntities failed = status.failedEntities();
        if (failed.count() > 0) {
            text.append(HEADING).append(failed.count());
            for (Failure each : failed.named()) {
                text.append('\n').append(String.join("\t", each.entityId(), each.event(), each.error()));
            }
        }
        status.memoryLimit().ifPresent(limit -> text.append(MEMORY_HEADING).append(limit));
        return text.isEmpty() ? Optional.empty() : Optional.of(text.toString());
    }

    /** An error may quote an exception of the application, which must not be mistaken for a heading or a conflict. */
    private static String escapedError(GroupStatus group) {
        String error = group.trouble().orElse("");
        for (String heading : List.of(HEADING, MEMORY_HEADING)) {
            error = error.replace(heading, heading.replace('\n', ' '));
        }
        if (error.startsWith(CONFLICT) == group.nameConflict()) {
            return error;
        }
        return (group.nameConflict() ? CONFLICT : "error") + ": " + error;
    }

    /** Returns {@code status} with the details in {@code text}. */
    public static ReplicaStatus decode(ReplicaStatus status, String text) {
        Matcher memory = MEMORY.matcher(text);
        Optional<String> limit = memory.find() ? Optional.of(memory.group(1)) : Optional.empty();
        Matcher entities = FAILED.matcher(memory.replaceFirst(""));
        FailedEntities failed = entities.find() ? decodeEntities(entities) : FailedEntities.NONE;
        String error = entities.replaceFirst("");
        GroupStatus group =
                error.isEmpty() ? status.group() : status.group().withTrouble(error, error.startsWith(CONFLICT));
        return new ReplicaStatus(
                group,
                status.appliedIndex(),
                status.snapshotUnderWay(),
                status.sessionCount(),
                status.stateDigest(),
                failed,
                limit,
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
    }

    private static FailedEntities decodeEntities(Matcher found) {
        List<Failure> named = found.group(2)
                .lines()
                .skip(1)
                .map(line -> line.split("\t", -1))
                .map(parts -> new Failure(parts[0], parts[1], parts[2]))
                .toList();
        return new FailedEntities(Integer.parseInt(found.group(1)), named);
    }
}
