package org.uitto.replicated.internal.protocol;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;

/**
 * The error of a replica and its failed entities, which share one text field of a serialized status. The status format
 * cannot take another field that Uitto 0.2 would skip, so 0.2 shows the whole text as the error. The entities follow
 * the error, one per line, with tabs between the components.
 */
record StatusText(Optional<String> error, FailedEntities failed) {
    private static final String HEADING = "\nFailed entities: ";

    private static final Pattern FAILED = Pattern.compile(
            HEADING + "(\\d{1,9})((?:\n[^\t\n]*\t[^\t\n]*\t[^\t\n]*){0," + FailedEntities.MAX_NAMED + "})\\z");

    Optional<String> encode() {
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
        return new StatusText(
                text.map(all -> all.substring(0, found.start())).filter(error -> !error.isEmpty()),
                new FailedEntities(Integer.parseInt(found.group(1)), named));
    }
}
