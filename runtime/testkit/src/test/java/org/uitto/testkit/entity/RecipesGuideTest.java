package org.uitto.testkit.entity;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.text.Normalizer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Indexed;
import org.uitto.entity.Key;
import org.uitto.entity.Table;
import org.uitto.entity.View;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.internal.testing.Seeds;
import org.uitto.testkit.Faults;

/** Has the recipes of {@code docs/guide/recipes.md}. */
class RecipesGuideTest {
    @Table
    record Note(String text) {
        static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}]{1,100}");

        static final View<Note, Done> BY_WORD = View.of(
                Tables.keyOf(Note.class),
                "by-word",
                1,
                (_, note) -> wordsOf(note.text).stream()
                        .map(word -> View.row(Key.of(word)))
                        .toList());

        static Set<String> wordsOf(String text) {
            String normal = Normalizer.normalize(text.toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
            return WORD.matcher(normal).results().map(MatchResult::group).collect(toSet());
        }
    }

    record Search(String text) implements Procedure<List<String>> {
        @Override
        public List<String> run(Transaction tx) {
            Set<String> words = Note.wordsOf(text);
            var rarest = words.stream()
                    .map(word -> tx.query(Note.BY_WORD).prefix(word))
                    .min(comparingLong(tx::count));
            return rarest.isEmpty()
                    ? List.of()
                    : tx.stream(Note.class, rarest.get())
                            .filter(note -> Note.wordsOf(note.getValue().text()).containsAll(words))
                            .map(Map.Entry::getKey)
                            .limit(20)
                            .toList();
        }
    }

    @Table
    record Payment(String customer, long cents) {}

    @Table
    record Total(@Indexed long cents) {}

    record SetPayment(String id, Optional<Payment> payment) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.get(Payment.class, id).ifPresent(old -> add(tx, old.customer(), -old.cents()));
            payment.ifPresent(next -> add(tx, next.customer(), next.cents()));
            payment.ifPresentOrElse(next -> tx.put(Payment.class, id, next), () -> tx.delete(Payment.class, id));
            return true;
        }

        private static void add(Transaction tx, String customer, long cents) {
            long before = tx.get(Total.class, customer).map(Total::cents).orElse(0L);
            tx.put(Total.class, customer, new Total(Math.addExact(before, cents)));
        }
    }

    @Table
    record NoteChange(
            @Indexed(then = "number") String noteId, long number, Instant time, String user, Optional<Note> after) {}

    record SetNote(String user, String id, Optional<Note> note) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            long number = tx.count(tx.query(NoteChange::noteId).prefix(id)) + 1;
            tx.create(NoteChange.class, id + "/" + number, new NoteChange(id, number, tx.now(), user, note));
            note.ifPresentOrElse(next -> tx.put(Note.class, id, next), () -> tx.delete(Note.class, id));
            return number;
        }
    }

    @Table
    record Counter(long last) {}

    @Table
    record Invoice(String customer, long cents) {}

    record IssueInvoice(Invoice invoice) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            long number = tx.get(Counter.class, "invoices").map(Counter::last).orElse(0L) + 1;
            tx.put(Counter.class, "invoices", new Counter(number));
            tx.create(Invoice.class, Long.toString(number), invoice);
            if (invoice.cents() <= 0) {
                throw new IllegalArgumentException("The amount must be positive");
            }
            return number;
        }
    }

    private static EntityTestKit kit(Class<?>... tables) {
        return EntityTestKit.ofTables(tables).seeds(1, 1);
    }

    private static List<String> search(EntityRun run, String text) {
        return run.transactions().blocking().read(new Search(text));
    }

    @Test
    void aSearchFindsTheNotesWithAllWords() {
        kit(Note.class).check(run -> {
            run.transact(tx -> {
                IntStream.range(0, 30).forEach(i -> tx.put(Note.class, "tea-" + i, new Note("Tea, tea!")));
                tx.put(Note.class, "both", new Note("Green TEA at the cafe\u0301"));
                tx.put(Note.class, "other", new Note("Green café " + "x".repeat(2_000)));
                return true;
            });

            assertEquals(List.of("both"), search(run, "tea green"));
            assertEquals(Set.of("both", "other"), Set.copyOf(search(run, "CAFÉ")));
            assertEquals(20, search(run, "tea").size());
            assertEquals(List.of(), search(run, "tea coffee"));
            assertEquals(List.of(), search(run, " ?"));

            run.await(run.records(Note.class).put("both", new Note("Black tea")));
            assertEquals(List.of(), search(run, "tea green"));
        });
    }

    @Test
    void aTotalFollowsNewChangedAndDeletedPayments() {
        kit(Payment.class, Total.class).check(run -> {
            run.call(new SetPayment("1", Optional.of(new Payment("anna", 100))));
            run.call(new SetPayment("2", Optional.of(new Payment("anna", 20))));
            run.call(new SetPayment("2", Optional.of(new Payment("anna", 20))));
            run.call(new SetPayment("3", Optional.of(new Payment("anna", 3))));
            run.call(new SetPayment("1", Optional.of(new Payment("bert", 400))));
            run.call(new SetPayment("3", Optional.empty()));
            assertThrows(
                    ArithmeticException.class,
                    () -> run.call(new SetPayment("4", Optional.of(new Payment("anna", Long.MAX_VALUE)))));

            assertEquals(
                    Map.of("anna", new Total(20), "bert", new Total(400)),
                    run.await(run.records(Total.class).all()));
            assertEquals(
                    Set.of("1", "2"),
                    run.await(run.records(Payment.class).all()).keySet());
        });
    }

    @Test
    void theTrailHasEachChangeInOrderAndOutlivesItsNote() {
        kit(Note.class, NoteChange.class).check(run -> {
            run.call(new SetNote("anna", "other", Optional.of(new Note("Other"))));
            for (int i = 1; i <= 10; i++) {
                assertEquals(i, run.call(new SetNote("anna", "plan", Optional.of(new Note("Version " + i)))));
            }
            run.call(new SetNote("bert", "plan", Optional.empty()));

            List<NoteChange> trail =
                    List.copyOf(run.await(run.records(NoteChange.class).listBy(NoteChange::noteId, "plan"))
                            .values());
            assertEquals(
                    IntStream.rangeClosed(1, 11).boxed().toList(),
                    trail.stream().map(change -> (int) change.number()).toList());
            assertEquals(Optional.of(new Note("Version 10")), trail.get(9).after());
            assertEquals(
                    List.of("bert", Optional.empty()),
                    List.of(trail.getLast().user(), trail.getLast().after()));
            assertEquals(
                    Set.of("other"), run.await(run.records(Note.class).all()).keySet());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    @Tag(Seeds.TAG)
    void invoiceNumbersHaveNoGapsUnderFaults(String store) {
        kit(Counter.class, Invoice.class)
                .config(ConfigFactory.parseString("uitto.entities.store = " + store))
                .faults(Faults.random())
                .seeds(1, Seeds.count(1, 10))
                .check(run -> {
                    for (long number = 1; number <= 20; number++) {
                        assertEquals(number, run.call(new IssueInvoice(new Invoice("anna", 100))));
                        assertThrows(
                                IllegalArgumentException.class,
                                () -> run.call(new IssueInvoice(new Invoice("anna", 0))));
                        assertEquals(
                                number,
                                run.<Integer>transact(
                                                tx -> tx.all(Invoice.class).size())
                                        .longValue());
                        run.runFor(Duration.ofMillis(500));
                    }
                });
    }
}
