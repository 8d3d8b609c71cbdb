package org.uitto.history;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.history.HistoryNotice.Added;
import org.uitto.history.HistoryNotice.Opened;
import org.uitto.history.HistoryStore.HistorySetup;
import org.uitto.log.store.LogStore;
import scala.jdk.javaapi.CollectionConverters;

class HistoryStoreTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(LogStore.JOURNAL_SETTING
                    + " = pekko.persistence.journal.inmem\npekko.persistence.journal.inmem.test-serialization = on"
                    + "\npekko.actor.testkit.typed.single-expect-default = 60 s")
            .withFallback(ConfigFactory.load()));

    private static final AtomicLong STORES = new AtomicLong();

    private final AtomicLong now = new AtomicLong(1_000_000);
    private final TestProbe<HistoryNotice> owner = KIT.createTestProbe(HistoryNotice.class);

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    private ActorRef open(String name, Optional<Duration> keep) {
        HistorySetup setup = new HistorySetup(name, keep, now::get);
        return ((ExtendedActorSystem) Adapter.toClassic(KIT.system()))
                .systemActorOf(HistoryStore.props(setup, owner.getRef()), name + "-" + STORES.incrementAndGet());
    }

    private void end(ActorRef store) {
        store.tell(PoisonPill.getInstance(), ActorRef.noSender());
        owner.expectTerminated(Adapter.toTyped(store), Duration.ofMinutes(1));
    }

    /** A page of three entries, of which the last is at {@code lastIndex}. */
    private void add(ActorRef store, long lastIndex) {
        EventPage page = new EventPage(lastIndex - 2, lastIndex, now.get(), ByteString.fromString(lastIndex + " "));
        store.tell(new HistoryStore.Add(page), ActorRef.noSender());
        owner.expectMessage(new Added(lastIndex));
    }

    private static Optional<EventPage> find(ActorRef store, long index) throws Exception {
        CompletableFuture<Optional<EventPage>> found = new CompletableFuture<>();
        store.tell(new HistoryStore.Find(index, found), ActorRef.noSender());
        return found.get(1, TimeUnit.MINUTES);
    }

    /** Writes an event directly to the journal, bypassing the store. */
    private void write(String persistenceId, long sequenceNr, Object event) {
        TestProbe<Object> writer = KIT.createTestProbe(Object.class);
        ActorRef replyTo = Adapter.toClassic(writer.getRef());
        PersistentRepr written = PersistentRepr.apply(event, sequenceNr, persistenceId, "", false, replyTo, "test");
        Persistence.get(KIT.system())
                .journalFor("pekko.persistence.journal.inmem", ConfigFactory.empty())
                .tell(
                        new JournalProtocol.WriteMessages(
                                CollectionConverters.asScala(List.<PersistentEnvelope>of(AtomicWrite.apply(written)))
                                        .toSeq(),
                                replyTo,
                                1),
                        replyTo);
        writer.fishForMessage(
                Duration.ofMinutes(1),
                message -> message instanceof JournalProtocol.WriteMessageSuccess
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore());
    }

    private static String text(Optional<EventPage> page) {
        return page.map(found -> found.firstIndex() + ".." + found.lastIndex() + ": "
                        + found.events().utf8String())
                .orElse("nothing");
    }

    @Test
    void findsEachPageAndReadsOnSequentially() throws Exception {
        ActorRef store = open("whole", Optional.empty());
        owner.expectMessage(new Opened(0));
        assertEquals("nothing", text(find(store, 1)));
        for (long last = 3; last <= 60; last += 3) {
            add(store, last);
        }
        add(store, 99); // There is nothing between.

        for (long index = 60; index >= 1; index--) {
            long last = (index + 2) / 3 * 3;
            assertEquals(last - 2 + ".." + last + ": " + last + " ", text(find(store, index)));
        }
        assertEquals("97..99: 99 ", text(find(store, 61)));
        assertEquals("nothing", text(find(store, 100)));

        List<String> onwards = new ArrayList<>();
        for (long next = 1; next <= 60; ) {
            EventPage page = find(store, next).orElseThrow();
            onwards.add(page.events().utf8String());
            next = page.lastIndex() + 1;
        }
        assertEquals(List.of("3 ", "6 9 ", "12 15 18 21 ", "24 27 30 33 36 39 42 45 ", "48 51 54 57 60 "), onwards);

        end(store);
        ActorRef again = open("whole", Optional.empty());
        owner.expectMessage(new Opened(99));
        assertEquals("4..6: 6 ", text(find(again, 5)));
    }

    @Test
    void corruptPageFailsOnlyOperationsThatNeedIt() throws Exception {
        write("damaged", 1, "no page");
        ActorRef unopened = open("damaged", Optional.empty());
        owner.expectTerminated(Adapter.toTyped(unopened), Duration.ofMinutes(1));

        write("damaged", 2, new EventPage(4, 6, 1, ByteString.fromString("6 ")).toBytes());
        ActorRef store = open("damaged", Optional.empty());
        owner.expectMessage(new Opened(6));
        assertThrows(ExecutionException.class, () -> find(store, 1));
        add(store, 9);
        assertEquals("7..9: 9 ", text(find(store, 8)));
    }

    @Test
    void emptyPagesDoNotExpireEarlierPages() throws Exception {
        ActorRef first = open("young", Optional.of(Duration.ofSeconds(100)));
        owner.expectMessage(new Opened(0));
        add(first, 3);
        end(first);
        ActorRef store = open("young", Optional.of(Duration.ofSeconds(100)));
        owner.expectMessage(new Opened(3));
        store.tell(new HistoryStore.Add(new EventPage(4, 4, 0, ByteString.emptyByteString())), ActorRef.noSender());
        owner.expectMessage(new Added(4));
        now.addAndGet(20_000);
        add(store, 7);

        assertEquals("1..3: 3 ", text(find(store, 1)));
        end(store); // Stops after all pending deletions.
        ActorRef again = open("young", Optional.empty());
        owner.expectMessage(new Opened(7));
        assertEquals("1..3: 3 ", text(find(again, 1)));
    }

    @Test
    void pagesBeforeTheFirstEventExpireOnlyWithIt() throws Exception {
        write("fresh", 1, new EventPage(1, 2, 0, ByteString.emptyByteString()).toBytes());
        write("fresh", 2, new EventPage(3, 3, 0, ByteString.emptyByteString()).toBytes());
        ActorRef store = open("fresh", Optional.of(Duration.ofSeconds(100)));
        owner.expectMessage(new Opened(3));
        for (long last = 6; last <= 18; last += 3) {
            now.addAndGet(20_000);
            add(store, last); // Each starts a check.
            assertEquals(1, find(store, 1).orElseThrow().firstIndex());
        }

        now.addAndGet(30_000);
        add(store, 21);

        owner.awaitAssert(() -> assertDoesNotThrow(() -> {
            assertEquals("7..9: 9 ", text(find(store, 1)));
            return true;
        }));
    }

    @Test
    void deletesPagesOlderThanTheRetention() throws Exception {
        ActorRef store = open("brief", Optional.of(Duration.ofSeconds(100)));
        owner.expectMessage(new Opened(0));
        for (long last = 3; last <= 30; last += 3) {
            now.addAndGet(20_000);
            add(store, last);
        }

        owner.awaitAssert(() -> {
            try {
                assertEquals("13..15: 15 ", text(find(store, 1)));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            return null;
        });
        end(store);
        ActorRef again = open("brief", Optional.empty());
        owner.expectMessage(new Opened(30));
        assertEquals("13..15: 15 ", text(find(again, 2)));
        assertEquals("28..30: 30 ", text(find(again, 29)));
        end(again);

        now.addAndGet(1_000_000);
        ActorRef idle = open("brief", Optional.of(Duration.ofSeconds(1)));
        owner.expectMessage(new Opened(30));
        owner.awaitAssert(() -> {
            try {
                assertEquals("28..30: 30 ", text(find(idle, 1)));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            return null;
        });
    }
}
