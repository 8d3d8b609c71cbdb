package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** Virtual time stands still while a procedure runs, so only the simulation's own CPU clock can end a loop. */
@Tag("thorough")
class EndlessProcedureTest {
    record Endless() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.create(Owner.KEY, "never", new Owner("never"));
            while (true) {
                try {
                    tx.get(Owner.KEY, "any");
                } catch (RuntimeException _) {
                    // That must not keep it running.
                }
            }
        }
    }

    @Test
    void endsWithoutEffectAndIsNamed() {
        EntityTestKit.in(_ -> Clinic.entities())
                .config(ConfigFactory.parseString("uitto.entities.shared-log = main"))
                .seeds(1, 1)
                .check(run -> {
                    Object outcome = run.await(run.transactions()
                            .call(new Endless())
                            .<Object>thenApply(result -> result)
                            .exceptionally(StageFailures::causeOf));

                    String message = String.valueOf(assertInstanceOf(IllegalStateException.class, outcome)
                            .getMessage());
                    assertTrue(message.contains(Endless.class.getName() + " had no effect"), message);
                    assertEquals(
                            Optional.empty(), run.await(run.records(Owner.KEY).get("never")));
                });
    }
}
