package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.Faults;
import org.uitto.testkit.SequentialModel;
import org.uitto.testkit.entity.EntityRun;
import org.uitto.testkit.entity.EntityTestKit;
import org.uitto.testkit.internal.history.LinearizabilityChecker;
import org.uitto.testkit.internal.history.LinearizabilityVerdict;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;

/** Checks that concurrent calls under faults are linearizable. Each update appends a different word, so a lost or repeated one shows. */
@Tag(Seeds.TAG)
class RecordsSimulationTest {
    private static final Config OWN_GROUPS = ConfigFactory.parseString("uitto.entities.shared-log = none");
    private static final EntityTypeKey<RecordCommand<Note>> KEY = RecordBehavior.typeKey("Note");
    private static final View<Note, Note> ALL =
            View.of(KEY, "all", 1, (id, note) -> List.of(View.row(Key.of(id), note)));
    private static final List<String> IDS = List.of("a", "b", "c");

    record Note(String text) implements KryoSerializable {}

    /** Returns whether the rows are those of the records, which may be uncommitted. Then it writes, and may fail. */
    record CompareAndWrite(String id, int number) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            boolean isEqual = tx.all(KEY)
                    .equals(tx.rows(tx.query(ALL)).stream()
                            .collect(Collectors.toMap(ViewRow::entityId, ViewRow::value)));
            if (number % 4 == 0) {
                tx.delete(KEY, id);
            } else {
                tx.put(KEY, id, new Note("number " + number));
            }
            if (number % 5 == 0) {
                throw new IllegalArgumentException("Refused");
            }
            return isEqual;
        }
    }

    private enum Kind {
        CREATE,
        GET,
        UPDATE,
        PUT,
        DELETE
    }

    private record Call(Kind kind, String id, String word) {
        Note append(Note note) {
            return new Note(note.text() + " " + word);
        }

        CompletionStage<?> send(Records<Note> notes) {
            return switch (kind) {
                case CREATE -> notes.create(id, new Note(word));
                case GET -> notes.get(id);
                case UPDATE -> notes.update(id, this::append);
                case PUT -> notes.put(id, new Note(word));
                case DELETE -> notes.delete(id);
            };
        }
    }

    private static final class Model implements SequentialModel<Optional<Note>, Call, Object> {
        @Override
        public Optional<Note> initial() {
            return Optional.empty();
        }

        @Override
        public Step<Optional<Note>, Object> apply(Optional<Note> note, Call call) {
            return switch (call.kind) {
                case CREATE -> new Step<>(Optional.of(note.orElse(new Note(call.word))), note.isEmpty());
                case GET -> new Step<>(note, note);
                case UPDATE -> new Step<>(note.map(call::append), note.map(call::append));
                case PUT -> new Step<>(Optional.of(new Note(call.word)), Done.done());
                case DELETE -> new Step<>(Optional.empty(), note.isPresent());
            };
        }

        @Override
        public Object part(Call call) {
            return call.id;
        }

        @Override
        public boolean isRead(Call call) {
            return call.kind == Kind.GET;
        }
    }

    private final List<Operation<Call, Object>> history = new ArrayList<>();
    private final Set<Outcome> outcomes = new HashSet<>();
    private long clock;

    @Test
    void callsAreLinearizableAndTakeEffectOnceForEachKey() {
        EntityTestKit.of(Entity.of(KEY, context -> new RecordBehavior<Note>(context) {})
                        .withViews(ALL))
                .config(OWN_GROUPS)
                .faults(Faults.random())
                .seeds(1, Seeds.count(2, 30))
                .check(this::script);

        assertTrue(outcomes.containsAll(Set.of(Outcome.OK, Outcome.UNKNOWN)), outcomes::toString);
    }

    @Test
    void replicasStoreTheSameBytesOfARecordThatIsBoundToJackson() {
        EntityTestKit.of(Entity.of(KEY, context -> new RecordBehavior<Note>(context) {}))
                .config(ConfigFactory.parseString(
                        "pekko.actor.serialization-bindings.\"" + Note.class.getName() + "\" = jackson-json"))
                .seeds(1, 1)
                .check(run -> {
                    run.await(run.records(KEY).put("a", new Note("tea")));
                    run.settle(); // Compares the replicas.

                    assertEquals(
                            Optional.of(new Note("tea")),
                            run.await(run.records(KEY).get("a")));
                });
    }

    /** A leader's commit adopts the rows that it has computed for a query. */
    @Test
    void rowsOfUncommittedWritesMatchTheirRecordsUnderFaults() {
        Set<Boolean> results = new HashSet<>();
        EntityTestKit.of(Entity.of(KEY, context -> new RecordBehavior<Note>(context) {})
                        .withViews(ALL))
                .faults(Faults.random())
                .seeds(1, Seeds.count(1, 10))
                .check(run -> {
                    for (int number = 0; number < 120; number++) {
                        String id = IDS.get(run.random().below(IDS.size()));
                        run.transactions().call(new CompareAndWrite(id, number)).thenAccept(results::add);
                        run.runFor(
                                Duration.ofMillis(number % 4 == 3 ? run.random().below(600) : number % 2));
                    }
                    run.settle();
                    results.add(run.call(new CompareAndWrite("a", 1)));
                });

        assertEquals(Set.of(true), results);
    }

    /** The laboratory's model has too few rows for an offset that the replicas evaluate. */
    @Test
    void largeOffsetsAreExactUnderFaultsAndASplit() {
        View<Note, Integer> numbers = View.of(
                KEY,
                "numbers",
                1,
                (id, _) -> IntStream.range(0, 100)
                        .map(i -> i * IDS.size() + IDS.indexOf(id))
                        .mapToObj(n -> View.row(Key.of(n), n))
                        .toList());
        AtomicInteger answerCount = new AtomicInteger();
        EntityTestKit.of(Entity.of(KEY, context -> new RecordBehavior<Note>(context) {})
                        .withViews(numbers))
                .config(OWN_GROUPS)
                .faults(Faults.random())
                .seeds(1, Seeds.count(1, 10))
                .check(run -> {
                    IDS.forEach(id -> run.await(repeat(new Call(Kind.CREATE, id, "new"), run.records(KEY))));
                    run.split(KEY, KEY.sliceOf("b"));
                    for (int i = 0; i < 40; i++) {
                        new Call(Kind.UPDATE, IDS.get(i % IDS.size()), "x").send(run.records(KEY));
                        int offset = run.random().below(300);
                        run.await(run.query(numbers)
                                        .skip(offset)
                                        .page(1, Duration.ofSeconds(5))
                                        .handle((page, _) -> Optional.ofNullable(page)))
                                .ifPresent(page -> {
                                    assertEquals(offset, page.rows().getFirst().value());
                                    answerCount.incrementAndGet();
                                });
                        run.runFor(Duration.ofMillis(200));
                    }
                });

        assertTrue(answerCount.get() > 20, answerCount::toString);
    }

    @Test
    void aSequenceRepeatsNoNumberUnderFaults() {
        EntityTestKit.of(Sequence.entity())
                .faults(Faults.random())
                .seeds(1, Seeds.count(2, 30))
                .check(run -> {
                    List<Long> numbers = new ArrayList<>();
                    List<Sequence> instances = List.of(run.sequence("ids"), run.sequence("ids"), run.sequence("ids"));
                    for (int round = 0; round < 20; round++) {
                        IntStream.range(0, 3 * 70)
                                .mapToObj(i -> instances.get(i % 3).next().handle((number, failure) -> {
                                    assertTrue(failure == null || isTransient(failure.getCause()), "" + failure);
                                    return failure == null && numbers.add(number);
                                }))
                                .toList()
                                .forEach(run::await);
                        run.runFor(Duration.ofMillis(run.random().below(600)));
                    }
                    run.settle();
                    instances.forEach(instance -> numbers.add(run.await(instance.next())));

                    assertTrue(numbers.size() > 1_000, "numbers: " + numbers.size());
                    assertEquals(numbers.size(), Set.copyOf(numbers).size());
                });
    }

    private void script(EntityRun run) {
        history.clear();
        for (int round = 0; round < 30; round++) {
            if (round == 15) {
                run.split(KEY, KEY.sliceOf("b"));
            }
            String id = IDS.get(run.random().below(IDS.size()));
            List<CompletionStage<?>> calls = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                Kind kind = run.random().chance(0.5)
                        ? Kind.UPDATE
                        : Kind.values()[run.random().below(9) / 2];
                Call call = new Call(kind, id, round + "." + i);
                Records<Note> notes = run.records(KEY)
                        .withTimeout(Duration.ofMillis(
                                run.random().chance(0.15) ? 1 + run.random().below(20) : 15_000));
                calls.add(observe(call, () -> run.random().chance(0.5) ? call.send(notes) : repeat(call, notes)));
            }
            calls.forEach(run::await);
            run.runFor(Duration.ofMillis(run.random().below(400)));
        }
        run.settle();
        for (String id : IDS) {
            run.await(observe(new Call(Kind.GET, id, ""), () -> run.records(KEY).get(id)));
        }

        assertEquals(
                new LinearizabilityVerdict.Linearizable(), new LinearizabilityChecker<>(new Model()).check(history));
        assertEquals(
                List.copyOf(run.await(run.records(KEY).getAll(IDS)).values()),
                run.rows(ALL).stream().map(ViewRow::value).toList());
        Map<String, Note> stored = run.await(run.records(KEY).getAll(IDS));
        assertEquals(stored, run.await(run.records(KEY).all()));
        assertEquals(stored, run.await(run.records(KEY).list(run.query(ALL).startingWith(""))));
    }

    /** Sends a call with a key, and again whatever its outcome, until it has a result. */
    private static CompletionStage<Object> repeat(Call call, Records<Note> notes) {
        Records<Note> once = notes.withIdempotencyKey(call.word);
        return call.send(once)
                .handle((_, _) -> once.withTimeout(Duration.ofSeconds(15)))
                .thenCompose(patient -> retry(call, patient));
    }

    private static CompletionStage<Object> retry(Call call, Records<Note> once) {
        return call.send(once)
                .<Object>thenApply(result -> result)
                .exceptionallyCompose(failure ->
                        isTransient(failure.getCause()) ? retry(call, once) : CompletableFuture.failedFuture(failure));
    }

    private static boolean isTransient(@Nullable Throwable failure) {
        return failure instanceof ReplicationException && !(failure instanceof ReplicationException.Rejected);
    }

    private CompletionStage<?> observe(Call call, Supplier<CompletionStage<?>> sender) {
        long start = ++clock;
        return sender.get().handle((result, failure) -> {
            assertTrue(failure == null || isTransient(failure), call + ": " + failure);
            Outcome outcome = failure == null
                    ? Outcome.OK
                    : ((ReplicationException) failure).isWithoutEffect() ? Outcome.FAIL : Outcome.UNKNOWN;
            outcomes.add(outcome);
            return history.add(new Operation<>(call.word, call, start, ++clock, outcome, result));
        });
    }
}
