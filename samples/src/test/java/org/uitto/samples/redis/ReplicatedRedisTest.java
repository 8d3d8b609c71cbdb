package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.Rehearsal;
import org.uitto.samples.redis.ReplicatedRedis.Answers;
import org.uitto.samples.redis.ReplicatedRedis.Execute;

class ReplicatedRedisTest {
    private static final Answer ELSEWHERE = new Answer(Bytes.EMPTY, Answer.ELSEWHERE);

    private final Rehearsal<ReplicatedRedis.Task, Happened, Keyspace> store = Rehearsal.of(
            new ReplicatedRedis("a", state -> state.bytes() > 1_000_000, least -> Math.max(least, 1), new Deaf()));

    private static final class Deaf implements ReplicatedRedis.Listener {
        @Override
        public void recovered(Keyspace state) {}

        @Override
        public void moved(Keyspace state) {}

        @Override
        public void served(Map<Long, Bytes> replies) {}

        @Override
        public void leadershipLost(long term, List<Long> waiting, List<Long> unknown) {}
    }

    private Answer ask(String node, Request request) {
        Execute execute = new Execute(node, List.of(request), Rehearsal.asker());
        return ((Answers) store.handle(Keyspace.EMPTY, execute).reply())
                .answers()
                .get(0);
    }

    @Test
    void anotherNodeEndsNoWaitOfClientsOfThisOne() {
        List<Bytes> command =
                Arrays.stream("BLPOP jobs 0".split(" ")).map(Bytes::of).toList();
        ask("a", Request.command(1, false, command));

        assertEquals(ELSEWHERE, ask("b", Request.giveUp(1, false)));

        assertEquals("*-1\r\n", ask("a", Request.giveUp(1, false)).reply().toString());
        assertEquals(ELSEWHERE, ask("a", Request.giveUp(1, false)));
    }
}
