package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.replicated.internal.replica.ReplicaBench.PATIENCE;

import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;

/** A proxy from another history sends commands under a session id that this history has given to another proxy. */
class SessionOwnerTest {
    private final ReplicaBench bench = new ReplicaBench();
    private final TestProbe<ProxyInput> owner = bench.kit.createTestProbe();
    private final TestProbe<ProxyInput> other = bench.kit.createTestProbe();

    SessionOwnerTest() throws Exception {
        bench.lead(2);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private void send(TestProbe<ProxyInput> proxy, long session, long attempt, boolean again) {
        BatchHeader sending = new BatchHeader(session, bench.term, attempt, 1, 1, again);
        bench.replica.tell(new CommandBatch(proxy.getRef(), sending, new LocalCommands(List.of(bench.say("word")))));
    }

    private void assertRefused(long session, long attempt, boolean again) {
        send(other, session, attempt, again);
        assertEquals(new SessionUnknown(attempt), other.receiveMessage(PATIENCE));
    }

    @Test
    void neverGetsTheOwnersReplyUnderAnyLeader() {
        bench.replica.tell(new OpenSession(owner.getRef()));
        bench.committed(bench.proposed());
        long session = owner.expectMessageClass(SessionOpened.class, PATIENCE).session();
        assertRefused(session, 5, false);
        send(owner, session, 1, false);
        bench.committed(bench.proposed());
        owner.expectMessageClass(CommandResults.class, PATIENCE);

        assertRefused(session, 6, true);
        bench.loseLeadership();
        bench.lead(4);
        assertRefused(session, 7, true);
    }

    @Test
    void cannotPutADuplicateIntoASessionWithoutARecordedOwner() {
        send(owner, ReplicaBench.SESSION, 1, false);
        EntryBatch first = bench.proposed();
        assertRefused(ReplicaBench.SESSION, 2, false);
        bench.committed(first);

        bench.loseLeadership();
        bench.lead(4);

        assertRefused(ReplicaBench.SESSION, 3, false);
    }
}
