package org.uitto.replicated.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.behavior.Rehearsal;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;

class LeadershipConfirmationsTest {
    private final LeadershipConfirmations confirmations = new LeadershipConfirmations();
    private final ReadBatch reads = new ReadBatch(
            Rehearsal.asker(), 1, 1, ReadBatch.BY_LEASE, new LocalCommands(List.of("read")), false, false);
    private final GetReadIndex request = new GetReadIndex(Rehearsal.asker(), 7);
    private final List<Object> served = new ArrayList<>();

    @Test
    void aLeaseConfirmsNothingThatWaitsForAQuorum() {
        confirmations.awaitQuorum(request);
        long quorum = confirmations.takeRequest().orElseThrow();

        confirmations.onConfirmed(confirmations.awaitLease(reads), served::add, served::add);

        assertEquals(List.of(reads), served);
        assertFalse(confirmations.isConfirmed(quorum));
    }

    @Test
    void aQuorumConfirmsOnlyWhatHasWaitedBeforeItsRequest() {
        confirmations.awaitQuorum(request);
        long first = confirmations.takeRequest().orElseThrow();
        long second = confirmations.awaitQuorum();
        confirmations.awaitLease(reads);

        confirmations.onConfirmed(first, served::add, served::add);

        assertEquals(List.of(request), served);
        assertFalse(confirmations.isConfirmed(second));
        assertEquals(OptionalLong.of(second), confirmations.takeRequest());
    }
}
