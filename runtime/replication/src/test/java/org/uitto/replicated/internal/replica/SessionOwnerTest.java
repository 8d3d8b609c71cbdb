package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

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
    private final ReplicaHarness harness = new ReplicaHarness();
    private final TestProbe<ProxyInput> owner = harness.kit.createTestProbe();
    private final TestProbe<ProxyInput> other = harness.kit.createTestProbe();

    SessionOwnerTest() throws Exception {
        harness.lead(2);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private void send(TestProbe<ProxyInput> proxy, long session, long attempt, boolean again) {
        BatchHeader header = new BatchHeader(session, harness.term, attempt, 1, 1, again);
        harness.replica.tell(new CommandBatch(proxy.getRef(), header, new LocalCommands(List.of(harness.say("word")))));
    }

    private void assertRefused(long session, long attempt, boolean again) {
        send(other, session, attempt, again);
        assertEquals(new SessionUnknown(attempt), other.receiveMessage(TIMEOUT));
    }

    @Test
    void neverGetsTheOwnersReplyUnderAnyLeader() {
        harness.replica.tell(new OpenSession(owner.getRef()));
        harness.committed(harness.proposed());
        long session = owner.expectMessageClass(SessionOpened.class, TIMEOUT).session();
        assertRefused(session, 5, false);
        send(owner, session, 1, false);
        harness.committed(harness.proposed());
        owner.expectMessageClass(CommandResults.class, TIMEOUT);

        assertRefused(session, 6, true);
        harness.loseLeadership();
        harness.lead(4);
        assertRefused(session, 7, true);
    }

    @Test
    void cannotPutADuplicateIntoASessionWithoutARecordedOwner() {
        send(owner, ReplicaHarness.SESSION, 1, false);
        EntryBatch first = harness.proposed();
        assertRefused(ReplicaHarness.SESSION, 2, false);
        harness.committed(first);

        harness.loseLeadership();
        harness.lead(4);

        assertRefused(ReplicaHarness.SESSION, 3, false);
    }
}
