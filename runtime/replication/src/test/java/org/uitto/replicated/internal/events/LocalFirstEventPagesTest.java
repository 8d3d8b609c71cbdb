package org.uitto.replicated.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.Lineages;
import org.uitto.replicated.internal.events.LocalFirstEventPages.PagesSetup;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;

/** Tests which replica is asked for events when some are lagging, unreachable or of another history. */
class LocalFirstEventPagesTest {
    private final ActorTestKit kit = ActorTestKit.create();
    private final List<String> contacts = new CopyOnWriteArrayList<>();
    private final LocalFirstEventPages pages = pages(Duration.ofSeconds(60));

    private LocalFirstEventPages pages(Duration timeout) {
        return new LocalFirstEventPages(new PagesSetup(
                kit.system(),
                new GroupId("group"),
                () -> contacts,
                contact -> Adapter.toClassic(kit.system()).actorSelection("/user/" + contact),
                contacts::addAll,
                Optional::empty,
                Optional.empty(),
                timeout));
    }

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    /** A replica that has the events from {@code firstIndex} to {@code lastIndex}. */
    private void replica(String name, long firstIndex, long lastIndex) {
        kit.spawn(
                Behaviors.<ReplicaInput>receiveMessage(message -> {
                    GetEvents request = (GetEvents) message;
                    long first = Math.max(firstIndex, request.firstIndex());
                    request.replyTo()
                            .tell(
                                    first > lastIndex
                                            ? EventPage.empty(first)
                                            : new EventPage(first, lastIndex, 1, ByteString.fromString(name)));
                    return Behaviors.same();
                }),
                name);
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
    }

    /** Reads up to {@code lastIndex}, retrying after empty pages, and returns the replicas that supplied events. */
    private List<String> read(long from, long lastIndex) throws Exception {
        List<String> sources = new ArrayList<>();
        for (long next = from; next <= lastIndex; ) {
            EventPage page = joined(pages.from(next));
            assertEquals(next, page.firstIndex());
            if (page.lastIndex() >= next) {
                sources.add(page.events().utf8String());
            }
            next = page.lastIndex() + 1;
        }
        return sources;
    }

    @Test
    void passesAFailingReplicaAndReportsItsReasonInsteadOfAGap() throws Exception {
        contacts.addAll(List.of("failing", "compacted"));
        kit.spawn(
                Behaviors.<ReplicaInput>receiveMessage(message -> {
                    ((GetEvents) message).replyTo().unsafeUpcast().tell(StatusReply.error("a corrupt page"));
                    return Behaviors.same();
                }),
                "failing");
        replica("compacted", 11, 20);

        assertEquals(List.of("compacted"), read(11, 20));
        Throwable failure = assertThrows(ExecutionException.class, () -> joined(pages.from(1)))
                .getCause();

        assertInstanceOf(IllegalStateException.class, failure);
        assertTrue(failure.toString().contains("failing: a corrupt page"), failure::toString);
    }

    @Test
    void switchesAwayFromAStalledReplica() throws Exception {
        contacts.addAll(List.of("halted", "nobody", "whole"));
        replica("halted", 1, 10);
        replica("whole", 1, 20);

        assertEquals(List.of("halted", "whole"), read(1, 20));
        assertEquals(21, joined(pages.from(21)).firstIndex());
    }

    @Test
    void reportsCompactedEventsDespiteALaggingReplica() throws Exception {
        contacts.addAll(List.of("halted", "whole"));
        replica("halted", 1, 10);
        replica("whole", 16, 20);
        read(1, 10);

        EventPage page = joined(pages.from(11));
        while (page.firstIndex() == 11) {
            page = joined(pages.from(11));
        }

        assertEquals(16, page.firstIndex());
    }

    @Test
    void learnsMemberAddressesFromAFollower() throws Exception {
        contacts.add("follower");
        kit.spawn(
                Behaviors.<ReplicaInput>receiveMessage(message -> {
                    ((GetReadIndex) message)
                            .proxy()
                            .tell(new LeaderInfo(3, Optional.of("leader"), List.of("leader", "third")));
                    return Behaviors.same();
                }),
                "follower");
        kit.spawn(
                Behaviors.<ReplicaInput>receiveMessage(message -> {
                    GetReadIndex request = (GetReadIndex) message;
                    request.proxy().tell(new ReadIndexReply(request.ticket(), 42));
                    return Behaviors.same();
                }),
                "leader");

        assertEquals(42, joined(pages.committedIndex()));
        assertEquals(List.of("follower", "leader", "third"), contacts);
    }

    /** A replica of {@code lineage} that has the events up to {@code lastIndex}. */
    private void replica(String name, long lastIndex, Lineage lineage, boolean hasLeader) {
        kit.spawn(
                Behaviors.<ReplicaInput>receiveMessage(message -> {
                    GetEvents request = (GetEvents) message;
                    long first = request.firstIndex();
                    EventPage page = first > lastIndex
                            ? EventPage.empty(first)
                            : new EventPage(first, lastIndex, 1, ByteString.fromString(name));
                    request.replyTo()
                            .unsafeUpcast()
                            .tell(new EventPageWithSender(page, new EventPageSenderInfo(lineage, hasLeader)));
                    return Behaviors.same();
                }),
                name);
        contacts.add(name);
    }

    private String sourceOfPageFrom(long index) throws Exception {
        return pages.from(index)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS)
                .events()
                .utf8String();
    }

    @Test
    void keepsToItsHistoryWhileThatHasALeader() throws Exception {
        replica("own", 10, Lineages.ORIGINAL, true);
        replica("restored", 500, Lineages.RESTORED, true);
        replica("unrelated", 500, Lineages.UNRELATED, true);
        assertEquals("own", sourceOfPageFrom(1));

        for (int i = 0; i < 20; i++) {
            assertEquals("", sourceOfPageFrom(11));
        }
        assertEquals(Lineages.ORIGINAL, pages.origin().lineage());
    }

    @Test
    @Timeout(60)
    void leavesALeftoverReplicaForTheLaterHistory() throws Exception {
        replica("leftover", 900, Lineages.ORIGINAL, false);
        replica("restored", 500, Lineages.RESTORED, true);
        assertEquals("leftover", sourceOfPageFrom(1));

        while (!pages.origin().lineage().equals(Lineages.RESTORED)) {
            assertEquals("", sourceOfPageFrom(901));
        }
        assertEquals("restored", sourceOfPageFrom(101));
    }

    @Test
    void startsAtAReplicaThatHasTheHistoryOfItsOffset() throws Exception {
        replica("older", 900, Lineages.ORIGINAL, true);
        replica("restored", 500, Lineages.RESTORED, true);

        pages.expectHistory(Lineages.RESTORED.currentId());

        assertEquals("restored", sourceOfPageFrom(200));
    }

    @Test
    void aReplicaCopiesEventsOnlyFromItsOwnHistory() throws Exception {
        replica("unrelated", 900, Lineages.UNRELATED, true);
        replica("own", 500, Lineages.RESTORED, true);

        pages.requireHistory(() -> Lineages.RESTORED);

        assertEquals("own", sourceOfPageFrom(1));
    }

    /** The restored node descends from the history of the replica, but its entries after index 100 are its own. */
    @Test
    void aReplicaCopiesNoEventsThatARestoredNodeHasWrittenSinceItsRestore() throws Exception {
        replica("restored", 900, Lineages.RESTORED, true);
        replica("own", 500, Lineages.ORIGINAL, true);

        pages.requireHistory(() -> Lineages.ORIGINAL);

        assertEquals("own", sourceOfPageFrom(90));
        assertEquals("own", sourceOfPageFrom(200));
    }

    @Tag("thorough")
    @Test
    void aReplicaSkipsEventsOnlyIfAllMembersLackThem() throws Exception {
        contacts.addAll(List.of("joined", "starting", "down"));
        replica("joined", 16, 20);
        replica("starting", 1, 0);
        LocalFirstEventPages backfill = pages(Duration.ZERO);
        backfill.requireAllReplies();

        String error = assertThrows(ExecutionException.class, () -> joined(backfill.from(1)))
                .toString();
        assertTrue(error.contains("[starting, down]"), error);

        contacts.retainAll(List.of("joined"));
        assertEquals(16, joined(backfill.from(1)).firstIndex());
    }
}
