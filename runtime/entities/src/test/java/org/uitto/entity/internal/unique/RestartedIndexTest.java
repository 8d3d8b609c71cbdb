package org.uitto.entity.internal.unique;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.ReplicationException;

/** The unique keys of a large type after a restart, on a real node. A simulated one checks its index in no time. */
@Tag("thorough")
class RestartedIndexTest {
    record User(String email) implements KryoSerializable {}

    private static final EntityTypeKey<RecordCommand<User>> USER = RecordBehavior.typeKey("User");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int COUNT = Indexer.MAX_AWAITED_ENTITIES + 100;

    /** The id of the entity that a pass reaches last. */
    private static final String LAST = IntStream.range(0, 100_000)
            .mapToObj(number -> "z" + number)
            .filter(id -> USER.sliceOf(id) == EntityTypeKey.SLICES - 1)
            .findFirst()
            .orElseThrow();

    private final LoopbackCluster cluster =
            new LoopbackCluster(ConfigFactory.parseString("uitto.entities.shared-log = main"), "a");

    /** While it is set, the two passes of the node over the index take at least 20 s together. */
    private volatile boolean isSlow;

    @AfterEach
    void stop() {
        isSlow = false;
        cluster.close();
    }

    private void start(UnaryOperator<String> normalize) {
        Unique<User> email = Unique.of(USER, "email", 1, user -> {
            if (isSlow) {
                LockSupport.parkNanos(1_000_000);
            }
            return Optional.of(Key.of(normalize.apply(user.email())));
        });
        ClusterSharding sharding = ClusterSharding.get(cluster.startNode("a", ""));
        sharding.init(
                Entity.of(USER, context -> new RecordBehavior<User>(context) {}).withUnique(email));
        Waiting.waitAtMost(TIMEOUT).ignoreExceptions().until(() -> joined(sharding.count(USER, TIMEOUT)) >= 0);
    }

    private void restartSlowly(UnaryOperator<String> normalize) {
        cluster.stop("a");
        isSlow = true;
        start(normalize);
    }

    private ActorSystem<?> node() {
        return cluster.system("a");
    }

    private BlockingRecords<User> users() {
        return Records.of(node(), USER).withTimeout(TIMEOUT).blocking();
    }

    private static <T> T joined(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private void fill() {
        Records<User> users = Records.of(node(), USER).withTimeout(TIMEOUT);
        for (int first = 0; first < COUNT; first += 100) {
            IntStream.range(first, first + 100)
                    .mapToObj(number -> users.create("id-" + number, new User("user-" + number)))
                    .toList()
                    .forEach(RestartedIndexTest::joined);
        }
        users().create(LAST, new User("RARE"));
    }

    private boolean isChecking() {
        return joined(Raft.get(node()).operations().status("shared-main", cluster.contact("a"), TIMEOUT))
                .release()
                .isChecking();
    }

    private Set<String> duplicates() {
        return joined(EntityInspection.constraintsOf(node(), USER).inspect(Optional.empty(), TIMEOUT))
                .conflicts()
                .stream()
                .map(conflict -> conflict.entityId())
                .collect(Collectors.toSet());
    }

    @Test
    void noKeyIsTakenBeforeTheCheckHasFoundAChangedSetting() {
        start(email -> email);
        fill();

        restartSlowly(email -> email.toLowerCase(Locale.ROOT));

        var refusal = assertThrows(
                ReplicationException.UniqueUnavailable.class, () -> users().create("new", new User("rare")));
        assertTrue(refusal.toString().contains("is being checked after a restart"), refusal::toString);
        assertTrue(isChecking());
        assertTrue(users().delete("id-7"), "Only commands that take a key wait");
        isSlow = false;
        Waiting.waitAtMost(TIMEOUT).ignoreExceptions().until(() -> users().create("other", new User("free")));
        assertThrows(ReplicationException.DuplicateKey.class, () -> users().create("new", new User("rare")));
        assertEquals(Set.of(), duplicates());
    }
}
