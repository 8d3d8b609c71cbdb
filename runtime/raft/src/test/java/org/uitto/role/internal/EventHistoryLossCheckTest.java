package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;

/** The leader's check of the event history, against replicas that have one event per index, with that index as its time. */
class EventHistoryLossCheckTest {
    private static final long CHANGE_INDEX = 20;

    private final Map<String, LongPredicate> histories = new HashMap<>();
    private long oldestKeptMillis;
    private long nanos;
    private ByteString events = ByteString.fromString("event");
    private long lastIndex = CHANGE_INDEX;
    private final EventHistoryLossCheck check =
            new EventHistoryLossCheck(new GroupId("g"), this::read, () -> oldestKeptMillis, () -> nanos, Runnable::run);

    private CompletionStage<EventPage> read(String contact, long from) {
        LongPredicate has = histories.get(contact);
        if (has == null) {
            return CompletableFuture.failedFuture(new TimeoutException(contact));
        }
        long index = from;
        while (index < lastIndex && !has.test(index)) {
            index++;
        }
        return CompletableFuture.completedFuture(new EventPage(index, index, index, events));
    }

    private static Map<NodeId, Member> members(String nodes) {
        return Arrays.stream(nodes.split(""))
                .collect(Collectors.toMap(NodeId::new, Member::at, (a, _) -> a, TreeMap::new));
    }

    private boolean mayMove(String from, String to) {
        nanos += TimeUnit.SECONDS.toNanos(1);
        check.check(
                Configuration.of(members(from))
                        .withLearners(members(to))
                        .towards(members(to).keySet()),
                CHANGE_INDEX);
        return check.isCopied(CHANGE_INDEX);
    }

    @Test
    void waitsUntilEveryNewVoterHasAllEvents() {
        histories.put("a", _ -> true);
        histories.put("d", _ -> true);
        assertFalse(mayMove("a", "de"), "e does not reply");

        histories.put("e", index -> index > 15);
        assertFalse(mayMove("a", "de"), "e has its log only");

        histories.put("e", index -> index != 9);
        assertFalse(mayMove("a", "de"), "e has a gap");

        histories.put("e", _ -> true);
        assertTrue(mayMove("a", "de"));
        assertFalse(check.isCopied(CHANGE_INDEX + 1), "another change needs another check");
    }

    @Test
    void doesNotWaitForEventsThatNoVoterHas() {
        histories.put("a", index -> index > 5);
        histories.put("b", index -> index > 3);
        histories.put("d", index -> index > 5);
        assertFalse(mayMove("abc", "abd"), "b has more");

        histories.put("d", index -> index > 3);
        assertTrue(mayMove("abc", "abd"));
    }

    @Test
    void waitsForEventsThatTheNewVoterCompactedWhileItWasCopying() {
        lastIndex = CHANGE_INDEX + 20;
        check.onCommitted(lastIndex);
        histories.put("a", _ -> true);
        histories.put("d", index -> index <= CHANGE_INDEX || index > CHANGE_INDEX + 10);
        assertFalse(mayMove("a", "d"));

        histories.put("d", _ -> true);
        assertTrue(mayMove("a", "d"));
    }

    @Test
    void aCompactionDoesNotRestartTheCheck() {
        Configuration move = Configuration.of(members("a"))
                .withLearners(members("d"))
                .towards(members("d").keySet());
        histories.put("a", _ -> true);
        histories.put("d", _ -> true);
        check.check(move, CHANGE_INDEX);
        histories.clear();

        check.check(move, CHANGE_INDEX + 5);

        assertTrue(check.isCopied(CHANGE_INDEX + 5));
    }

    @Test
    void doesNotWaitForExpiredEvents() {
        histories.put("a", _ -> true);
        histories.put("d", index -> index >= 8);
        oldestKeptMillis = 7;
        assertFalse(mayMove("a", "d"));

        oldestKeptMillis = 8;
        assertTrue(mayMove("a", "d"));
    }

    @Test
    void aRemovalWaitsUntilOneRemainingVoterHasAllEvents() {
        histories.put("a", _ -> true);
        histories.put("b", index -> index > 10);
        histories.put("c", index -> index > 10);
        assertFalse(mayMove("abc", "bc"));

        histories.put("c", _ -> true);
        assertTrue(mayMove("abc", "bc"));
    }

    @Test
    void waitsForASilentVoterThatMayHaveTheOnlyCopy() {
        oldestKeptMillis = Long.MIN_VALUE;
        List.of("a", "b", "d").forEach(node -> histories.put(node, index -> index > 5));
        assertFalse(mayMove("abc", "abd"));

        histories.put("c", index -> index > 5);
        assertTrue(mayMove("abc", "abd"));
    }

    @Test
    void replacesASilentVoterIfNoEventIsMissing() {
        oldestKeptMillis = Long.MIN_VALUE;
        List.of("a", "b", "d").forEach(node -> histories.put(node, _ -> true));

        assertTrue(mayMove("abc", "abd"));
    }

    @Test
    void waitsForARangeWithoutEventsIfEventsNeverExpire() {
        oldestKeptMillis = Long.MIN_VALUE;
        events = ByteString.emptyByteString();
        histories.put("a", _ -> true);
        histories.put("d", index -> index > 10);
        assertFalse(mayMove("a", "d"));

        histories.put("d", _ -> true);
        assertTrue(mayMove("a", "d"));
    }
}
