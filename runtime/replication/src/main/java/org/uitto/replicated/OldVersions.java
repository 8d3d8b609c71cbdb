package org.uitto.replicated;

import java.util.Comparator;
import java.util.List;

/**
 * The application's classes of which a replica stores data in another version than that of its node. A later release must still be able to
 * read those versions; see {@code docs/reference/class-changes.md}. After a rollback, that is the version of the newer release. Without
 * {@code @SchemaVersion}, a value is old if its stored fields differ, or its constructor changes it. {@code status --json} has this as {@code
 * old_versions} and {@code old_versions_checked}.
 *
 * @param isComplete whether all stored data has been checked. It is false while a check is running, while entities have failed, while a type of a shared log is starting or has failed, and for a node
 *     before Uitto 0.5. The data of a {@linkplain PartStatus.State#SUSPENDED suspended} type is not checked
 * @param found the uses that are known so far, sorted; at most {@value #MAX_NAMED}
 */
public record OldVersions(boolean isComplete, List<Use> found) {

    /** The maximum number of uses that a replica names. */
    public static final int MAX_NAMED = 30;

    /** Nothing has been checked. */
    public static final OldVersions UNKNOWN = new OldVersions(false, List.of());

    /** All stored data has the versions of the node's classes. */
    public static final OldVersions NONE = new OldVersions(true, List.of());

    /** Sorts and limits the list. */
    public OldVersions {
        found = found.stream()
                .distinct()
                .sorted(Comparator.comparing(Use::className).thenComparing(Use::place))
                .limit(MAX_NAMED)
                .toList();
    }

    /** The places that hold serialized values of the application. */
    public enum Place {
        /** The states that a restart would load. The next snapshot replaces them. */
        SNAPSHOT,
        /** The records of the disk store that are being rewritten, or cannot be. */
        DISK_STORE,
        /** The events in the log, and the retained ones. */
        EVENTS,
        /** The stashed commands of entities. */
        STASH,
        /** The durable messages in the outbox and the inbox. */
        MESSAGES,
        /** The replies that are kept for sessions and idempotency keys. */
        REPLIES
    }

    /**
     * One class in one place.
     *
     * @param className the name of the class on this node; its Kryo id or manifest if the node has no such class
     * @param place where the old version is stored
     */
    public record Use(String className, Place place) {}
}
