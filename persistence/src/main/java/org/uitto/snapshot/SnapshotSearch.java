package org.uitto.snapshot;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a search for an intact snapshot, from the newest to the oldest.
 *
 * @param skipped the corrupt snapshots, newest first
 * @param found the first intact one
 */
record SnapshotSearch(List<Skipped> skipped, Optional<StoredSnapshot> found, String foundPath) {
    SnapshotSearch() {
        this(List.of(), Optional.empty(), "");
    }

    /** An unusable file, with a reason that is meant to follow its path. */
    record Skipped(String path, String damage) {
        @Override
        public String toString() {
            return path + ": " + damage;
        }
    }

    SnapshotSearch withSkipped(String path, String damage) {
        return new SnapshotSearch(
                Stream.concat(skipped.stream(), Stream.of(new Skipped(path, damage)))
                        .toList(),
                found,
                foundPath);
    }

    SnapshotSearch withFound(String path, StoredSnapshot snapshot) {
        return new SnapshotSearch(skipped, Optional.of(snapshot), path);
    }

    /** Throws if the search found only corrupt snapshots, which must not be mistaken for having none. */
    SnapshotSearch orThrowIfDamaged(String persistenceId) {
        if (!skipped.isEmpty()) {
            throw new SnapshotDamagedException(
                    "Persistence id \"" + persistenceId + "\" has snapshots, but those that"
                            + " could be used are corrupt: " + list()
                            + ". They are not ignored, because the events before them may have been"
                            + " deleted. Restore the files from a copy. Only if the journal still has all events since the"
                            + " previous intact snapshot, or since the start if there is none, move the files away and restart.");
        }
        return this;
    }

    /** Returns the warning about skipped snapshots, if there are any. */
    Optional<String> warning(String persistenceId) {
        return found.filter(_ -> !skipped.isEmpty())
                .map(used -> "Skipped corrupt snapshots of persistence id \"" + persistenceId + "\": " + list()
                        + ". Used instead: " + foundPath + ", sequence number "
                        + used.key().sequenceNr() + ", saved at "
                        + Instant.ofEpochMilli(used.key().timestampMillis())
                        + ". All events after it are needed: check that none of them was deleted.");
    }

    private String list() {
        return skipped.stream().map(Skipped::toString).collect(Collectors.joining("; "));
    }

    static String message(Exception e) {
        return Objects.requireNonNull(e.getMessage());
    }
}
