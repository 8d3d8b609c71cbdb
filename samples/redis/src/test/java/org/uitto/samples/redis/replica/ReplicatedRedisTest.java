package org.uitto.samples.redis.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.replica.ReplicatedRedis.Answers;
import org.uitto.samples.redis.replica.ReplicatedRedis.Execute;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.testkit.ReplicatedBehaviorTestKit;

class ReplicatedRedisTest {
    private static final RequestResult ELSEWHERE = new RequestResult(null, RequestResult.NOT_QUEUED, null, 0);

    private final ReplicatedRedis behavior = newBehavior();
    private final ReplicatedBehaviorTestKit<ReplicatedRedis.Task, CommandsExecuted, Keyspace> store =
            ReplicatedBehaviorTestKit.of(behavior);

    private static ReplicatedRedis newBehavior() {
        return new ReplicatedRedis(
                new ReplicaSetup(
                        "a",
                        CommandTable.ofKeyspace(),
                        false,
                        state -> state.bytes() > 1_000_000,
                        least -> Math.max(least, 1),
                        new KeyspaceStatistics()),
                new NoOpListener());
    }

    private static final class NoOpListener implements ReplicatedRedis.Listener {
        @Override
        public void recovered(Keyspace state) {}

        @Override
        public void committed(Keyspace state) {}

        @Override
        public Answers hold(ActorRef<Answers> replyTo, Answers answers) {
            return answers;
        }

        @Override
        public void served(Map<Long, Reply> replies) {}

        @Override
        public void leadershipLost(long term, List<Long> waiting, List<Long> unknown) {}
    }

    /** The state after the requests of {@link #execute}. */
    private Keyspace latest = Keyspace.EMPTY;

    /** Executes a request, and checks that a follower computes the same state from the serialized event. */
    private Bytes execute(Request request) {
        var outcome = store.handle(latest, new Execute("b", List.of(request), ReplicatedBehaviorTestKit.replyTo()));
        for (CommandsExecuted event : outcome.events()) {
            Output output = new Output(64, -1);
            CommandsExecuted.write(output, event);
            assertEquals(
                    outcome.state(),
                    CommandsExecuted.read(new Input(output.toBytes())).applyTo(latest, CommandTable.ofKeyspace()));
        }
        latest = outcome.state();
        return replyOf(((Answers) outcome.reply()).answers().getFirst());
    }

    /** Executes commands that are separated by semicolons as a transaction, and returns the reply. */
    private String execute(String commands) {
        List<List<Bytes>> all = Arrays.stream(commands.split("; "))
                .map(command -> Arrays.stream(command.split(" ")).map(Bytes::of).toList())
                .toList();
        return execute(new Request(1, false, 0, Request.Kind.TRANSACTION, all, List.of(), false))
                .toString()
                .replace("\r\n", " ")
                .trim();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DBSIZE                         | LPUSH key job; RPOPLPUSH key doing           | false
            DBSIZE                         | SET key 1; FLUSHALL                          | false
            DBSIZE                         | SET other 1; DEL other; FLUSHALL             | true
            DBSIZE                         | SELECT 1; SET key 1; DEL key                 | true
            SELECT 1; SET key 1            | SWAPDB 0 1; DEL key                          | false
            SET key 1                      | SELECT 1; SET key 1; SWAPDB 0 1              | false
            XGROUP CREATE key g 0 MKSTREAM | XADD key 1 a b; XREADGROUP GROUP g w STREAMS key > | false
            XADD key 1 a b                 | XGROUP CREATE key g 0; XREADGROUP GROUP g w STREAMS key >; XACK key g 1 | true
            """)
    void watchDetectsTheSameWritesAsInRedis(String before, String between, boolean isExecuted) {
        execute(before);
        Request transaction = transactionWatching(latest);
        execute(between);

        assertEquals(isExecuted ? "*0\r\n" : "*-1\r\n", execute(transaction).toString());
    }

    @Test
    void refusesWritesButNotDeletionsAtTheMemoryLimitOfANode() {
        execute("SET a 1; SET b 2");

        behavior.useMemoryLimit(() -> true);

        assertTrue(execute("SET c 3").contains("OOM command not allowed"));
        assertEquals("*3 :1 :1 :1", execute("EXISTS a; DEL a; EXPIRE b 10"));
    }

    @Test
    void aNewLeaderAbortsATransactionWhoseMissingKeyMayHaveExisted() {
        Request transaction = transactionWatching(latest);
        execute("SET key 1; DEL key");
        ReplicatedRedis next = newBehavior();

        Object reply = ReplicatedBehaviorTestKit.of(next)
                .handle(latest, new Execute("b", List.of(transaction), ReplicatedBehaviorTestKit.replyTo()))
                .reply();

        assertEquals("*-1\r\n", replyOf(((Answers) reply).answers().getFirst()).toString());
    }

    @Test
    void anIntersectionOfInfinityTimesZeroIsZero() {
        assertEquals(
                "*3 :1 :1 $1 0", execute("ZADD rank inf m; ZINTERSTORE both 2 rank rank WEIGHTS -1 0; ZSCORE both m"));
    }

    /** The event has the commands of the previous test, from before protocol version 3 and after it. */
    @ParameterizedTest
    @CsvSource({"00, $4 -inf", "0102763300, $1 0"})
    void aStoredIntersectionIsReplayedAsItWasExecuted(String extensions, String score) {
        byte[] stored = HexFormat.of()
                .parseHex("01bd4a53990df47f8f020004045a4144440472616e6b03696e66016d02080b5a494e54455253544f5245"
                        + "04626f746801320472616e6b0472616e6b0757454947485453022d310130" + extensions);

        latest = CommandsExecuted.read(new Input(stored)).applyTo(Keyspace.EMPTY, CommandTable.ofKeyspace());

        assertEquals("*1 " + score, execute("ZSCORE both m"));
    }

    @Test
    void aMoveThatCannotBlockReturnsANullString() {
        assertEquals("*2 $-1 *-1", execute("BLMOVE todo doing LEFT LEFT 1; BLPOP todo 1"));
    }

    private RequestResult ask(String node, Request request) {
        return ask(Keyspace.EMPTY, node, request);
    }

    private RequestResult ask(Keyspace state, String node, Request request) {
        Execute execute = new Execute(node, List.of(request), ReplicatedBehaviorTestKit.replyTo());
        return ((Answers) store.handle(state, execute).reply()).answers().getFirst();
    }

    private static Bytes replyOf(RequestResult result) {
        return ReplyWriter.write(Objects.requireNonNull(result.reply()), false);
    }

    private Keyspace withKey(String value) {
        Request set = Request.command(1, false, List.of(Bytes.of("SET"), Bytes.of("key"), Bytes.of(value)));
        return store.handle(Keyspace.EMPTY, new Execute("a", List.of(set), ReplicatedBehaviorTestKit.replyTo()))
                .state();
    }

    private Request transactionWatching(Keyspace state) {
        Bytes key = Bytes.of("key");
        RequestResult versions =
                ask(state, "a", new Request(2, false, 0, Request.Kind.WATCH, List.of(List.of(key)), List.of(), false));
        Request.Watched watched = new Request.Watched(
                new DatabaseKey(0, key),
                ByteBuffer.wrap(replyOf(versions).shared()).getLong());
        return new Request(3, false, 0, Request.Kind.TRANSACTION, List.of(), List.of(watched), false);
    }

    @Test
    void aWatchFromBeforeARecoveryAbortsItsTransaction() {
        Request old = transactionWatching(withKey("lost"));
        Keyspace recovered = withKey("another value with the same version");

        behavior.onLineage(new Lineage(List.of(new Lineage.History(7, new LogPosition(2_000, 5), 1, 2_000))));

        assertEquals("*-1\r\n", replyOf(ask(recovered, "a", old)).toString());
        assertEquals(
                "*0\r\n",
                replyOf(ask(recovered, "a", transactionWatching(recovered))).toString());
    }

    @Test
    void aNodeCannotCancelAnotherNodesBlockedClient() {
        List<Bytes> command =
                Arrays.stream("BLPOP jobs 0".split(" ")).map(Bytes::of).toList();
        ask("a", Request.command(1, false, command));

        assertEquals(ELSEWHERE, ask("b", Request.cancel(1, false)));

        assertEquals("*-1\r\n", replyOf(ask("a", Request.cancel(1, false))).toString());
        assertEquals(ELSEWHERE, ask("a", Request.cancel(1, false)));
    }

    @Test
    void aRejectedWriteDoesNotAbortATransaction() {
        Request transaction = transactionWatching(Keyspace.EMPTY);

        withKey("never committed");

        assertEquals("*0\r\n", execute(transaction).toString());
    }
}
