package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.part.KeyOwner;

class TransactionKeyTest {
    private static final String FIRST_NAME = "com.example.Buy";
    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("uitto.kryo.registrations.\"%s\" = 9000".formatted(Numbered.class.getName()))
                    .withFallback(ConfigFactory.defaultReference()));

    @Formerly(FIRST_NAME)
    record Renamed() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return true;
        }
    }

    record Numbered() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return true;
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static KeyOwner calling(Class<?> procedure) {
        return new KeyOwner(1, TransactionKey.idsOf(procedure, KryoCodec.get(KIT.system())));
    }

    private static KeyOwner calling(String name, long id) {
        return new KeyOwner(1, new long[] {KeyedCommand.hashOfFingerprint(name), id});
    }

    @Test
    void aProcedureIsTheSameAfterADeclaredRename() {
        assertFalse(calling(Renamed.class).hasOtherProcedureThan(calling(FIRST_NAME, 9001)));
        assertFalse(calling(Renamed.class).hasOtherProcedureThan(calling(Renamed.class.getName(), 9001)));
        assertFalse(calling(Numbered.class).hasOtherProcedureThan(calling(FIRST_NAME, 9000)));
        assertTrue(calling(Numbered.class).hasOtherProcedureThan(calling(FIRST_NAME, 9001)));
        assertTrue(calling(Numbered.class).hasOtherProcedureThan(calling(Renamed.class)));
    }

    private static long hashOf(String owner, String key) {
        return TransactionKey.of(owner, key, "body", new long[0]).owner().hash();
    }

    @Test
    void theStoredHashOfAnOwnerNeverChanges() {
        assertEquals(5494046524453478545L, hashOf("anna", "1"));
        assertNotEquals(hashOf("anna", "11"), hashOf("anna1", "1"));
    }
}
