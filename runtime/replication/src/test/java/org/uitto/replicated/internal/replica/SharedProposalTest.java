package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.role.internal.RaftInput.ProposalsHeld;
import org.uitto.role.internal.StateMachineNotification.TransferBegun;

/** A leader whose commits have become slow has one proposal in flight, and has handled two more batches. */
class SharedProposalTest {
    private ReplicaHarness harness;
    private EntryBatch inFlight;

    @BeforeEach
    void saturate() throws Exception {
        harness = new ReplicaHarness().lead(2);
        for (int commitMillis : List.of(1, 50)) {
            EntryBatch entry = propose();
            harness.elapsedMillis.addAndGet(commitMillis);
            harness.committed(entry);
            harness.reply();
        }
        inFlight = propose();
        harness.sendLocal(harness.say("second"));
        harness.sendLocal(harness.say("third"));
    }

    private EntryBatch propose() {
        harness.sendLocal(harness.say("first"));
        return harness.proposed();
    }

    @AfterEach
    void stop() {
        harness.close();
    }

    @Test
    void theyShareAProposalAfterTheCommit() {
        harness.committed(inFlight);

        assertEquals(2, harness.proposed().payloads().count());
    }

    @Test
    void theyAreProposedBeforeATransferProceeds() {
        harness.notices.tell(new TransferBegun());

        EntryBatch shared = harness.proposed();
        assertEquals(2, shared.payloads().count());
        harness.committed(inFlight, shared);
        harness.raft.expectMessageClass(ProposalsHeld.class, ReplicaHarness.TIMEOUT);
    }
}
