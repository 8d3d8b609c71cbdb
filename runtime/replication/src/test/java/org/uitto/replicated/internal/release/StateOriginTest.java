package org.uitto.replicated.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.release.GroupClasses.Used;

/** Restores the metadata of snapshots with {@link Account}. The versions of that class share an id. */
class StateOriginTest {
    private static final int ID = 3000;
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load(
            ConfigFactory.parseString("uitto.kryo.registrations.\"" + Account.class.getName() + "\" = " + ID)));

    record Account(int euros, long cents) {}

    record FilledAccount(int euros, long cents) {
        FilledAccount {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theRollbackOfAFilledFieldRaisesTheOriginMoreForALaterSnapshot() {
        long early = restore(FilledAccount.class, 10);

        assertTrue(early > 1);
        assertTrue(restore(FilledAccount.class, 20) > early);
    }

    @Test
    void theSameClassKeepsTheOrigin() {
        assertEquals(1, restore(Account.class, 10));
    }

    private static long restore(Class<?> writer, long index) {
        StateOrigin origins = new StateOrigin(new ValueCodec(KIT.system()), new GroupClasses(KIT.system()));
        return origins.restore(origins.toBytes(1, new NodeId("a"), index, List.of(new Used(ID, writer))));
    }
}
