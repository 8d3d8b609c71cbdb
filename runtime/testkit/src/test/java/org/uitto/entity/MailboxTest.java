package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.ScriptedRun.Asked;

/** Tests when the next command of a behavior that was written for Pekko is handled, on simulated groups. */
class MailboxTest {
    private static final EntityTypeKey<Submit> KEY = EntityTypeKey.create(Submit.class, "Jobs");
    private static final Config REGISTRATIONS =
            ConfigFactory.parseString("uitto.kryo.registrations.\"org.uitto.entity.MailboxTest$Submit\" = 1300");

    record Submit(boolean hasCallback, ActorRef<Integer> replyTo) implements KryoSerializable {}

    /** Replies how many callbacks had run when the command was handled. */
    static final class Jobs extends EventSourcedBehavior<Submit, Integer, Integer> {
        private int callbackCount;

        Jobs(String id) {
            super(PersistenceId.of(KEY.name(), id));
        }

        @Override
        public Integer emptyState() {
            return 0;
        }

        @Override
        public CommandHandler<Submit, Integer, Integer> commandHandler() {
            return (_, submit) -> {
                int seen = callbackCount;
                var effect = Effect().persist(1);
                return (submit.hasCallback() ? effect.thenRun(() -> callbackCount++) : effect)
                        .thenReply(submit.replyTo(), _ -> seen);
            };
        }

        @Override
        public EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }

        @Override
        protected Timers<Submit> timers(Integer state) {
            Timers<Submit> none = Timers.none();
            if (persistenceId().id().endsWith("once")) {
                return state > 0 && state < 31
                        ? none.at("once", Instant.EPOCH, new Submit(true, ReplicatedBehaviorTestKit.replyTo()))
                        : none;
            }
            return persistenceId().entityId().equals("timed") && state < 4
                    ? none.every("tick", Duration.ofSeconds(1), new Submit(true, ReplicatedBehaviorTestKit.replyTo()))
                    : none;
        }
    }

    private static void simulate(String settings, Consumer<ScriptedRun<EntityCommand<Submit>>> script) {
        ReplicatedTestKit.in(
                        "jobs",
                        system -> Entity.of(KEY, context -> new Jobs(context.getEntityId()))
                                .hostBehavior(system))
                .config(ConfigFactory.parseString(settings).withFallback(REGISTRATIONS))
                .script(script)
                .seeds(1, 2)
                .check(Models.none());
    }

    private static List<Asked<Integer>> submit(
            ScriptedRun<EntityCommand<Submit>> run, String id, boolean hasCallback, int count) {
        return Stream.generate(() -> run.<Integer>ask(
                        "alice", replyTo -> new ShardingEnvelope<>(id, new Submit(hasCallback, replyTo))))
                .limit(count)
                .toList();
    }

    private static void assertEachSawAllEarlierCallbacks(List<Asked<Integer>> asked) {
        assertEquals(
                IntStream.range(0, asked.size()).boxed().toList(),
                asked.stream().map(Asked::reply).toList());
    }

    @Test
    void theNextCommandOfAnEntityWaitsForThenRun() {
        simulate("", run -> {
            List<Asked<Integer>> first = submit(run, "a", true, 10);
            List<Asked<Integer>> second = submit(run, "b", true, 10);

            assertEachSawAllEarlierCallbacks(first);
            assertEachSawAllEarlierCallbacks(second);
        });
    }

    @Test
    void theNextCommandOfASingleActorWaitsForThenRun() {
        ReplicatedTestKit.of("jobs", () -> new Jobs("single"))
                .config(REGISTRATIONS)
                .script(run -> assertEachSawAllEarlierCallbacks(Stream.generate(
                                () -> run.<Integer>ask("alice", replyTo -> new Submit(true, replyTo)))
                        .limit(10)
                        .toList()))
                .seeds(1, 2)
                .check(Models.none());
    }

    @Tag("thorough")
    @Test
    void aOneTimeTimerOfASingleActorIsHandledOnceBehindABacklog() {
        ReplicatedTestKit.of("jobs", () -> new Jobs("once"))
                .config(REGISTRATIONS)
                .script(run -> {
                    run.nodes().stream()
                            .filter(node -> !node.equals(run.leader()))
                            .forEach(node -> run.slow(run.leader(), node, Duration.ofMillis(45)));
                    Stream.generate(() -> run.<Integer>ask("alice", replyTo -> new Submit(true, replyTo)))
                            .limit(30)
                            .toList()
                            .forEach(Asked::reply);
                    run.runFor(Duration.ofSeconds(2));

                    assertEquals(31, run.<Integer>done("alice", replyTo -> new Submit(false, replyTo)));
                })
                .seeds(1, 1)
                .check(Models.none());
    }

    @Test
    void otherEntitiesOfTheSameSenderDoNotWaitAndKeepTheirPipelining() {
        simulate("", run -> {
            List<Asked<Integer>> backlog = new ArrayList<>();
            for (int batch = 0; batch < 3; batch++) {
                backlog.addAll(submit(run, "busy", true, 25));
                backlog.get(batch).reply();
            }

            submit(run, "other", false, 50).forEach(Asked::reply);

            assertFalse(backlog.get(20).isDone());
            assertEachSawAllEarlierCallbacks(backlog);
        });
    }

    @Test
    void aCountFollowsTheQueuedCommandsOfItsSender() {
        simulate("", run -> {
            submit(run, "a", true, 5);
            run.<Boolean>ask("alice", replyTo -> new EntityCommand.Delete<>("a", replyTo));

            assertEquals(0, run.<Integer>done("alice", EntityCommand.Count::new));
        });
    }

    @Tag("thorough")
    @Test
    void theCommandOfADurableTimerUsesTheMailbox() {
        simulate("", run -> {
            submit(run, "timed", true, 1);

            run.runFor(Duration.ofSeconds(5));

            assertEquals(4, submit(run, "timed", false, 1).getFirst().reply());
        });
    }
}
