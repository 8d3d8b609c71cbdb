package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.ReplicatedActor;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;

/** What the first command and the repeats of an idempotency key get, on simulated nodes. */
@Tag("thorough")
class KeyedRepliesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final EntityTypeKey<Job> KEY = EntityTypeKey.create(Job.class, "Worker");
    private static final int LIMIT_BYTES = 200_000;

    enum Kind {
        REPLY,
        REPLY_LATE,
        REFUSE,
        REFUSE_LATE,
        PERSIST_ONLY,
        NOTHING,
        REFUSE_UNSTASHED,
        UNSTASH
    }

    record Job(
            Kind kind, Collection<String> words, int eventBytes, int replyBytes, ActorRef<StatusReply<String>> replyTo)
            implements KryoSerializable {}

    record Worked(String text) implements KryoSerializable {}

    record Count(int value) implements KryoSerializable {}

    static final class Refusal extends RuntimeException {
        final int count;

        Refusal(int count) {
            super("refused");
            this.count = count;
        }
    }

    /** Replies with the number of its events, padded to the requested size. */
    static final class Worker extends ReplicatedBehavior<Job, Worked, Count> {
        @Override
        protected Count emptyState() {
            return new Count(0);
        }

        @Override
        protected CommandHandler<Job, Worked, Count> commandHandler() {
            return (count, job) -> {
                var work = Effect().persist(new Worked("e".repeat(job.eventBytes())));
                StatusReply<String> done = StatusReply.success((count.value() + 1) + " ".repeat(job.replyBytes()));
                StatusReply<String> refusal = StatusReply.error(new Refusal(count.value()));
                return switch (job.kind()) {
                    case REPLY -> work.thenReply(job.replyTo(), _ -> done);
                    case REPLY_LATE -> work.thenRun(() -> job.replyTo().tell(done));
                    case REFUSE -> Effect().reply(job.replyTo(), refusal);
                    case REFUSE_LATE ->
                        Effect().none().thenRun(() -> job.replyTo().tell(refusal));
                    case PERSIST_ONLY -> work;
                    case NOTHING -> Effect().none();
                    case REFUSE_UNSTASHED ->
                        count.value() == 0 ? Effect().stash() : Effect().reply(job.replyTo(), refusal);
                    case UNSTASH -> work.thenReply(job.replyTo(), _ -> done).thenUnstashAll();
                };
            };
        }

        @Override
        protected EventHandler<Count, Worked> eventHandler() {
            return (count, _) -> new Count(count.value() + 1);
        }
    }

    private static void simulate(Consumer<EntityRun> script) {
        EntityTestKit.in(_ -> List.of(Entity.of(KEY, _ -> new Worker())))
                .config(ConfigFactory.parseString("""
                        uitto.pieces.max-bytes = %d
                        uitto.kryo.registrations { "%2$s$Kind" = 7200, "%2$s$Job" = 7201, "%2$s$Worked" = 7202, "%2$s$Count" = 7203 }
                        """.formatted(LIMIT_BYTES, KeyedRepliesTest.class.getName())))
                .replay("1", script);
    }

    private static IdempotentRef<Job> key(EntityRun run, String key) {
        return run.entityRefFor(KEY, "a").withIdempotencyKey(key);
    }

    private static CompletionStage<String> ask(IdempotentRef<Job> ref, Kind kind, String... words) {
        return ref.askWithStatus(replyTo -> new Job(kind, List.of(words), 0, 0, replyTo), TIMEOUT);
    }

    private static Throwable failureOf(EntityRun run, CompletionStage<?> reply) {
        return Objects.requireNonNull(
                assertThrows(CompletionException.class, () -> run.await(reply)).getCause());
    }

    private static void restartAll(EntityRun run) {
        run.runFor(Duration.ofSeconds(1));
        run.cluster().nodes().forEach(run.cluster().faults()::crash);
        run.settle();
    }

    @Test
    void aRepeatReportsOnlyWhatIsStored() {
        simulate(run -> {
            ask(key(run, "persisted"), Kind.PERSIST_ONLY);
            ask(key(run, "nothing"), Kind.NOTHING);
            for (int i = 0; i < 2; i++) {
                for (Kind kind : List.of(Kind.REFUSE, Kind.REFUSE_LATE)) {
                    assertEquals(
                            1, assertInstanceOf(Refusal.class, failureOf(run, ask(key(run, kind.name()), kind))).count);
                }
                restartAll(run);
                assertEquals("2", run.await(ask(key(run, "later"), Kind.REPLY)));
            }

            assertInstanceOf(
                    ReplicationException.AlreadyHandled.class,
                    failureOf(run, ask(key(run, "persisted"), Kind.PERSIST_ONLY)));
            assertInstanceOf(
                    ReplicationException.UnknownOutcome.class, failureOf(run, ask(key(run, "nothing"), Kind.NOTHING)));
            assertInstanceOf(
                    Refusal.class,
                    failureOf(
                            run,
                            run.entityRefFor(KEY, "a")
                                    .<String>askWithStatus(
                                            replyTo -> new Job(Kind.REFUSE, List.of(), 0, 0, replyTo), TIMEOUT)));
        });
    }

    @Test
    void aStashedCommandGetsItsExceptionWithAndWithoutAKey() {
        simulate(run -> {
            List<CompletionStage<String>> replies = List.of(
                    ask(key(run, "stashed"), Kind.REFUSE_UNSTASHED),
                    ask(key(run, "stashed"), Kind.REFUSE_UNSTASHED),
                    run.entityRefFor(KEY, "a")
                            .askWithStatus(
                                    replyTo -> new Job(Kind.REFUSE_UNSTASHED, List.of(), 0, 0, replyTo), TIMEOUT));
            run.await(ask(key(run, "unstash"), Kind.UNSTASH));

            replies.forEach(reply -> assertInstanceOf(Refusal.class, failureOf(run, reply)));
        });
    }

    @Test
    void aKeyDoesNotLowerTheSizeLimits() {
        simulate(run -> {
            int most = LIMIT_BYTES - 150;
            List<String> words = List.of("w".repeat(60_000));
            List<Job> jobs = List.of(
                    new Job(
                            Kind.REPLY,
                            words,
                            0,
                            most,
                            run.cluster().system().system().deadLetters()),
                    new Job(
                            Kind.REPLY,
                            List.of("w".repeat(LIMIT_BYTES - 1_000)),
                            most,
                            0,
                            run.cluster().system().system().deadLetters()),
                    new Job(
                            Kind.REPLY_LATE,
                            words,
                            most,
                            100_000,
                            run.cluster().system().system().deadLetters()));
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < jobs.size(); i++) {
                    Job job = jobs.get(i);
                    assertEquals(
                            (i + 1) + " ".repeat(job.replyBytes()),
                            run.await(key(run, "key" + i)
                                    .<String>askWithStatus(
                                            replyTo -> new Job(
                                                    job.kind(),
                                                    job.words(),
                                                    job.eventBytes(),
                                                    job.replyBytes(),
                                                    replyTo),
                                            TIMEOUT)));
                }
                restartAll(run);
            }

            Throwable failure = failureOf(
                    run,
                    key(run, "too large")
                            .<String>askWithStatus(
                                    replyTo -> new Job(Kind.REPLY, words, most, 1_000, replyTo), TIMEOUT));
            assertTrue(failure.toString().contains("uitto.pieces.max-bytes"), failure::toString);
        });
    }

    @Test
    void keysOutliveTheUpgrade() {
        simulate(run -> {
            run.cluster().settings().initialVersion(ProtocolVersion.EIGHTH);
            restartAll(run);
            run.cluster()
                    .nodes()
                    .forEach(node -> run.cluster()
                            .processOf(node)
                            .ifPresent(process -> process.execute(
                                    () -> process.raft().start(ReplicatedActor.of("old", Worker::new)))));
            run.runFor(Duration.ofSeconds(2));
            Function<String, IdempotentRef<Job>> keys =
                    key -> run.cluster().client().withIdempotencyKey(Job.class, "old", key);
            assertEquals("1", run.await(ask(keys.apply("old"), Kind.REPLY, "a", "b")));
            assertEquals("2", run.await(ask(keys.apply("supplied").withFingerprint("body"), Kind.REPLY, "at noon")));

            run.await(run.cluster()
                    .client()
                    .operations()
                    .changeMembers("old", MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH), TIMEOUT));
            run.runFor(Duration.ofMillis(500));

            assertEquals("1", run.await(ask(keys.apply("old"), Kind.REPLY, "a", "b")));
            assertEquals("2", run.await(ask(keys.apply("supplied").withFingerprint("body"), Kind.REPLY, "at night")));
            assertEquals("3", run.await(ask(keys.apply("new"), Kind.REPLY, "a", "b")));
            assertEquals("4", run.await(ask(keys.apply("other").withFingerprint("body"), Kind.REPLY, "at noon")));
            assertEquals("4", run.await(ask(keys.apply("other").withFingerprint("body"), Kind.REPLY, "at night")));
            for (CompletionStage<String> reuse : List.of(
                    ask(keys.apply("old"), Kind.REPLY, "c"),
                    ask(keys.apply("new"), Kind.REPLY, "b", "a"),
                    ask(keys.apply("other").withFingerprint("another body"), Kind.REPLY, "at noon"))) {
                assertInstanceOf(ReplicationException.IdempotencyKeyReused.class, failureOf(run, reuse));
            }
            assertThrows(IllegalArgumentException.class, () -> keys.apply("key").withFingerprint(""));
        });
    }
}
