package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;

class QuiescentRejoinTest extends MovingGroup {
    /** Its settings name no member. After the short outage the leader still counts on it; after the long one it is absent. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void anAddedMemberThatLostItsDiskRejoinsAnIdleGroup(int downSeconds) {
        startAndChange(TO_N3_N4_N5);
        await("quiescence", () -> hasLeader() && status(leader()).group().quiescent());
        NodeId added = leader().equals(N4) ? N5 : N4;
        wipe(List.of(added));
        cluster.settings().configure(added, List.of(), List.of(N1));
        world.runFor(Duration.ofSeconds(downSeconds));

        start(added);

        await("the rejoin of " + added, () -> role(added) == Role.FOLLOWER);
        assertEquals(status(leader()).stateDigest(), status(added).stateDigest());
    }
}
