package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.chaos.CounterClient.Input;
import org.uitto.laboratory.chaos.StoreOperation.Verb;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;

/** The history checks report real violations and accept valid histories. */
class HistoryPropertyChecksTest {
    private final List<Operation<StoreOperation, StoreReply>> store = new ArrayList<>();
    private final List<Operation<Input, Long>> counter = new ArrayList<>();

    private void ok(int at, Verb verb, String key, String value, StoreReply answer) {
        store.add(new Operation<>(
                "1",
                new StoreOperation(verb, key, value, verb == Verb.CAS ? "old" : ""),
                at,
                at + 1,
                Outcome.OK,
                answer));
    }

    private void unknown(int at, Verb verb, String key, String value) {
        store.add(new Operation<>("2", new StoreOperation(verb, key, value, ""), at, at + 1, Outcome.UNKNOWN, null));
    }

    private static StoreReply found(String value) {
        return StoreReply.found(Optional.of(value));
    }

    private void counted(int call, int end, Input input, long value) {
        counter.add(new Operation<>("1", input, call, end, Outcome.OK, value));
    }

    @Test
    void acceptsASequentialHistoryOfAllOperations() {
        ok(0, Verb.GET, "k", "", StoreReply.found(Optional.empty()));
        ok(10, Verb.APPEND, "k", "a", StoreReply.DONE);
        ok(20, Verb.APPEND, "k", "b", StoreReply.DONE);
        ok(30, Verb.GET, "k", "", found("ab"));
        ok(40, Verb.CAS, "k", "new", StoreReply.NOT_SWAPPED);
        ok(50, Verb.PUT, "k", "old", StoreReply.DONE);
        ok(60, Verb.CAS, "k", "new", StoreReply.DONE);
        ok(70, Verb.GET, "k", "", found("new"));
        ok(80, Verb.DELETE, "k", "", StoreReply.DONE);
        ok(90, Verb.GET, "k", "", StoreReply.found(Optional.empty()));
        ok(100, Verb.CAS, "k", "new", StoreReply.NOT_SWAPPED);

        PropertyCheckResult check = HistoryPropertyChecks.linearizable(store);

        assertTrue(check.isOk(), check::detail);
        assertEquals("11 operations on 1 keys", check.detail());
    }

    @Test
    void aStaleReadIsNotLinearizable() {
        ok(0, Verb.PUT, "k", "one", StoreReply.DONE);
        ok(10, Verb.PUT, "k", "two", StoreReply.DONE);
        ok(20, Verb.GET, "k", "", found("one"));

        assertFalse(HistoryPropertyChecks.linearizable(store).isOk());
    }

    @Test
    void aWriteWithUnknownOutcomeMayTakeEffectLater() {
        ok(0, Verb.PUT, "k", "one", StoreReply.DONE);
        unknown(10, Verb.PUT, "k", "two");
        ok(20, Verb.GET, "k", "", found("one"));
        ok(30, Verb.GET, "k", "", found("two"));

        assertTrue(HistoryPropertyChecks.linearizable(store).isOk());
    }

    @Test
    void findsALostAppend() {
        ok(0, Verb.APPEND, "log0.0", "a;", StoreReply.DONE);
        ok(10, Verb.APPEND, "log0.0", "b;", StoreReply.DONE);
        ok(20, Verb.GET, "log0.0", "", found("b;"));

        assertEquals(
                "log0.0 has lost a;",
                HistoryPropertyChecks.noAcknowledgedWriteIsLost(store).detail());
    }

    @Test
    void aKeyThatCouldNotBeReadIsNoProofOfALoss() {
        ok(0, Verb.APPEND, "log0.0", "a;", StoreReply.DONE);
        unknown(10, Verb.GET, "log0.0", "");

        assertEquals(
                "log0.0 could not be read",
                HistoryPropertyChecks.noAcknowledgedWriteIsLost(store).detail());
    }

    @Test
    void findsADuplicatedAppend() {
        ok(0, Verb.APPEND, "log0.0", "a;", StoreReply.DONE);
        unknown(10, Verb.APPEND, "log0.0", "b;");
        ok(20, Verb.GET, "log0.0", "", found("a;b;b;"));

        assertEquals(
                "log0.0 has a duplicate of b;",
                HistoryPropertyChecks.noAcknowledgedWriteIsLost(store).detail());
    }

    @Test
    void anAppendWithUnknownOutcomeMayBeAbsent() {
        ok(0, Verb.APPEND, "log0.0", "a;", StoreReply.DONE);
        unknown(10, Verb.APPEND, "log0.0", "b;");
        unknown(20, Verb.APPEND, "log0.0", "c;");
        ok(30, Verb.GET, "log0.0", "", found("a;c;"));

        PropertyCheckResult check = HistoryPropertyChecks.noAcknowledgedWriteIsLost(store);

        assertTrue(check.isOk(), check::detail);
    }

    @Test
    void aCounterWithUnknownAdditionsMayBeHigher() {
        counted(0, 1, Input.ADD, 1);
        counter.add(new Operation<>("2", Input.ADD, 2, 3, Outcome.UNKNOWN, null));
        counter.add(new Operation<>("2", Input.ADD, 2, 3, Outcome.FAIL, null));
        counted(4, 5, Input.GET, 1);
        counted(6, 7, Input.ADD, 3);

        PropertyCheckResult check = HistoryPropertyChecks.counterIsExact(counter, OptionalLong.of(3));

        assertTrue(check.isOk(), check::detail);
        assertEquals("2 acknowledged, 1 unknown, counter at 3", check.detail());
        assertFalse(HistoryPropertyChecks.counterIsExact(counter, OptionalLong.of(4))
                .isOk());
        assertFalse(HistoryPropertyChecks.counterIsExact(counter, OptionalLong.of(1))
                .isOk());
        assertFalse(HistoryPropertyChecks.counterIsExact(counter, OptionalLong.empty())
                .isOk());
    }

    @Test
    void aStaleCounterIsFound() {
        counted(0, 1, Input.ADD, 1);
        counted(2, 3, Input.ADD, 2);
        counted(4, 5, Input.GET, 1);

        assertFalse(HistoryPropertyChecks.counterIsExact(counter, OptionalLong.of(2))
                .isOk());
    }

    @Test
    void findsTwoAdditionsThatReturnTheSameSum() {
        counted(0, 5, Input.ADD, 1);
        counted(0, 5, Input.ADD, 1);

        assertFalse(HistoryPropertyChecks.counterIsExact(counter, OptionalLong.of(2))
                .isOk());
    }

    @Test
    void writesTheHistoryInTheFormatOfOutsideCheckers() {
        assertEquals(
                "{\"client\":1,\"op\":\"cas\",\"key\":\"k\",\"value\":\"v\",\"expect\":\"old\",\"ok\":true,\"call\":12,\"ret\":345,\"status\":\"ok\"}",
                StoreHistory.line(new Operation<>(
                        "1", new StoreOperation(Verb.CAS, "k", "v", "old"), 12, 345, Outcome.OK, StoreReply.DONE)));
        assertEquals(
                "{\"client\":1,\"op\":\"get\",\"key\":\"k\",\"found\":true,\"value\":\"v\",\"call\":12,\"ret\":345,\"status\":\"ok\"}",
                StoreHistory.line(new Operation<>(
                        "1", new StoreOperation(Verb.GET, "k", "", ""), 12, 345, Outcome.OK, found("v"))));
        assertEquals(
                "{\"client\":3,\"op\":\"append\",\"key\":\"k\",\"value\":\"v\",\"call\":12,\"status\":\"info\"}",
                StoreHistory.line(new Operation<>(
                        "3", new StoreOperation(Verb.APPEND, "k", "v", ""), 12, 345, Outcome.UNKNOWN, null)));
        assertEquals(
                "{\"client\":3,\"op\":\"delete\",\"key\":\"k\",\"call\":12,\"ret\":345,\"status\":\"fail\"}",
                StoreHistory.line(new Operation<>(
                        "3", new StoreOperation(Verb.DELETE, "k", "", ""), 12, 345, Outcome.FAIL, null)));
    }

    @Test
    void rotatesKeysAfterEnoughOperations() {
        StoreKeys keys = new StoreKeys();
        for (int i = 0; i < 401; i++) {
            keys.next(0, 0, 1);
        }
        for (int client = 1; client <= 10; client++) {
            keys.next(3, 5, client);
        }

        assertEquals(List.of("log0.0", "log0.1", "key23.0", "key23.1"), keys.all());
        assertEquals("key23.1", keys.next(3, 5, 1));
        assertTrue(StoreKeys.isAppendOnly("log0.1"));
        assertFalse(StoreKeys.isAppendOnly("key23.0"));
    }
}
