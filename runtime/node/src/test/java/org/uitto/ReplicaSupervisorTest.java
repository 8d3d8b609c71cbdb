package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.role.GroupStatus.Role;

/** A temporary journal failure affects only the groups that wrote to it, and they recover automatically. */
class ReplicaSupervisorTest extends LoopbackGroups {
    ReplicaSupervisorTest() throws Exception {
        super(ConfigFactory.parseString(
                FailAfterWriteJournal.SETTINGS + "uitto.proxy.give-up-after = 120 s\n" + LoopbackCluster.UNHURRIED));
    }

    @AfterEach
    void clearFailures() {
        FailAfterWriteJournal.FAILING_GROUPS.clear();
    }

    private boolean hasHalted(String node, String name) {
        return statusOf(node, name).group().role() == Role.HALTED;
    }

    @Test
    @Tag("thorough")
    void restartsOnlyTheGroupWhoseWriteFailed() throws Exception {
        startCounter("writing");
        startCounter("other");
        assertEquals(1, increment("a", "writing"));
        assertEquals(1, increment("a", "other"));
        long otherTerm = statusOf("a", "other").group().term();

        FailAfterWriteJournal.FAILING_GROUPS.add("writing");
        CompletionStage<Long> inFlight = asked("a", "writing", replyTo -> new Counter.Increment(1, replyTo));
        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertTrue(NODES.stream().anyMatch(node -> hasHalted(node, "writing"))));
        assertEquals(2, increment("b", "other"));
        FailAfterWriteJournal.FAILING_GROUPS.clear();

        assertEquals(2, joined(inFlight));
        assertEquals(3, increment("c", "writing"));
        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertTrue(NODES.stream().noneMatch(node -> hasHalted(node, "writing"))));
        assertEquals(otherTerm, statusOf("a", "other").group().term());
    }
}
