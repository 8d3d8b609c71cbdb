package org.uitto.samples.redis.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.replicated.Rehearsal;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.replica.ReplicatedRedis.Answers;
import org.uitto.samples.redis.replica.ReplicatedRedis.Execute;
import org.uitto.samples.redis.types.Keyspace;

class ReplicatedRedisTest {
    private static final RequestResult ELSEWHERE = new RequestResult(Bytes.EMPTY, RequestResult.LEADER_ONLY);

    private final ReplicatedRedis behavior = new ReplicatedRedis(
            "a", state -> state.bytes() > 1_000_000, least -> Math.max(least, 1), new NoOpListener());
    private final Rehearsal<ReplicatedRedis.Task, CommandsExecuted, Keyspace> store = Rehearsal.of(behavior);

    private static final class NoOpListener implements ReplicatedRedis.Listener {
        @Override
        public void recovered(Keyspace state) {}

        @Override
        public void committed(Keyspace state) {}

        @Override
        public void served(Map<Long, Bytes> replies) {}

        @Override
        public void leadershipLost(long term, List<Long> waiting, List<Long> unknown) {}
    }

    private RequestResult ask(String node, Request request) {
        return ask(Keyspace.EMPTY, node, request);
    }

    private RequestResult ask(Keyspace state, String node, Request request) {
        Execute execute = new Execute(node, List.of(request), Rehearsal.asker());
        return ((Answers) store.handle(state, execute).reply()).answers().get(0);
    }

    private Keyspace withKey(String value) {
        Request set = Request.command(1, false, List.of(Bytes.of("SET"), Bytes.of("key"), Bytes.of(value)));
        return store.handle(Keyspace.EMPTY, new Execute("a", List.of(set), Rehearsal.asker()))
                .state();
    }

    private Request transactionWatching(Keyspace state) {
        Bytes key = Bytes.of("key");
        RequestResult versions =
                ask(state, "a", new Request(2, false, Request.Kind.WATCH, List.of(List.of(key)), List.of()));
        Request.Watched watched = new Request.Watched(
                key, ByteBuffer.wrap(versions.reply().shared()).getLong());
        return new Request(3, false, Request.Kind.TRANSACTION, List.of(), List.of(watched));
    }

    @Test
    void aWatchFromBeforeARecoveryAbortsItsTransaction() {
        Request old = transactionWatching(withKey("lost"));
        Keyspace recovered = withKey("another value with the same version");

        behavior.onLineage(new Lineage(List.of(new Lineage.History(7, new LogPosition(2_000, 5), 1, 2_000))));

        assertEquals("*-1\r\n", ask(recovered, "a", old).reply().toString());
        assertEquals(
                "*0\r\n",
                ask(recovered, "a", transactionWatching(recovered)).reply().toString());
    }

    @Test
    void aNodeCannotCancelAnotherNodesBlockedClient() {
        List<Bytes> command =
                Arrays.stream("BLPOP jobs 0".split(" ")).map(Bytes::of).toList();
        ask("a", Request.command(1, false, command));

        assertEquals(ELSEWHERE, ask("b", Request.cancel(1, false)));

        assertEquals("*-1\r\n", ask("a", Request.cancel(1, false)).reply().toString());
        assertEquals(ELSEWHERE, ask("a", Request.cancel(1, false)));
    }
}
