package org.uitto.replicated.internal.messaging;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.replicated.MessageStatus;

/** The backlogs of the groups that this actor system leads, for metrics. Thread-safe. */
public final class MessageBacklogs implements Extension {
    private static final Id ID = new Id();

    private final Map<String, Supplier<MessageStatus>> byGroup = new ConcurrentHashMap<>();

    private MessageBacklogs() {}

    /** Publishes the backlog of a group until the result is run. */
    public static Runnable register(ActorSystem<?> system, String group, Supplier<MessageStatus> backlog) {
        MessageBacklogs all = ID.apply(system);
        all.byGroup.put(group, backlog);
        return () -> all.byGroup.remove(group, backlog);
    }

    /** Returns the status, without problems, by group name. */
    public static Map<String, MessageStatus> in(ActorSystem<?> system) {
        Map<String, MessageStatus> statuses = new TreeMap<>();
        ID.apply(system).byGroup.forEach((group, backlog) -> statuses.put(group, backlog.get()));
        return statuses;
    }

    private static final class Id extends ExtensionId<MessageBacklogs> {
        @Override
        public MessageBacklogs createExtension(ActorSystem<?> system) {
            return new MessageBacklogs();
        }
    }
}
