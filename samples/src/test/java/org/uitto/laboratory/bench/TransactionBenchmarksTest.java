package org.uitto.laboratory.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.samples.journals.PostgresqlServer;

/** The benchmarks of transactions run at their smallest size, and their checks pass. */
class TransactionBenchmarksTest {
    private static final String BRIEFLY =
            "--warm-up=0 --rounds=1 --turn=1 --in-flight=6 --jvm=-XX:TieredStopAtLevel=1 ";

    @Test
    @Tag("thorough")
    void tpccMeetsItsConditionsOnBothSides() {
        assumeTrue(PostgresqlServer.programs().isPresent(), "PostgreSQL is not installed");

        assertEquals(
                0,
                TpccBenchmark.execute(
                        (BRIEFLY + "--shrink=100 --warehouses=2 --connections=3 --mixes=all").split(" ", -1)));
    }

    @Test
    @Tag("thorough")
    void pgbenchOnRecordsHasTheRightSums() {
        assertEquals(
                0,
                TransactionBenchmark.execute((BRIEFLY + "--branches=1 --forms=call --no-postgresql").split(" ", -1)));
    }

    @Test
    void tpccRefusesASizeWithTooFewOrders() {
        assertEquals(2, TpccBenchmark.execute("--shrink=101"));
    }
}
