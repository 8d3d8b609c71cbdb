package org.uitto.replicated.internal.idempotency;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.machine.StateMachineContext;

class KeyFencesTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());

    private final KeyFences fences = electedAt(1);

    private static KeyFences electedAt(long millis) {
        return new KeyFences(StateMachineContext.standalone(KIT.system(), () -> millis));
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aLaterRequestShutsOutOnlyTheEarlierWritesWithItsKey() {
        long earlier = fences.mark();

        fences.raise("key");

        assertFalse(fences.admits("key", earlier));
        assertTrue(fences.admits("key", fences.mark()));
        assertTrue(fences.admits("other", earlier));
    }

    @Test
    void aForgottenFenceStillHolds() {
        long earlier = fences.mark();
        fences.raise("key");
        long own = fences.mark();

        for (int other = 0; other < KeyFences.CAPACITY; other++) {
            fences.raise(-other);
        }

        assertFalse(fences.admits("key", earlier));
        assertTrue(fences.admits("key", own));
    }

    @Test
    void noMarkOfAnotherLeaderIsAdmitted() {
        KeyFences next = electedAt(2);

        assertFalse(next.admits("key", fences.mark()));
        assertFalse(fences.admits("key", next.mark()));
        assertFalse(fences.admits("key", KeyFences.NO_MARK));
    }
}
