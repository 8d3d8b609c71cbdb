package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Wallet.KEY;
import static org.uitto.testkit.entity.Wallet.SAVINGS;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entity;
import org.uitto.testkit.Faults;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.entity.Wallet.Command;
import org.uitto.testkit.entity.Wallet.Get;
import org.uitto.testkit.entity.Wallet.Pay;

class EntityTestKitTest {
    private static void pay(EntityRun run, long amount) {
        run.<Command, Long>submit(KEY, "a", replyTo -> new Pay(run.entityRefFor(SAVINGS, "b"), amount, replyTo));
    }

    private static void payAndCheck(EntityRun run) {
        run.split(SAVINGS, SAVINGS.sliceOf("b"));
        payWithoutSplit(run);
    }

    private static void payWithoutSplit(EntityRun run) {
        for (int i = 0; i < 20; i++) {
            pay(run, 1);
            run.runFor(Duration.ofMillis(300));
        }
        run.settle();
        assertEquals(-20, run.ask(KEY, "a", Get::new));
        assertEquals(20, run.ask(SAVINGS, "b", Get::new));
    }

    @Tag("thorough")
    @Test
    void runsTwoTypesUnderFaultsAndRepeatsASeedExactly() {
        EntityTestKit kit = Wallet.kit("").faults(Faults.random());
        kit.seeds(1, Integer.getInteger("seeds", 1)).check(EntityTestKitTest::payAndCheck);
        assertEquals(
                kit.replay("2", EntityTestKitTest::payAndCheck).text(),
                kit.replay("2", EntityTestKitTest::payAndCheck).text());
    }

    @Tag("thorough")
    @Test
    void reportsARejectedCommandWithoutIrrelevantFaults() {
        TestKitFailure failure = assertThrows(
                TestKitFailure.class,
                () -> Wallet.kit("").faults(Faults.random()).check(run -> pay(run, 0)));

        assertTrue(failure.toString().contains("no amount"), failure::toString);
        assertEquals("1:0:calm:-:-", failure.token());
    }

    @Test
    void namesATypeThatIsMissing() {
        EntityTestKit kit = EntityTestKit.of(Entity.of(KEY, _ -> new Wallet())).config(Wallet.CONFIG);

        TestKitFailure failure = assertThrows(TestKitFailure.class, () -> kit.replay("1", run -> pay(run, 1)));
        assertTrue(failure.toString().contains("Savings does not run"), failure::toString);
    }

    @Tag("thorough")
    @Test
    void runsTypesInASharedLog() {
        Wallet.kit("uitto.entities.shared-log = main")
                .faults(Faults.random())
                .seeds(1, Integer.getInteger("seeds", 2))
                .check(run -> {
                    payWithoutSplit(run);
                    Throwable refusal = assertThrows(CompletionException.class, () -> run.await(run.split(KEY, 512)));
                    assertTrue(refusal.toString().contains("shared-main"), refusal::toString);
                });
    }
}
