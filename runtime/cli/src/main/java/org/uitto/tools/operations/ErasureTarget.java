package org.uitto.tools.operations;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;

/** Finds out what is stored under an id before its erasure, which succeeds for any id. Blocks. */
record ErasureTarget(ActorSystem<?> system, EntityTypeKey<?> key, String id, Duration timeout) {
    private static final int PAGE_SIZE = 1_000;
    private static final Pattern INVISIBLE =
            Pattern.compile("\\p{Cc}|^[\\p{Z}\\p{Cf}]+|[\\p{Z}\\p{Cf}]+(?=\\p{Cc}*\\z)");

    enum Found {
        STATE("Found the entity's state."),
        EVENTS("Found no state, but events from before its deletion."),
        EARLIER_ERASURE("Found no state, but an earlier erasure. That may have found nothing, so check the id."),
        NO_STATE("Found no state, and could not read the events, which needs an operator certificate or more time."),
        NOTHING("Found no state and no retained events.");

        final String text;

        Found(String text) {
            this.text = text;
        }

        /** Returns whether it proves that the entity has existed. */
        boolean isData() {
            return this == STATE || this == EVENTS;
        }

        boolean isNothing() {
            return this == NO_STATE || this == NOTHING;
        }
    }

    /** Returns whether the id has characters that a list adds unnoticed, such as the CR of a line end. */
    static boolean hasInvisiblePart(String id) {
        return INVISIBLE.matcher(id).find();
    }

    /** Returns whether the id is most likely another one with invisible characters. An earlier erasure may have had the same mistake. */
    boolean isMistyped(Found found) {
        return hasInvisiblePart(id)
                && (found.isNothing()
                        || (found == Found.EARLIER_ERASURE
                                && exists(INVISIBLE.matcher(id).replaceAll(""))));
    }

    static String escaped(String id) {
        return INVISIBLE
                .matcher(id)
                .replaceAll(part -> Matcher.quoteReplacement(
                        String.format(Locale.ROOT, "\\u%04x", part.group().codePointAt(0))));
    }

    /** @throws CompletionException if a group has no leader */
    Found find() {
        if (exists(id)) {
            return Found.STATE;
        } else if (EntityErasure.of(system)
                .status(key, id, timeout)
                .toCompletableFuture()
                .join()
                .isErased()) {
            return Found.EARLIER_ERASURE;
        }
        try {
            return EntityInspection.of(system, key)
                    .events(id)
                    .filter(line -> line.contains("\"time\"")) // A gap has none.
                    .completionTimeout(timeout)
                    .runWith(Sink.headOption(), system)
                    .toCompletableFuture()
                    .join()
                    .map(_ -> Found.EVENTS)
                    .orElse(Found.NOTHING);
        } catch (CompletionException _) {
            return Found.NO_STATE;
        }
    }

    /** Lists the ids of the entity's slice. Unlike its state, they can be read without an operator certificate. */
    private boolean exists(String wanted) {
        int slice = key.sliceOf(wanted);
        // A page starts in the slice of its cursor, and this one sorts before the slice's other ids.
        Optional<String> after = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "\0\0" + number)
                .filter(cursor -> key.sliceOf(cursor) == slice)
                .findFirst();
        while (after.isPresent()) {
            EntityPage page = ClusterSharding.get(system)
                    .entityIds(key, after, PAGE_SIZE, timeout)
                    .toCompletableFuture()
                    .join();
            if (page.entityIds().contains(wanted)) {
                return true;
            }
            after = page.next().filter(last -> key.sliceOf(last) == slice && last.compareTo(wanted) < 0);
        }
        return false;
    }
}
