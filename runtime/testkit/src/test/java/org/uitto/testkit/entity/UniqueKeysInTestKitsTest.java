package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Entities;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Unique;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException.DuplicateKey;
import org.uitto.replicated.Timers;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;

@Tag("thorough")
class UniqueKeysInTestKitsTest {
    private static final EntityTypeKey<Rename> KEY = EntityTypeKey.create(Rename.class, "Name");
    private static final Unique<String> NAME = Unique.of(KEY, "name", 1, name -> Optional.of(Key.of(name)));
    private static final Entity<Rename, ?> TYPE = Entity.of(
                    KEY,
                    _ -> Behaviors.<Rename>setup(
                            actor -> new Name(actor.getSystem().ignoreRef())))
            .withUnique(NAME);

    record Rename(String name, ActorRef<String> replyTo) implements KryoSerializable {}

    /** The names "timer" and "message" make entity b take "x" in that way. After "pause", it stashes that. */
    private static final class Name extends ReplicatedBehavior<Rename, String, String> {
        private final Rename takeX;

        Name(ActorRef<String> ignore) {
            takeX = new Rename("x", ignore);
        }

        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Rename, String, String> commandHandler() {
            return (name, rename) -> {
                var effect = Effect().persist(rename.name);
                if (name.equals("pause")) {
                    return rename.name.equals("x")
                            ? Effect().stash()
                            : effect.thenUnstashAll().thenReply(rename.replyTo, after -> after);
                }
                return (rename.name.equals("message") ? effect.thenSend(KEY, "b", takeX) : effect)
                        .thenReply(rename.replyTo, after -> after);
            };
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return (_, after) -> after;
        }

        @Override
        protected Timers<Rename> timers(String name) {
            return name.equals("timer")
                    ? Timers.<Rename>none().every("rename", Duration.ofSeconds(1), takeX)
                    : Timers.none();
        }
    }

    private static CompletionStage<String> rename(EntityRun run, String id, String name) {
        return run.submit(KEY, id, replyTo -> new Rename(name, replyTo));
    }

    @ParameterizedTest
    @ValueSource(strings = {"timer", "message"})
    void aKeyIsTakenOnlyOnceItIsFreeByA(String source) {
        EntityTestKit.of(TYPE).replay("1", run -> {
            run.await(rename(run, "a", "x"));
            run.await(rename(run, "b", source));
            run.runFor(Duration.ofSeconds(2));
            assertEquals(Optional.of("a"), run.lookup(NAME, Key.of("x")));

            run.await(rename(run, "a", "y"));
            run.runFor(Duration.ofSeconds(15));

            assertEquals(Optional.of("b"), run.lookup(NAME, Key.of("x")));
        });
    }

    @Test
    void aStashedCommandIsCheckedWhenItIsReleased() {
        EntityTestKit.of(TYPE).replay("1", run -> {
            run.await(rename(run, "b", "pause"));
            CompletionStage<String> stashed = rename(run, "b", "x");
            run.await(rename(run, "a", "x"));

            run.await(rename(run, "b", "resume"));

            Throwable failure = assertThrows(CompletionException.class, () -> run.await(stashed))
                    .getCause();
            assertEquals("name", assertInstanceOf(DuplicateKey.class, failure).constraint());
        });
    }

    @Test
    void theHostBehaviorIsLinearizable() {
        ReplicatedTestKit.<EntityCommand<Rename>, EntityEvent, Entities>in(
                        "names",
                        system -> Entity.of(KEY, _ -> new Name(system.ignoreRef()))
                                .withUnique(NAME)
                                .hostBehavior(system))
                .clients(2)
                .commands((random, replyTo) -> new ShardingEnvelope<>(
                        "id" + random.below(3), new Rename("n" + random.below(5), replyTo.narrow())))
                .faults(Faults.random())
                .seeds(1, 2)
                .check(Models.sequential());
    }

    @Test
    void theUnitTestKitShowsTheKey() {
        ActorTestKit actors = ActorTestKit.create(EventSourcedBehaviorTestKit.config());
        try {
            EventSourcedBehaviorTestKit<Rename, String, String> kit = EventSourcedBehaviorTestKit.create(
                    actors.system(), new Name(actors.system().ignoreRef()));
            assertEquals(Optional.empty(), kit.getKey(NAME));

            kit.<String>runCommand(replyTo -> new Rename("x", replyTo));

            assertEquals(Optional.of(Key.of("x")), kit.getKey(NAME));
        } finally {
            actors.shutdownTestKit();
        }
    }
}
