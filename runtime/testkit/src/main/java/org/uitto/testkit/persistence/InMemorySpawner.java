package org.uitto.testkit.persistence;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;

/**
 * Runs a replicated behavior that a test has spawned as an ordinary actor, if the configuration selects one of Pekko's in-memory
 * plugins. Its events last as long as the actor system. The engine loads this class by name.
 */
final class InMemorySpawner implements BiFunction<ReplicatedBehavior<?, ?, ?>, ActorContext<?>, Behavior<?>> {
    static final String JOURNAL_PLUGIN = "pekko.persistence.journal.plugin";
    static final String IN_MEMORY_JOURNAL = "pekko.persistence.journal.inmem";

    private static final String TEST_KIT = "pekko.persistence.testkit";
    private static final JournalsId JOURNALS = new JournalsId();

    /** The journals of an actor system, by persistence id or else by actor path. */
    private record Journals(Map<String, InMemoryJournal> byId) implements Extension {}

    private static final class JournalsId extends ExtensionId<Journals> {
        @Override
        public Journals createExtension(ActorSystem<?> system) {
            return new Journals(new ConcurrentHashMap<>());
        }
    }

    @Override
    public Behavior<?> apply(ReplicatedBehavior<?, ?, ?> behavior, ActorContext<?> context) {
        return start(behavior, context);
    }

    private static <Command> Behavior<Command> start(
            ReplicatedBehavior<Command, ?, ?> behavior, ActorContext<?> context) {
        ActorSystem<?> system = context.getSystem();
        String name = behavior.getClass().getName();
        boolean serializes = inMemorySerialization(system.settings().config())
                .orElseThrow(() -> new IllegalStateException(name
                        + " was spawned as an ordinary actor, which would store nothing. Start it with ClusterSharding.init or"
                        + " Raft.start. In a test, create the actor system with EventSourcedBehaviorTestKit.config(), which keeps"
                        + " the events in memory; see docs/guide/testing.md."));
        if (HandlerRunner.ofEntity(behavior).hasTimers()) {
            throw new IllegalStateException(name + " has timers, which do not run in a spawned actor. Test it with"
                    + " ReplicatedTestKit, or send the timers' commands with EventSourcedBehaviorTestKit.");
        }
        String id = behavior instanceof PersistentBehavior<?, ?, ?> persistent
                ? persistent.persistenceId().id()
                : context.getSelf().path().toString();
        InMemoryEntity<Command, ?, ?> entity = new InMemoryEntity<>(
                behavior,
                new SerializationVerifier(system, false, serializes, false, false),
                JOURNALS.apply(system).byId().computeIfAbsent(id, _ -> new InMemoryJournal(null)));
        return Behaviors.receive(
                (_, command) -> {
                    InMemoryEntity.Outcome<?, ?> outcome = entity.handle(command);
                    if (outcome.isStopped()) {
                        return Behaviors.stopped();
                    }
                    return outcome.isUnhandled() ? Behaviors.unhandled() : Behaviors.same();
                },
                (_, signal) -> {
                    if (signal instanceof PostStop) {
                        entity.stop();
                        return Behaviors.same();
                    }
                    return entity.signal(signal) ? Behaviors.same() : Behaviors.unhandled();
                });
    }

    /** Returns whether the configured in-memory plugin serializes events; empty if none is configured. */
    private static Optional<Boolean> inMemorySerialization(Config config) {
        if (has(config, JOURNAL_PLUGIN, IN_MEMORY_JOURNAL)) {
            return Optional.of(isOn(config, IN_MEMORY_JOURNAL + ".test-serialization"));
        } else if (has(config, JOURNAL_PLUGIN, TEST_KIT + ".journal")) {
            return Optional.of(isOn(config, TEST_KIT + ".events.serialize"));
        }
        return has(config, "pekko.persistence.state.plugin", TEST_KIT + ".state")
                ? Optional.of(false)
                : Optional.empty();
    }

    private static boolean has(Config config, String path, String value) {
        return config.hasPath(path) && config.getString(path).equals(value);
    }

    private static boolean isOn(Config config, String path) {
        return config.hasPath(path) && config.getBoolean(path);
    }
}
