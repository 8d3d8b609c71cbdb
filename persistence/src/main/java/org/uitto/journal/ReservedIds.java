package org.uitto.journal;

import org.apache.pekko.annotation.InternalApi;

/** The prefixes of the persistence ids that belong to Uitto rather than to the application's actors. */
@InternalApi
public final class ReservedIds {
    /** The prefix of the query index; its generation follows. */
    public static final String INDEX = "uitto:index/";

    /** The prefix of a durable state; the application's persistence id follows. */
    public static final String STATE = "uitto:state/";

    private static final String RAFT = "uitto/";

    private ReservedIds() {}

    /** Returns whether {@code persistenceId} holds events of the application. */
    public static boolean isApplicationEvents(String persistenceId) {
        return !persistenceId.startsWith(RAFT) && !isQueryData(persistenceId);
    }

    static boolean isQueryData(String persistenceId) {
        return persistenceId.startsWith(INDEX) || persistenceId.startsWith(STATE);
    }
}
