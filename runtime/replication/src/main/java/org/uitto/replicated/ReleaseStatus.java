package org.uitto.replicated;

import java.util.List;

/**
 * The result of comparing the application's release on one node with the data of one replica; see {@code docs/operate/releases.md}.
 *
 * @param isChecking whether the check that follows a start is still running
 * @param unreadableCount the entities, stashed commands and durable messages whose stored data this release cannot read or apply. Data
 *     that has halted the replica counts as one
 * @param skipsData whether the replica serves nothing, because this release refuses the data of a single actor, or its snapshot lacks a field. On a node of
 *     Uitto 0.8, also whether it skips a field
 * @param incompatibilities the causes with their remedies; at most {@value #MAX_NAMED}. The node's log has all
 * @param changedFields before protocol version 9, the fields and versions in which the classes differ from those of the latest logged events,
 *     and which a node of Uitto 0.8 would skip; at most {@value #MAX_NAMED}
 */
public record ReleaseStatus(
        boolean isChecking,
        long unreadableCount,
        boolean skipsData,
        List<String> incompatibilities,
        List<String> changedFields) {
    /** The maximum number of incompatibilities that a replica names. */
    public static final int MAX_NAMED = 20;

    /** Nothing was found. A node before Uitto 0.6 always has this status. */
    public static final ReleaseStatus COMPATIBLE = new ReleaseStatus(false, 0, false, List.of(), List.of());

    private static final int MAX_TEXT_CHARS = 600;

    /** Limits the lists, and shortens each text to one line of 600 characters. */
    public ReleaseStatus {
        incompatibilities = shortened(incompatibilities);
        changedFields = shortened(changedFields);
    }

    private static List<String> shortened(List<String> texts) {
        return texts.stream()
                .limit(MAX_NAMED)
                .map(text -> text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS))
                        .replaceAll("\\p{Cntrl}", " "))
                .toList();
    }
}
