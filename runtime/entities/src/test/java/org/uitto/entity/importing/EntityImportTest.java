package org.uitto.entity.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.typed.NoOpEventAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.importing.Wallet.Content;
import org.uitto.entity.importing.Wallet.Paid;

/** Tests importing entities from a journal, including interruptions and invalid input. */
@Timeout(120)
class EntityImportTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PLUGIN = "old-book";

    private final FakeReadJournal journal = new FakeReadJournal();
    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("""
                    uitto.log.journal = "pekko.persistence.journal.inmem"
                    uitto.entities.groups = 3
                    """).withFallback(journal.settings()).withFallback(Wallet.REGISTRATIONS), "a");
    private ActorSystem<Void> system = cluster.startNode("a");

    @BeforeEach
    void start() {
        ClusterSharding.get(system).init(Wallet.entity());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private EntityImport wallets() {
        return EntityImport.of(system, Wallet.KEY, PLUGIN).withEntityIds(List.of());
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private EntityRef<Wallet.Command> wallet(String id) {
        return ClusterSharding.get(system).entityRefFor(Wallet.KEY, id);
    }

    private Content contentOf(String id) throws Exception {
        return joined(wallet(id).<Content>ask(Wallet.Look::new, TIMEOUT));
    }

    private static Paid[] paid(long... amounts) {
        return LongStream.of(amounts).mapToObj(Paid::new).toArray(Paid[]::new);
    }

    private static ImportOutcome complete(long entities, long events) {
        return new ImportOutcome(entities, events, 0, Map.of(), List.of());
    }

    @Test
    void eachRunImportsOnlyNewEvents() throws Exception {
        long[] many = LongStream.rangeClosed(1, 20_000).toArray(); // Needs several commands.
        journal.write("Wallet|anna", (Object[]) paid(3, 4));
        journal.write("Wallet|bert", (Object[]) paid(many));
        journal.write("WalletOwner|anna", "none of them");

        assertEquals(complete(2, 20_002), joined(wallets().run()));
        assertEquals(Content.of(3, 4), contentOf("anna"));
        assertEquals(Content.of(many), contentOf("bert"));

        journal.write("Wallet|anna", (Object[]) paid(5));
        journal.write("Wallet|cleo", new Tagged(new Paid(9), Set.of("rich")));
        assertEquals(complete(3, 2), joined(wallets().run()));
        assertEquals(complete(3, 0), joined(wallets().run()));
        assertEquals(Content.of(3, 4, 5), contentOf("anna"));
        assertEquals(Content.of(9), contentOf("cleo"));
        assertEquals(3, joined(ClusterSharding.get(system).count(Wallet.KEY, TIMEOUT)));
    }

    @Tag("thorough")
    @Test
    void resumesAnInterruptedRun() throws Exception {
        long[] many = LongStream.rangeClosed(1, 20_000).toArray();
        journal.write("Wallet|anna", (Object[]) paid(many));
        journal.failAt(15_000);
        ImportOutcome first = joined(wallets().run());
        assertEquals(Map.of("Wallet|anna", "java.lang.IllegalStateException: The disk makes noises"), first.reasons());
        assertTrue(first.events() > 0 && first.events() < 15_000, first::toString);

        journal.failAt(Long.MAX_VALUE);
        ImportOutcome second = joined(wallets().run());

        assertEquals(1, second.entities());
        assertTrue(second.events() <= 20_000 - first.events(), second::toString);
        assertEquals(Content.of(many), contentOf("anna"));
    }

    @Tag("thorough")
    @Test
    void doesNotImportAPartiallyReadEvent() throws Exception {
        journal.writeAsOne("Wallet|anna", (Object[]) paid(1, 2));
        journal.failAt(1);
        assertEquals(0, joined(wallets().run()).events());

        journal.failAt(Long.MAX_VALUE);
        assertEquals(complete(1, 1), joined(wallets().run()));

        assertEquals(Content.of(1, 2), contentOf("anna"));
    }

    @Tag("thorough")
    @Test
    void reportsSkippedEntitiesAndImportsTheRest() throws Exception {
        joined(wallet("own").<Content>ask(replyTo -> new Wallet.Pay(1, replyTo), TIMEOUT));
        for (String id : List.of("own", "shortened", "emptied", "spoilt", "good")) {
            journal.write("Wallet|" + id, (Object[]) paid(1, 2, id.equals("spoilt") ? 0 : 3));
        }
        journal.write("Wallet|" + "a".repeat(1_001), (Object[]) paid(1));
        journal.delete("Wallet|shortened", 2);
        journal.delete("Wallet|emptied", 3);

        ImportOutcome outcome = joined(wallets().run());

        assertEquals(1, outcome.entities());
        assertEquals(3, outcome.events());
        assertEquals(5, outcome.skipped());
        assertEquals(
                Map.of(
                        "Wallet|own",
                        "An entity with this id already exists and has events of its own.",
                        "Wallet|shortened",
                        "Its events from 1 to 2 are not in the journal. To import its snapshot, name the old snapshot store with withSnapshotStore.",
                        "Wallet|emptied",
                        "It has no events in the journal. To import its snapshot, name the old snapshot store with withSnapshotStore.",
                        "Wallet|spoilt",
                        "Event 3 is a org.uitto.entity.importing.Wallet$Paid, and the event handler failed:"
                                + " java.lang.IllegalStateException: Nothing was paid",
                        "Wallet|" + "a".repeat(1_001),
                        "org.uitto.replicated.InvalidArgumentException: An entity id must have 1 to 1000 characters, not 1001"),
                outcome.reasons());
        assertEquals(Content.of(1), contentOf("own"));
        assertEquals(Content.of(1, 2, 3), contentOf("good"));
    }

    @Tag("thorough")
    @Test
    void anEntityWithItsOwnEventsRefusesImportsUntilReset() throws Exception {
        journal.write("Wallet|anna", (Object[]) paid(1, 2));
        joined(wallets().run());
        joined(wallet("anna").<Content>ask(replyTo -> new Wallet.Pay(7, replyTo), TIMEOUT));
        assertEquals(complete(1, 0), joined(wallets().run()));
        journal.write("Wallet|anna", (Object[]) paid(3));

        ImportOutcome refused = joined(wallets().run());
        assertEquals(
                Map.of("Wallet|anna", "The entity has persisted events of its own since event 2 was imported."),
                refused.reasons());
        assertEquals(Content.of(1, 2, 7), contentOf("anna"));

        joined(wallet("anna").delete(TIMEOUT));
        assertEquals(refused, joined(wallets().run()), "a deleted entity is not resurrected");
        joined(wallets().forget("anna"));
        assertEquals(complete(1, 3), joined(wallets().run()));
        assertEquals(Content.of(1, 2, 3), contentOf("anna"));
    }

    @Tag("thorough")
    @Test
    void translatesEventsAndKeepsAdapterOutputTogether() throws Exception {
        journal.write("Purse:anna", "1 2", "", "3");
        journal.writeAsOne("Purse:anna", "4", "5 6");
        EntityImport purses = wallets().withPrefix("Purse:").translating(event -> {
            List<Object> events = new ArrayList<>();
            for (String amount : event.toString().split(" ", -1)) {
                if (!amount.isEmpty()) {
                    events.add(new Paid(Long.parseLong(amount)));
                }
            }
            return events;
        });

        assertEquals(complete(1, 4), joined(purses.run()));

        assertEquals(Content.of(1, 2, 3, 4, 5, 6), contentOf("anna"));
        journal.write("Wallet|anna", (Object[]) paid(1));
        assertEquals(
                Map.of("Wallet|anna", "The entity with this id was imported from Purse:anna."),
                joined(wallets().run()).reasons());
    }

    @Tag("thorough")
    @Test
    void acceptsGapsOnlyIfConfigured() throws Exception {
        journal.writeAsOne("Wallet|anna");
        journal.write("Wallet|anna", (Object[]) paid(1));
        assertEquals(1, joined(wallets().run()).skipped());

        String reason = joined(wallets().withGaps().run()).reasons().toString();
        assertTrue(reason.contains("withGaps needs the old snapshot store"), reason);
        assertEquals(Content.of(), contentOf("anna"));

        EntityImport withoutSnapshots = wallets().withGaps().withSnapshotStore("pekko.persistence.no-snapshot-store");
        assertEquals(complete(1, 1), joined(withoutSnapshots.run()));

        assertEquals(Content.of(1), contentOf("anna"));
    }

    @Tag("thorough")
    @Test
    void timersStartWithTheFinalRun() throws Exception {
        journal.write("Wallet|anna", (Object[]) paid(Wallet.MUCH));
        joined(wallets().run());
        journal.write("Wallet|bert", (Object[]) paid(Wallet.MUCH));
        assertEquals(Content.of(Wallet.MUCH), contentOf("anna"));

        assertEquals(complete(2, 1), joined(wallets().finish()));

        for (String id : List.of("anna", "bert")) {
            await().until(() -> contentOf(id).isCounted());
        }
        assertEquals(complete(2, 0), joined(wallets().finish()));
    }

    @Tag("thorough")
    @Test
    void anUnregisteredClassFailsTheRunNamingTheClass() {
        journal.write("Wallet|anna", new StringJoiner("no event"));

        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> joined(wallets().run()));

        String message = String.valueOf(assertInstanceOf(ConfigurationException.class, failure.getCause())
                .getMessage());
        assertTrue(message.startsWith("An imported event cannot be serialized"), message);
        assertTrue(message.contains("java.util.StringJoiner"), message);
    }

    @Tag("thorough")
    @Test
    void rejectsAPluginThatIsNotAReadJournal() {
        for (String wrong : List.of("pekko.persistence.journal.inmem", "no-journal", "", "old.")) {
            ConfigurationException refusal = assertThrows(
                    ConfigurationException.class,
                    () -> EntityImport.of(system, Wallet.KEY, wrong).run());

            String message = String.valueOf(refusal.getMessage());
            assertTrue(message.startsWith(wrong) && message.contains("jdbc-read-journal"), message);
        }
    }

    @Tag("thorough")
    @Test
    void refusesAPluginThatMayNotListAllEntities() throws Exception {
        journal.write("Wallet|anna", (Object[]) paid(1));
        journal.write("Wallet|unlisted", (Object[]) paid(2));
        journal.hide("Wallet|unlisted");

        EntityImport unverified = EntityImport.of(system, Wallet.KEY, PLUGIN);
        String refusal =
                assertThrows(ConfigurationException.class, unverified::run).toString();
        ImportOutcome counted = joined(unverified.withExpectedCount(2).run());
        ImportOutcome listed = joined(wallets()
                .withEntityIds(List.of("anna", "unlisted"))
                .withExpectedCount(2)
                .run());

        assertTrue(refusal.contains("may not list the entities") && refusal.contains("withEntityIds"), refusal);
        assertEquals(1, counted.skipped());
        assertTrue(counted.toString().contains("2 entities were expected, but 1 were found"), counted::toString);
        assertEquals(complete(2, 1), listed);
        assertEquals(1, listed.warnings().size(), listed::toString);
        assertTrue(listed.toString().contains("withWriteJournal"), listed::toString);
        assertThrows(
                ConfigurationException.class,
                () -> wallets().withEventAdapter(NoOpEventAdapter.instance()).run());
    }

    @Tag("thorough")
    @Test
    void distinguishesAHarmlessGapFromAConcurrentDeletion() throws Exception {
        for (String id : List.of("Wallet|dropped", "Wallet|deleted")) {
            journal.write(id, new Paid(id.equals("Wallet|deleted") ? 7 : 1));
            journal.writeAsOne(id);
            journal.write(id, new Paid(3));
        }

        ImportOutcome outcome = joined(wallets()
                .translating(event -> {
                    if (event.equals(new Paid(7))) {
                        journal.delete("Wallet|deleted", 2);
                    }
                    return List.of(event);
                })
                .run());

        assertEquals(Content.of(1, 3), contentOf("dropped"));
        assertEquals(Content.NONE, contentOf("deleted"));
        assertEquals(Set.of("Wallet|deleted"), outcome.reasons().keySet());
    }

    @Tag("thorough")
    @Test
    void failsIfNoPersistenceIdHasThePrefix() {
        journal.write("Purse|anna", (Object[]) paid(1));

        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> joined(wallets().run()));

        assertTrue(String.valueOf(failure.getCause()).contains("one example is \"Purse|anna\""), failure::toString);
    }
}
