package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LogRewriter;
import org.uitto.log.store.LogNotice.Persisted;

class AgreedProtocolVersionTest {
    @Test
    void theVersionOfAnOverwrittenFirstEntryIsNoLongerUsed() {
        AtomicInteger restarts = new AtomicInteger();
        AgreedProtocolVersion version = new AgreedProtocolVersion(restarts::incrementAndGet);
        RoleState first = new RoleState.Follower(new TermAndVote(1, Optional.empty()), 0, Optional.empty());
        version.onTransition(first, Transition.to(first), logWithFirstEntry(1, 9));
        assertEquals(9, version.get());

        RoleState second = new RoleState.Follower(new TermAndVote(2, Optional.empty()), 1, Optional.empty());
        version.onTransition(first, Transition.to(second), logWithFirstEntry(2, 1));
        assertEquals(8, version.get());

        version.onDurable(new Persisted(1, new LogPosition(1, 1), second.current()));
        assertEquals(0, restarts.get());
        version.onDurable(new Persisted(1, new LogPosition(2, 1), second.current()));
        assertEquals(1, restarts.get());
    }

    /** Otherwise a query of a view asks for an upgrade after a restore, whose log has its version only after the entries of the backup. */
    @Test
    void theVersionIsUnknownUntilTheReplicaHasJoined() {
        AgreedProtocolVersion version = new AgreedProtocolVersion(() -> {});
        TermAndVote term = new TermAndVote(1, Optional.empty());
        RoleState joining = new RoleState.Newcomer(term, 1, Optional.empty(), Set.of());
        InMemoryLog log = logWithFirstEntry(1, 1);

        version.onStarted(joining, log);
        version.onTransition(joining, Transition.to(joining), log);
        assertFalse(version.isKnown());

        version.onTransition(joining, Transition.to(new RoleState.Follower(term, 1, Optional.empty())), log);
        assertTrue(version.isKnown());
    }

    /** A kill between the raise and its snapshot leaves such a log. Its removed fields must still be accepted. */
    @Test
    void theVersionOfTheDataIsTheOneBeforeTheRaise() {
        InMemoryLog log = logWithFirstEntry(1, 3);
        for (int later : List.of(5, 8)) {
            log.apply(LogRewriter.configurationEntry(
                    log.last(), 1, log.configurationAt(1).orElseThrow().speaking(later)));
        }
        AgreedProtocolVersion version = new AgreedProtocolVersion(() -> {});
        TermAndVote term = new TermAndVote(1, Optional.empty());
        RoleState restarted = new RoleState.Follower(term, 0, Optional.empty());

        version.onStarted(restarted, log);
        version.onTransition(restarted, Transition.to(new RoleState.Follower(term, 2, Optional.empty())), log);
        assertTrue(version.oldData().awaitsRaise());

        version.onTransition(restarted, Transition.to(new RoleState.Follower(term, 3, Optional.empty())), log);
        assertEquals(OptionalInt.of(5), version.oldData().dataVersion());
        assertEquals(3, version.oldData().raisedIndex());
    }

    private static InMemoryLog logWithFirstEntry(long term, int version) {
        byte[] configuration = Configuration.of(List.of(new NodeId("a"), new NodeId("b"), new NodeId("c")))
                .speaking(version)
                .toBytes();
        EntryBatch entry =
                new EntryBatch(new LogPosition(term, 1), Payloads.single(EntryKind.CONFIGURATION, configuration));
        InMemoryLog log = new InMemoryLog();
        log.apply(new EntriesAppended(LogPosition.ZERO, List.of(entry)));
        return log;
    }
}
