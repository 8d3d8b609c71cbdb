package org.uitto.replicated.internal.protocol;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;

/**
 * The error of a replica, its failed entities and a reached memory limit, which share one text field of a serialized status. The status format
 * cannot take another field that Uitto 0.2 would skip, so 0.2 shows the whole text as the error. The entities follow
 * the error, one per line, with tabs between the components. The memory limit is the last line.
 */
record StatusText(Optional<String> error, FailedEntities failed, Optional<String> memoryLimit) {
    private static final String MEMORY_HEADING = "\nMemory limit: ";
    private static final Pattern MEMORY = Pattern.compile(MEMORY_HEADING + "([^\n]*)\\z");
    private static final String HEADING = "\nFailed entities: ";

    private static final Pattern FAILED = Pattern.compile(
            HEADING + "(\\d{1,9})((?:\n[^\t\n]*\t[^\t\n]*\t[^\t\n]*){0," + FailedEntities.MAX_NAMED + "})\\z");

    StatusText(Optional<String> error, FailedEntities failed) {
        this(error, failed, Optional.empty());
    }

    Optional<String> encode() {
        Optional<String> rest = encodeErrorAndEntities();
        return memoryLimit
                .map(limit -> rest.orElse("") + MEMORY_HEADING + limit)
                .or(() -> rest);
    }

    private Optional<String> encodeErrorAndEntities() {
        if (failed.count() == 0) {
            return error;
        }
        StringBuilder text = new StringBuilder(error.orElse("")).append(HEADING).append(failed.count());
        failed.named()
                .forEach(each ->
                        text.append('\n').append(String.join("\t", each.entityId(), each.event(), each.error())));
        return Optional.of(text.toString());
    }

    static StatusText decode(Optional<String> text) {
        Matcher found = MEMORY.matcher(text.orElse(""));
        if (!found.find()) {
            return decodeErrorAndEntities(text);
        }
        StatusText rest = decodeErrorAndEntities(before(found, text));
        return new StatusText(rest.error, rest.failed, Optional.of(found.group(1)));
    }

    private static Optional<String> before(Matcher found, Optional<String> text) {
        return text.map(all -> all.substring(0, found.start())).filter(rest -> !rest.isEmpty());
    }

    private static StatusText decodeErrorAndEntities(Optional<String> text) {
        Matcher found = FAILED.matcher(text.orElse(""));
        if (!found.find()) {
            return new StatusText(text, FailedEntities.NONE);
        }
        List<Failure> named = found.group(2)
                .lines()
                .skip(1)
                .map(line -> line.split("\t", -1))
                .map(parts -> new Failure(parts[0], parts[1], parts[2]))
                .toList();
        return new StatusText(before(found, text), new FailedEntities(Integer.parseInt(found.group(1)), named));
    }
}
