package org.uitto.samples.releases;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.Table;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Transactions;
import org.uitto.projection.EventProvider;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException;

/** Fills a new field of a table during a rollout on three nodes. The versions of the table share an id. */
@Tag("thorough")
class RejectedWritesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Table("Loan")
    record Loan(String item) {}

    @Table("Loan")
    record NotedLoan(String item, @Nullable String note) {}

    private final Map<String, ActorSystem<Void>> running = new HashMap<>();
    private final String members = Stream.of("a", "b", "c")
            .map(node -> "uitto.members.%s = \"127.0.0.1:%s\"\n".formatted(node, PortAllocator.next()))
            .collect(Collectors.joining());

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        running.values().forEach(ActorSystem::terminate);
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Test
    void aValueInANewFieldIsRejectedWithoutEffectUntilNoOlderVoterRuns() {
        start("a", Loan.class);
        start("b", Loan.class);
        start("c", Loan.class);
        assertTrue(table("a", Loan.class).create("old", new Loan("drill")));
        stop("c");
        assertEquals(Optional.of(new Loan("drill")), table("a", Loan.class).get("old"));
        ActorSystem<Void> canary = start("c", NotedLoan.class);
        BlockingRecords<NotedLoan> loans = table("c", NotedLoan.class);
        NotedLoan noted = new NotedLoan("saw", "sharp");
        NotedLoan large = new NotedLoan("saw", "x".repeat(500_000));

        assertRejected(() -> loans.withIdempotencyKey("key").create("keyed", noted));
        assertRejected(() -> loans.withIdempotencyKey("key").create("keyed", noted));
        assertRejected(() -> loans.put("large", large));
        assertRejected(() -> loans.update("old", loan -> new NotedLoan(loan.item(), "dull")));
        assertRejected(() -> Transactions.of(canary).run(tx -> {
            tx.put(NotedLoan.class, "first", new NotedLoan("rake", null));
            tx.put(NotedLoan.class, "second", noted);
            return true;
        }));
        Records.of(canary, NotedLoan.class)
                .put("cancelled", noted)
                .toCompletableFuture()
                .cancel(true);
        assertRejected(() -> loans.put("cancelled", noted));
        assertEquals(Map.of("old", new NotedLoan("drill", null)), loans.all());

        stop("a");
        stop("b");
        start("b", NotedLoan.class);
        assertTrue(loans.withIdempotencyKey("key").create("keyed", noted));
        loans.put("large", large);

        ActorSystem<Void> returned = start("a", Loan.class);
        waitAtMost(TIMEOUT)
                .until(
                        () -> join(Raft.get(returned).operations().readiness(TIMEOUT))
                                .reasons()
                                .toString(),
                        reasons -> reasons.contains("note"));
        assertThrows(ReplicationException.class, () -> table("a", Loan.class).get("large"));
        assertThrows(ReplicationException.class, () -> table("a", Loan.class).update("keyed", _ -> new Loan("axe")));
        assertThrows(ReplicationException.class, () -> table("a", Loan.class).put("keyed", new Loan("axe")));
        Throwable ofProjection = assertThrows(
                CompletionException.class,
                () -> join(join(EventProvider.eventsBySlices(returned, Tables.keyOf(Loan.class), 0, 1023)
                                .source(() -> CompletableFuture.completedFuture(Optional.empty())))
                        .take(2)
                        .runWith(Sink.seq(), returned)));
        assertTrue(ofProjection.toString().contains("field note"), ofProjection::toString);
        assertEquals(Map.of("old", new NotedLoan("drill", null), "keyed", noted, "large", large), loans.all());
    }

    private static void assertRejected(Executable write) {
        ReplicationException failure = assertThrows(ReplicationException.class, write);
        String text = failure.toString();
        assertTrue(failure.isWithoutEffect() && text.contains("field note"), text);
        assertTrue(text.matches("(?s)[^@]*If a rollout is in progress, finish it.*"), text);
    }

    private <T> BlockingRecords<T> table(String node, Class<T> type) {
        return Records.of(Objects.requireNonNull(running.get(node)), type)
                .blocking()
                .withTimeout(TIMEOUT);
    }

    private ActorSystem<Void> start(String node, Class<?> loan) {
        String settings =
                """
                include required(classpath("uitto.conf"))
                uitto { node = %s, data-directory = %s, events.keep = all, proxy.give-up-after = 60 s }
                uitto { store.min-free-space = 64 MiB, journal.segment-size = 8 MiB, kryo.registrations."%s" = 3000 }
                """.formatted(node, ConfigUtil.quoteString(folder.resolve(node).toString()), loan.getName());
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(), "loans", ConfigFactory.load(ConfigFactory.parseString(settings + members)));
        running.put(node, system);
        Tables.init(system, loan);
        return system;
    }

    private void stop(String node) {
        ActorSystem<Void> system = Objects.requireNonNull(running.remove(node));
        system.terminate();
        join(system.getWhenTerminated());
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
