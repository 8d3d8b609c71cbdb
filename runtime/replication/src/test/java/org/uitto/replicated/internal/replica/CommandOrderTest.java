package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.uitto.replicated.internal.replica.ReplicaHarness.SESSION;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.EntryBatch;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.ReplyLost;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Acknowledgement;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;

/** Tests that a session's commands are handled in order and once, whether they persist or not. */
class CommandOrderTest {
    private final ReplicaHarness harness =
            new ReplicaHarness(ReplicaHarness.settings(1_000, 1_000_000, 1_000, 10_000, Long.MAX_VALUE));
    private final AtomicInteger calls = new AtomicInteger();

    /** Does nothing on the empty state, and persists on any other. */
    private final Words.Command withdraw = new Words.Act((effect, state) -> {
        calls.incrementAndGet();
        return state.words().isEmpty() ? effect.none() : effect.persist(new Words.Said("paid"));
    });

    private final Words.Command sideEffect =
            new Words.Act((effect, _) -> effect.none().thenRun(() -> calls.incrementAndGet()));

    CommandOrderTest() throws Exception {
        harness.lead(1);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private void confirm() {
        long ticket =
                harness.raft.expectMessageClass(ConfirmReads.class, TIMEOUT).ticket();
        harness.notices.tell(new ReadsReady(List.of(ticket)));
    }

    private List<CommandResult> results(int count) {
        List<CommandResult> all = new ArrayList<>();
        while (all.size() < count) {
            all.addAll(harness.results());
        }
        return all;
    }

    private void changeLeader() {
        harness.loseLeadership();
        harness.lead(3);
    }

    @Test
    void aRetryAtTheSameLeaderIsNotHandledAgain() {
        harness.sendLocal(withdraw, harness.say("deposit"));
        harness.sendNumbered(1, true, withdraw, harness.say("deposit"));
        harness.committed(harness.proposed());
        confirm();
        assertEquals(new Done(1, 2), results(2).getFirst(), "the result is for the latest attempt");

        harness.sendNumbered(1, true, withdraw);

        assertEquals(List.of(new Done(1, 3)), harness.results());
        assertEquals(1, calls.get());
    }

    @Test
    void theNextLeaderRepeatsTheResultsThatPrecedeAWrite() throws Exception {
        Words.Command[] commands = {
            withdraw, harness.recall(), new Words.Act((effect, _) -> effect.unhandled()), harness.say("deposit")
        };
        harness.sendLocal(commands);
        EntryBatch entries = harness.proposed();
        harness.loseLeadership();
        results(4).forEach(result -> assertEquals(Failure.LEADERSHIP_LOST, ((Failed) result).failure()));
        harness.committed(entries);

        harness.lead(3).sendNumbered(1, true, commands);

        List<CommandResult> results = results(4);
        assertEquals(new Done(1, 0), results.get(0));
        assertEquals("", harness.codec.readSingle(((Replied) results.get(1)).value()));
        assertEquals(new Failed(3, 0, Failure.REJECTED, "It is unhandled in the current state"), results.get(2));
        assertEquals("deposit", harness.codec.readSingle(((Replied) results.get(3)).value()));
        assertEquals(1, calls.get());
    }

    @Test
    void anAcknowledgedReadIsNeverLogged() {
        harness.sendLocal(harness.recall(), harness.recall());
        confirm();
        harness.acknowledgeAll();

        harness.sendLocal(harness.say("one"));

        assertEquals(1, harness.proposed().payloads().count());
    }

    @Test
    void aBatchWaitsForTheRetryOfALostOne() {
        harness.sendNumbered(2, false, harness.say("two"));
        harness.sendNumbered(1, true, harness.say("one"));

        harness.committed(harness.proposed());

        assertEquals(List.of("one", "one two"), List.of(harness.reply(), harness.reply()));
    }

    @Test
    void aSlowBatchIsProposedInSlicesAndSkipsWhatIsGivenUpMeanwhile() {
        harness.acknowledges = true;
        Words.Command slow = new Words.Act((effect, _) -> {
            harness.elapsedMillis.addAndGet(20);
            harness.replica.tell(new Acknowledgement(SESSION, 4, new BitSet()));
            return effect.persist(new Words.Said("slow"));
        });

        harness.sendLocal(harness.say("one"), slow, withdraw, harness.say("two"));

        assertEquals(2, harness.proposed().payloads().count());
        assertEquals(1, harness.proposed().payloads().count());
        assertEquals(0, calls.get());
    }

    @Test
    void aCommandThatWasGivenUpDoesNotTakeEffectAfterALaterOne() {
        harness.acknowledges = true;
        harness.sendNumbered(2, false, harness.say("deposit"));
        harness.proxy.expectMessage(TIMEOUT, new RequestAcknowledgement(1, SESSION, 1, false));
        harness.replica.tell(new Acknowledgement(SESSION, 2, new BitSet()));
        harness.committed(harness.proposed());

        harness.sendNumbered(1, false, withdraw);

        harness.awaitProcessed();
        assertEquals(0, calls.get());
    }

    @Test
    void aWriteWaitsUntilAReplyThatIsTooLargeForTheLogIsAcknowledged() {
        harness.acknowledges = true;
        Words.Command grow = new Words.Act((effect, _) -> effect.persist(new Words.Said("x".repeat(140_000))));
        harness.sendLocal(grow, grow);
        harness.committed(harness.proposed());

        harness.sendLocal(harness.recall(), grow);
        confirm(); // No proposal precedes it.
        assertEquals(280_001, harness.reply().length());
        harness.replica.tell(new Acknowledgement(SESSION, 4, new BitSet()));

        assertEquals(1, harness.proposed().payloads().count());
    }

    @Test
    void aSideEffectWithoutEventsRunsOnceUnderAllLeaders() {
        harness.sendLocal(sideEffect);
        harness.committed(harness.proposed());
        harness.sendNumbered(1, true, sideEffect);
        changeLeader();
        harness.sendNumbered(1, true, sideEffect);

        results(3).forEach(result -> assertEquals(new Done(1, CommandResult.ANY_ATTEMPT), result));
        assertEquals(1, calls.get());
    }

    @Test
    void aSideEffectWaitsForTheDeliveryOfAnEarlierReply() {
        harness.acknowledges = true;
        harness.sendLocal(harness.say("one"), sideEffect);
        harness.committed(harness.proposed());
        assertEquals(1, harness.results().size());
        harness.proxy.expectMessage(TIMEOUT, new RequestAcknowledgement(1, SESSION, 1, true));
        assertEquals(0, calls.get());

        harness.replica.tell(new Acknowledgement(SESSION, 2, new BitSet()));

        harness.awaitProcessed();
        assertEquals(1, calls.get());
    }

    @Test
    void aTransferWaitsForSideEffectsButNotForACrashedClient() {
        harness.acknowledges = true;
        harness.sendLocal(harness.say("one"), sideEffect);
        harness.committed(harness.proposed());

        harness.notices.tell(new StateMachineNotification.TransferBegun());

        harness.raft.expectMessageClass(RaftInput.ProposalsHeld.class, TIMEOUT);
        assertEquals(1, calls.get());
    }

    @Test
    void aResultThatWasFreedIsNotComputedAgain() {
        harness.sendLocal(withdraw);
        confirm();
        harness.results();
        harness.replica.tell(new ReplicaInput.FreeIdleSessions(1));
        harness.replica.tell(new ReplicaInput.FreeIdleSessions(1));

        harness.sendNumbered(1, true, withdraw, withdraw);

        assertInstanceOf(ReplyLost.class, harness.results().getFirst());
        assertEquals(1, calls.get(), "the next command waits for the acknowledgement");
    }
}
