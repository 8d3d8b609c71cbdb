package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;

class ReleaseSpecificationTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final Set<Edit> ADDED = Set.of(Edit.ADD_FIELD);
    private static final Set<Edit> FILLED = Set.of(Edit.ADD_FIELD, Edit.FILL_FIELD);
    private static final Set<Edit> UNDECLARED = Set.of(Edit.ADD_FIELD, Edit.FILL_FIELD, Edit.OMIT_VERSION);

    @Test
    void aRequestMayBeRefusedOnlyIfItOverlapsAForcedRollback() {
        ReleaseSpecification releases = startingWith(FILLED);
        releases.setRollingBack(true, 10);
        releases.onDeployed(NODE, Set.of(), 10);
        releases.onDeployed(NODE, FILLED, 20);
        releases.setRollingBack(false, 20);

        assertFalse(releases.mayRefuse(1, 9, 30));
        assertTrue(releases.mayRefuse(9, 11, 30), "It was sent before, over a slow link");
        assertFalse(releases.mayRefuse(21, 29, 30));
    }

    @Test
    void anUndeclaredMigrationIsRefusedOnlyInDataThatHasTheFieldUnfilled() {
        assertTrue(startingWith(ADDED).refusesMigration(UNDECLARED));
        assertFalse(startingWith(ADDED).refusesMigration(FILLED));
        assertFalse(startingWith(Set.of()).refusesMigration(UNDECLARED));
        assertFalse(startingWith(FILLED).refusesMigration(UNDECLARED));
    }

    private static ReleaseSpecification startingWith(Set<Edit> first) {
        Program program =
                new Program(Program.Style.REPLICATED, Program.StateKind.IMMUTABLE, Set.of(), List.of(), List.of());
        return new ReleaseSpecification(program, true, List.of(NODE), first);
    }
}
