package org.uitto.replicated.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

class LeaderSessionTest {
    private static final int COUNT = 1_000;

    private final ActorRef<ProxyInput> proxy = TestInbox.<ProxyInput>create().getRef();
    private final LeaderSession session = new LeaderSession(proxy);

    /** Returns how many commands are handled without an acknowledgement. */
    private int handleWithResults(int lengthBytes) {
        BatchHeader header = new BatchHeader(1, 1, 1, 1, 1, false, true, true, BatchHeader.NO_MARK);
        session.acknowledge(1);
        int number = 1;
        for (; number <= COUNT && !session.mustWait(number); number++) {
            session.onResult(
                    new CommandOrigin(proxy, header, number, Optional.empty(), false, Handling.NONE), lengthBytes);
            session.onHandled(number);
        }
        return number - 1;
    }

    @Test
    void waitsUntilTheProxyHasItsLargeResults() {
        assertEquals(8, handleWithResults(2 << 20));

        session.acknowledge(9);

        assertFalse(session.mustWait(9));
    }

    @Test
    void neverWaitsForSmallResults() {
        assertEquals(COUNT, handleWithResults(50_000));
    }
}
