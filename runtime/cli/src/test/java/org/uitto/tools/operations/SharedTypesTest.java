package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.PartStatus.State;

class SharedTypesTest {
    private static final GroupId LOG = new GroupId("shared-main");
    private static final GroupId CART = new GroupId("entities-Cart");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private static SharedTypes cart(State onA, State onB) {
        Map<NodeId, PartStatus> nodes = Map.of(
                A, new PartStatus(CART.value(), onA, Optional.empty()),
                B, new PartStatus(CART.value(), onB, Optional.empty()));
        return new SharedTypes(
                new TreeMap<>(Map.of(CART, new SharedTypes.SharedType(CART, LOG, new TreeMap<>(nodes)))));
    }

    @Test
    void aNodeLacksATypeThatItsPeerRuns() {
        SharedTypes types = cart(State.SUSPENDED, State.RUNNING);

        assertTrue(types.lacksServedType(LOG, A));
        assertFalse(types.lacksServedType(LOG, B));
        assertFalse(types.lacksServedType(new GroupId("shared-other"), A));
    }

    @Test
    void noNodeLacksATypeThatTheApplicationHasRemoved() {
        assertFalse(cart(State.SUSPENDED, State.SUSPENDED).lacksServedType(LOG, A));
    }
}
