package org.uitto.internal.types;

import java.util.Optional;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.shared.SharedLog;

/** An entity type that the application has initialized on this node, as its {@link TypePlacement} sees it. */
public interface HostedType {
    /** Returns the group of the shared log with this name. */
    static String groupOfLog(String name) {
        return SharedLog.PREFIX + name;
    }

    /** Returns the name of its first group. */
    String group();

    /**
     * Returns the group of the shared log that this node's settings select for a new type; empty for its own groups.
     */
    Optional<String> configuredLog();

    /** Starts its own groups. */
    void startOwnGroups();

    /** Called once it is known to live in a shared log. */
    default void onShared() {}

    /** Creates the behavior of its first group as a part of a shared log. */
    ReplicatedBehavior<?, ?, ?> part();

    /** Creates the behavior of the part that has the idempotency keys of a log's transactions. */
    ReplicatedBehavior<?, ?, ?> transactionKeys();

    /** Creates the behavior of the part that has the scheduled calls of a log. */
    ReplicatedBehavior<?, ?, ?> scheduledCalls();

    /** Creates the scheduler of those calls for one replica. */
    CallScheduler scheduler(CallScheduler.Log log);

    /** Describes the commands and events of a part of any name. */
    EntityAddressing addressingOf(String part);
}
