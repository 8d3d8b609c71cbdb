package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.PurseCluster.TIMEOUT;
import static org.uitto.entity.PurseCluster.joined;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.ReplicationException;

/** Restarts one node with other versions of a class, and then repeats commands or rebuilds. */
@Tag("thorough")
class ChangedClassesClusterTest {
    private static final EntityTypeKey<Pay> KEY = EntityTypeKey.create(Pay.class, "Account");

    /** An event. Its classes share one id. */
    interface Payment extends KryoSerializable {
        long total();
    }

    record First(long total) implements Payment {}

    record Second(long total, long cents) implements Payment {
        Second {
            cents = cents == 0 ? total : cents;
        }
    }

    @Removed("total")
    record Third(long cents) implements Payment {
        @Override
        public long total() {
            return cents;
        }
    }

    record Pay(Payment payment, ActorRef<Long> replyTo) implements KryoSerializable {}

    private static final class Account extends EventSourcedBehavior<Pay, Payment, Long> {
        Account(String id) {
            super(PersistenceId.of(KEY.name(), id));
        }

        @Override
        public Long emptyState() {
            return 0L;
        }

        @Override
        public CommandHandler<Pay, Payment, Long> commandHandler() {
            return (_, pay) -> Effect().persist(pay.payment()).thenReply(pay.replyTo(), after -> after);
        }

        @Override
        public EventHandler<Long, Payment> eventHandler() {
            return (sum, payment) -> sum + payment.total();
        }
    }

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster =
            new LoopbackCluster(ConfigFactory.parseString("uitto.log.snapshot-store = uitto.snapshot-store"), "a");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void onlyARepeatWithAFingerprintIsRecognizedAfterAFieldIsRemoved() {
        start(Second.class);
        assertEquals(1, joined(payOnce(account().withIdempotencyKey("plain"), new Second(1, 1))));
        assertEquals(2, joined(payOnce(withFingerprint(), new Second(1, 1))));

        start(Third.class);

        assertEquals(2, joined(payOnce(withFingerprint(), new Third(1))));
        assertFails(
                ReplicationException.IdempotencyKeyReused.class,
                payOnce(account().withIdempotencyKey("plain"), new Third(1)));
        assertEquals(3, pay(new Third(1)));
    }

    @Test
    void aRebuildRefusesEventsWhoseMigrationWasRemoved() {
        start(First.class);
        pay(new First(500));
        start(Second.class);
        pay(new Second(1, 1));
        assertEquals(1, rebuild().unchangedCount());
        joined(Raft.get(cluster.system("a")).operations().takeSnapshot(KEY.group(), cluster.contact("a"), TIMEOUT));

        start(Third.class);

        assertRefused("Restore the field total");
        assertEquals(502, pay(new Third(1)));
    }

    @Test
    void aLeaderThatLacksAFieldOfTheEventsRefusesToRebuild() {
        start(Second.class);
        pay(new Second(1, 500));

        start(First.class);

        assertRefused("a value in the field cents");
        start(Second.class);
        assertEquals(1, rebuild().unchangedCount());
    }

    private void start(Class<?> payment) {
        cluster.stop("a");
        ActorSystem<Void> system =
                cluster.startNode("a", """
                uitto.journal { directory = "%1$s/journal", segment-size = 4 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%1$s/snapshots"
                uitto.events.keep = all
                uitto.kryo.registrations { "%2$s" = 2000, "%3$s" = 2001 }
                """.formatted(folder, payment.getName(), Pay.class.getName()));
        ClusterSharding.get(system).init(Entity.of(KEY, context -> new Account(context.getEntityId())));
    }

    private EntityRef<Pay> account() {
        return ClusterSharding.get(cluster.system("a")).entityRefFor(KEY, "anna");
    }

    private long pay(Payment payment) {
        return joined(account().<Long>ask(replyTo -> new Pay(payment, replyTo), TIMEOUT));
    }

    private IdempotentRef<Pay> withFingerprint() {
        return account().withIdempotencyKey("key").withFingerprint("pay 1");
    }

    private static CompletionStage<Long> payOnce(IdempotentRef<Pay> account, Payment payment) {
        return account.ask(replyTo -> new Pay(payment, replyTo), TIMEOUT);
    }

    private RebuildReport rebuild() {
        return joined(EntityRebuild.of(cluster.system("a"), KEY).run());
    }

    private void assertRefused(String reason) {
        RebuildReport report = rebuild();
        assertTrue(report.refusals().getOrDefault("anna", "").contains(reason), report::toString);
    }

    private static void assertFails(Class<?> expected, CompletionStage<?> reply) {
        assertInstanceOf(
                expected,
                assertThrows(
                                CompletionException.class,
                                () -> reply.toCompletableFuture().join())
                        .getCause());
    }
}
