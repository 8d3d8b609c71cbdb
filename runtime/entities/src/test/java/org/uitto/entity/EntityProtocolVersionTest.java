package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;

/** Entities that write version 3 formats work in a new group at once, and in an existing one only after the upgrade. */
@Tag("thorough")
@Timeout(120)
class EntityProtocolVersionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final EntityTypeKey<Add> KEY = EntityTypeKey.create(Add.class, "Sum");

    record Add(long amount, ActorRef<Long> replyTo) implements KryoSerializable {}

    private static final class PlainSum extends ReplicatedBehavior<Add, Long, Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Add, Long, Long> commandHandler() {
            return (_, add) -> Effect().persist(add.amount()).thenReply(add.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Long, Long> eventHandler() {
            return Long::sum;
        }
    }

    private static final class NumberedSum extends PersistentBehavior<Add, Long, Long> {
        NumberedSum(EntityContext<Add> context) {
            super(PersistenceId.of(KEY.name(), context.getEntityId()));
        }

        @Override
        public Long emptyState() {
            return 0L;
        }

        @Override
        public CommandHandler<Add, Long, Long> commandHandler() {
            return (_, add) -> Effect().persist(add.amount()).thenReply(add.replyTo(), after -> after);
        }

        @Override
        public EventHandler<Long, Long> eventHandler() {
            return Long::sum;
        }
    }

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("uitto.kryo.registrations { \"" + Add.class.getName() + "\" = 1400 }"), "a");

    @TempDir
    private Path folder = Path.of("");

    private String settings = "";

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void restartWith(Function<EntityContext<Add>, Behavior<Add>> factory) {
        cluster.stop("a");
        String disk = """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve("journal"), folder.resolve("snapshots"));
        ClusterSharding.get(cluster.startNode("a", settings + disk)).init(Entity.of(KEY, factory));
    }

    private long add(long amount) {
        return ClusterSharding.get(cluster.system("a"))
                .entityRefFor(KEY, "x")
                .<Long>ask(replyTo -> new Add(amount, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private Operations operations() {
        return Raft.get(cluster.system("a")).operations();
    }

    private int version() {
        return operations()
                .status(KEY.group(), cluster.contact("a"), TIMEOUT)
                .toCompletableFuture()
                .join()
                .group()
                .configuration()
                .version();
    }

    @Test
    void aNewClusterAcceptsTheirEvents() {
        restartWith(NumberedSum::new);

        assertEquals(5, add(5));
        assertEquals(ProtocolVersion.PRESENT, version());
    }

    @Test
    void anExistingGroupRejectsTheirEventsUntilItIsUpgraded() {
        settings = LoopbackCluster.FIRST_VERSION;
        restartWith(_ -> new PlainSum());
        assertEquals(5, add(5));
        restartWith(NumberedSum::new);

        CompletionException rejected = assertThrows(CompletionException.class, () -> add(100));
        assertTrue(String.valueOf(rejected.getMessage()).contains("run \"uitto upgrade\""), rejected::toString);
        assertEquals(ProtocolVersion.FIRST, version());

        operations()
                .changeMembers(KEY.group(), MembershipChange.NONE.agreeingOn(ProtocolVersion.THIRD), TIMEOUT)
                .toCompletableFuture()
                .join();
        assertEquals(6, add(1));
    }
}
