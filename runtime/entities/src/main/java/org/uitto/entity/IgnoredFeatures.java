package org.uitto.entity;

import com.typesafe.config.Config;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.Inside;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;

/** Finds the features of Pekko that an entity uses and that have no effect; see {@code docs/guide/migrating-from-pekko.md}. */
final class IgnoredFeatures {
    private static final Set<Class<?>> DELIVERED_SIGNALS = Set.of(
            ReplicaSignal.RecoveryCompleted.class,
            ReplicaSignal.LeadershipGained.class,
            PostStop.class,
            Terminated.class,
            ChildFailed.class);
    private static final Set<String> METHODS =
            Set.of("retentionCriteria", "shouldSnapshot", "journalPluginId", "durableStateStorePluginId");

    private IgnoredFeatures() {}

    /** Returns the ignored features of {@code behavior} and the {@code options} of its type, each with what Uitto does instead. */
    static List<String> of(ReplicatedBehavior<?, ?, ?> behavior, List<String> options, Config config) {
        Set<String> names = new TreeSet<>(options);
        names.addAll(Inside.ignored(behavior));
        for (Method method : behavior.getClass().getMethods()) {
            if (METHODS.contains(method.getName())
                    && method.getDeclaringClass().getSuperclass() != PersistentBehavior.class) {
                names.add(method.getName());
            }
        }
        Inside.signals(Inside.signalHandler(behavior)).stream()
                .filter(signal -> !signal.isInstance(PostStop.instance()) && !DELIVERED_SIGNALS.contains(signal))
                .forEach(signal -> names.add("the handler of " + signal.getSimpleName()));
        if (behavior instanceof EventSourcedBehavior<?, ?, ?> ported) {
            String journal = ported.journalPluginId().isEmpty()
                    ? config.getString("pekko.persistence.journal.plugin")
                    : ported.journalPluginId();
            if (!journal.isEmpty()
                    && config.hasPath(journal + ".event-adapters")
                    && !config.getConfig(journal + ".event-adapters").isEmpty()) {
                names.add("event-adapters");
            }
        }
        return names.stream()
                .map(name -> name + " (" + alternativeTo(name) + ")")
                .toList();
    }

    private static String alternativeTo(String name) {
        return switch (name) {
            case "withRole" -> "every member of the group hosts the entities";
            case "withEntityProps" -> "they run on uitto.replica.dispatcher";
            case "onPersistFailure" -> "a node that cannot write gives up its leadership";
            case "supervise" -> "an exception rejects the command, and the entity continues";
            case "withMdc", "logMessages" -> "log in the command handler";
            case "retentionCriteria", "shouldSnapshot", "withRetention", "snapshotWhen" ->
                "configure uitto.snapshot and uitto.events";
            case "journalPluginId", "withJournalPluginId", "durableStateStorePluginId" ->
                "the data is in the log of the group";
            case "event-adapters" -> "override eventAdapter and tagsFor";
            default -> "this signal never arrives; watch the group's status and metrics";
        };
    }
}
