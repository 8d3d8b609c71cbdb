package org.uitto.entity.transactions;

import org.junit.jupiter.api.Tag;

/** The caller runs each procedure, with the same results and refusals as a leader. */
@Tag("thorough")
class ProceduresBeforeUpgradeTest extends ProceduresTest {
    @Override
    protected String settings() {
        return "uitto.raft.initial-protocol-version = 7";
    }

    @Override
    boolean fallsBack() {
        return true;
    }
}
