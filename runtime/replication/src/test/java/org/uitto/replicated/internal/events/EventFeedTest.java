package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.FailAfterWriteJournal;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.events.EventFeed.Applied;
import org.uitto.replicated.internal.events.EventFeed.AwaitRetained;
import org.uitto.replicated.internal.events.EventFeed.FeedSetup;
import org.uitto.replicated.internal.events.EventFeed.ReadRequest;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.EventPageWithSender.ReplicaFailedException;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEntityEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.VersionRequest;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.Entries;
import org.uitto.role.internal.RaftInput.GetEntries;

/** Tests where the feed reads events from when the log has been compacted. */
class EventFeedTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(FailAfterWriteJournal.SETTINGS
                    + "pekko.actor.testkit.typed { single-expect-default = 60 s, filter-leeway = 60 s }")
            .withFallback(ConfigFactory.load()));
    private static final int MAX_ENTRIES = 4;

    private final ValueCodec codec = new ValueCodec(KIT.system());
    private volatile long baseIndex;
    private volatile long corruptIndex;

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    /** Returns entries whose events are their own indexes. Every tenth entry is a no-op. */
    private List<EntryBatch> entries(long first, long last) {
        if (first > last) {
            return List.of();
        }
        Payloads.Builder payloads = new Payloads.Builder();
        for (long index = first; index <= last; index++) {
            if (index % 10 == 0) {
                payloads.add(EntryKind.NO_OP, new byte[0]);
                continue;
            } else if (index == corruptIndex) {
                payloads.add(EntryKind.EVENTS, new byte[] {-1});
                continue;
            }
            Output output = new Output(64, -1);
            BatchHeader header = new BatchHeader(1, 1, 1, index, index, false);
            CommandEntry.of(
                            new CommandOrigin(
                                    KIT.system().ignoreRef(), header, index, Optional.empty(), false, Handling.NONE),
                            index,
                            Optional.empty(),
                            false)
                    .write(output);
            try {
                codec.append(index, output);
            } catch (ValueCodec.CodecException e) {
                throw new AssertionError(e);
            }
            payloads.add(EntryKind.EVENTS, output.toBytes());
        }
        return List.of(new EntryBatch(new LogPosition(1, first), payloads.build()));
    }

    /** A stub of Raft, whose log holds the entries after {@link #baseIndex}. */
    private ActorRef<RaftInput> raft() {
        return KIT.spawn(Behaviors.receiveMessage(message -> {
            GetEntries wanted = (GetEntries) message;
            long first = Math.max(baseIndex + 1, wanted.firstIndex());
            long last = Math.min(wanted.lastIndex(), first + MAX_ENTRIES - 1);
            wanted.replyTo().tell(new Entries(first, entries(first, last)));
            return Behaviors.same();
        }));
    }

    /**
     * A stub of other nodes that have all events from {@code oldest} on. Their pages may start before the requested
     * index.
     */
    private EventPageSource others(long oldest) {
        return new EventPageSource() {
            @Override
            public CompletionStage<EventPage> from(long index) {
                long first = Math.max(oldest, index - 2);
                try {
                    return CompletableFuture.completedFuture(EventPageCodec.page(
                            first, entries(first, first + 6), Map.of(), codec, EventFeed.PAGE_BYTES));
                } catch (ValueCodec.CodecException e) {
                    throw new AssertionError(e);
                }
            }

            @Override
            public CompletionStage<Long> committedIndex() {
                throw new AssertionError("Not used.");
            }
        };
    }

    private ActorRef<EventFeed.Input> feed(String id, EventPageSource others) {
        EventRetention retention = new EventRetention(true, Optional.empty(), id, Optional.of(others));
        return spawnFeed(retention);
    }

    private static List<Object> read(ActorRef<EventFeed.Input> feed, long first, long last) {
        TestProbe<EventPage> reader = KIT.createTestProbe(EventPage.class);
        EventReader events = new EventReader(KIT.system());
        List<Object> read = new ArrayList<>();
        for (long next = first; next <= last; ) {
            feed.tell(new ReadRequest(new GetEvents(next, reader.getRef())));
            EventPage page = reader.receiveMessage();
            assertFalse(page.firstIndex() > next, page::toString);
            events.read(page, next).forEach(persisted -> read.addAll(persisted.events()));
            next = page.lastIndex() + 1;
        }
        return read;
    }

    private static List<Object> events(long first, long last) {
        List<Object> events = new ArrayList<>();
        LongStream.rangeClosed(first, last).filter(index -> index % 10 != 0).forEach(events::add);
        return events;
    }

    private static void awaitRetained(ActorRef<EventFeed.Input> feed, long index) throws Exception {
        CompletableFuture<Void> kept = new CompletableFuture<>();
        feed.tell(new AwaitRetained(index, kept));
        kept.get(1, TimeUnit.MINUTES);
    }

    @Test
    void aFailureInServingAReaderGoesToThatReaderAlone() {
        corruptIndex = 2;
        ActorRef<EventFeed.Input> feed =
                spawnFeed(new EventRetention(false, Optional.empty(), "corrupt", Optional.empty()));
        feed.tell(new Applied(1, 2, 40, Map.of()));
        TestProbe<Object> reader = KIT.createTestProbe();

        for (EventFeed.Input request : List.of(
                new ReadRequest(new GetEvents(1, reader.getRef().narrow())),
                new ReadRequest(new GetEvents(-1, reader.getRef().narrow())),
                new EventFeed.EntityReadRequest(
                        new GetEntityEvents(1, "anna", reader.getRef().narrow(), VersionRequest.NONE)))) {
            feed.tell(request);
            Object reply = reader.receiveMessage();

            assertThrows(ReplicaFailedException.class, () -> EventPageWithSender.of(reply));
            assertEquals(events(3, 40), read(feed, 3, 40));
        }
    }

    @Test
    void allowsCompactionOnceTheEventsAreRetained() throws Exception {
        ActorRef<EventFeed.Input> feed = feed("kept", others(1000));
        feed.tell(new Applied(1, 2, 40, Map.of()));
        awaitRetained(feed, 40);
        baseIndex = 40;
        feed.tell(new Applied(1, 2, 55, Map.of()));

        assertEquals(events(1, 55), read(feed, 1, 55));
        assertEquals(events(38, 55), read(feed, 38, 55));

        KIT.stop(feed);
        ActorRef<EventFeed.Input> again = feed("kept", others(1000));
        again.tell(new Applied(41, 2, 60, Map.of()));
        awaitRetained(again, 60);
        baseIndex = 60;
        assertEquals(events(1, 60), read(again, 1, 60));
    }

    @Test
    void readsSnapshottedEntriesIfTheirSchemasAreKnown() {
        baseIndex = 20;
        ActorRef<EventFeed.Input> feed = spawnFeed(new EventRetention(false, Optional.empty(), "", Optional.empty()));
        feed.tell(new Applied(31, 1, 45, Map.of()));
        assertEquals(events(21, 45), read(feed, 21, 45));

        feed.tell(new Applied(31, 2, 45, Map.of())); // The entries are of term 1.
        TestProbe<EventPage> reader = KIT.createTestProbe(EventPage.class);
        feed.tell(new ReadRequest(new GetEvents(21, reader.getRef())));
        assertEquals(31, reader.receiveMessage().firstIndex());
        assertEquals(events(31, 45), read(feed, 31, 45));
    }

    @Test
    void fetchesMissingEventsFromOtherNodes() throws Exception {
        baseIndex = 30;
        ActorRef<EventFeed.Input> feed = feed("filled", others(1));
        feed.tell(new Applied(31, 2, 45, Map.of()));
        awaitRetained(feed, 30); // Does not wait for the events of other nodes.
        TestProbe<EventPage> reader = KIT.createTestProbe(EventPage.class);
        reader.awaitAssert(() -> {
            feed.tell(new ReadRequest(new GetEvents(1, reader.getRef())));
            assertEquals(1, reader.receiveMessage().firstIndex());
            feed.tell(new ReadRequest(new GetEvents(30, reader.getRef())));
            assertEquals(true, reader.receiveMessage().firstIndex() <= 30);
            return null;
        });

        assertEquals(events(1, 45), read(feed, 1, 45));
    }

    /** After a restore, a node of the abandoned history has other events beyond the snapshot. */
    @Test
    void takesNoEventsFromOtherNodesThatItsOwnLogHas() throws Exception {
        baseIndex = 3;
        ActorRef<EventFeed.Input> feed = feed("clipped", others(1));
        feed.tell(new Applied(4, 2, 3, Map.of()));
        TestProbe<EventPage> reader = KIT.createTestProbe(EventPage.class);

        EventPage page = reader.awaitAssert(() -> {
            feed.tell(new ReadRequest(new GetEvents(1, reader.getRef())));
            EventPage retained = reader.receiveMessage();
            assertEquals(1, retained.firstIndex());
            return retained;
        });

        assertEquals(3, page.lastIndex());
    }

    @Tag("thorough")
    @Test
    void reportsTheOldestEventAvailableOnAnyNode() throws Exception {
        baseIndex = 30;
        ActorRef<EventFeed.Input> feed = feed("lost", others(22));
        feed.tell(new Applied(31, 2, 45, Map.of()));
        TestProbe<EventPage> reader = KIT.createTestProbe(EventPage.class);

        reader.awaitAssert(() -> {
            feed.tell(new ReadRequest(new GetEvents(1, reader.getRef())));
            assertEquals(22, reader.receiveMessage().firstIndex());
            return null;
        });
        awaitRetained(feed, 45);
        assertEquals(events(22, 45), read(feed, 22, 45));
    }

    /** After a restore a majority is copying at once, so none of them can rely on the others for new events. */
    @Test
    void retainsItsOwnEventsWhileItWaitsForOlderOnesAndFillsTheGapAfterARestart() throws Exception {
        baseIndex = 30;
        ActorRef<EventFeed.Input> feed = feed("pending", new EventPageSource() {
            @Override
            public CompletionStage<EventPage> from(long index) {
                return index == 1 ? others(1).from(index) : new CompletableFuture<>();
            }

            @Override
            public CompletionStage<Long> committedIndex() {
                throw new AssertionError("Not used.");
            }
        });
        feed.tell(new Applied(31, 2, 45, Map.of()));
        awaitRetained(feed, 45);
        baseIndex = 45;
        assertEquals(events(31, 45), read(feed, 31, 45));

        KIT.stop(feed);
        ActorRef<EventFeed.Input> again = feed("pending", others(1));
        again.tell(new Applied(46, 2, 60, Map.of()));
        awaitRetained(again, 60);
        baseIndex = 60;
        KIT.createTestProbe().awaitAssert(() -> {
            assertEquals(events(1, 60), read(again, 1, 60));
            return null;
        });
    }

    @Test
    void continuesFromItsOwnLogIfNoOtherNodeReplies() throws Exception {
        baseIndex = 30;
        ActorRef<EventFeed.Input> feed = feed("alone", new EventPageSource() {
            @Override
            public CompletionStage<EventPage> from(long index) {
                return CompletableFuture.failedFuture(new TimeoutException("as asked"));
            }

            @Override
            public CompletionStage<Long> committedIndex() {
                throw new AssertionError("Not used.");
            }
        });
        feed.tell(new Applied(31, 2, 45, Map.of()));
        TestProbe<EventPage> reader = KIT.createTestProbe(EventPage.class);
        reader.awaitAssert(() -> {
            feed.tell(new ReadRequest(new GetEvents(45, reader.getRef())));
            return reader.receiveMessage();
        });
        awaitRetained(feed, 45);
        baseIndex = 45;

        assertEquals(events(31, 45), read(feed, 31, 45));
        feed.tell(new ReadRequest(new GetEvents(1, reader.getRef())));
        assertEquals(31, reader.receiveMessage().firstIndex());
    }

    @Test
    void retriesIfNoOtherNodeRepliesAtFirst() {
        baseIndex = 30;
        AtomicBoolean isReachable = new AtomicBoolean();
        ActorRef<EventFeed.Input> feed = feed("retried", new EventPageSource() {
            private boolean waitsForAllMembers;

            @Override
            public void requireAllReplies() {
                waitsForAllMembers = true;
            }

            @Override
            public CompletionStage<EventPage> from(long index) {
                assertTrue(waitsForAllMembers, "events that never expire must not be given up after a timeout");
                return isReachable.getAndSet(true)
                        ? others(1).from(index)
                        : CompletableFuture.failedFuture(new TimeoutException("as asked"));
            }

            @Override
            public CompletionStage<Long> committedIndex() {
                throw new AssertionError("Not used.");
            }
        });

        feed.tell(new Applied(31, 2, 45, Map.of()));

        KIT.createTestProbe().awaitAssert(() -> {
            assertEquals(events(1, 45), read(feed, 1, 45));
            return null;
        });
    }

    /** At first the replica knows only another new member, which has no old events either. */
    @Test
    void retriesIfOnlyANodeWithoutTheEventsRepliesAtFirst() {
        baseIndex = 30;
        AtomicBoolean knowsAllMembers = new AtomicBoolean();
        ActorRef<EventFeed.Input> feed = feed("unconfirmed", new EventPageSource() {
            @Override
            public CompletionStage<EventPage> from(long index) {
                return others(knowsAllMembers.getAndSet(true) ? 1 : 31).from(index);
            }

            @Override
            public CompletionStage<Long> committedIndex() {
                throw new AssertionError("Not used.");
            }
        });

        feed.tell(new Applied(31, 2, 45, Map.of()));

        KIT.createTestProbe().awaitAssert(() -> {
            assertEquals(events(1, 45), read(feed, 1, 45));
            return null;
        });
    }

    @Test
    void aCopiedRangeWithoutEventsIsNoGap() {
        baseIndex = 10;
        ActorRef<EventFeed.Input> feed = feed("no-op", new EventPageSource() {
            @Override
            public CompletionStage<EventPage> from(long index) {
                return others(index).from(index).thenApply(page -> index < 10 ? page.upTo(9) : page);
            }

            @Override
            public CompletionStage<Long> committedIndex() {
                throw new AssertionError("Not used.");
            }
        });

        feed.tell(new Applied(11, 2, 10, Map.of()));

        KIT.createTestProbe().awaitAssert(() -> {
            assertEquals(events(1, 10), read(feed, 1, 10));
            return null;
        });
    }

    @Tag("thorough")
    @Test
    void theOnlyReplicaKeepsItsLogWhileEventsCannotBeStored() throws Exception {
        EventRetention retention = new EventRetention(true, Optional.empty(), "uitto/only/events/a", Optional.empty());
        ActorRef<EventFeed.Input> feed = spawnFeed(retention);
        CompletableFuture<Void> retained = new CompletableFuture<>();
        CompletableFuture<Void> compacted = retained.thenRun(() -> baseIndex = 40);
        feed.tell(new AwaitRetained(40, retained));

        FailAfterWriteJournal.FAILING_GROUPS.add("only");
        LoggingTestKit.error("Event retention for uitto/only/events/a is interrupted")
                .expect(KIT.system(), () -> {
                    feed.tell(new Applied(1, 2, 40, Map.of()));
                    return feed;
                });
        FailAfterWriteJournal.FAILING_GROUPS.remove("only");

        compacted.get(1, TimeUnit.MINUTES);
        assertEquals(events(1, 40), read(feed, 1, 40));
    }

    private ActorRef<EventFeed.Input> spawnFeed(EventRetention retention) {
        return KIT.spawn(EventFeed.create(new FeedSetup(
                raft(), retention, () -> 0, () -> EventPageSenderInfo.UNKNOWN, ErasedEventFilter.NONE.entities())));
    }
}
