package org.uitto.replicated.internal.idempotency;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.idempotency.KeyFences.NO_SESSION;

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

        fences.raise(NO_SESSION, "key");

        assertFalse(fences.admits(NO_SESSION, "key", earlier));
        assertTrue(fences.admits(NO_SESSION, "key", fences.mark()));
        assertTrue(fences.admits(NO_SESSION, "other", earlier));
    }

    @Test
    void aSessionIsShutOutOnlyByTheRequestsOfOthers() {
        long earlier = fences.mark();
        fences.raise(1, "key");
        long afterOther = fences.mark();

        fences.raise(2, "key");
        fences.raise(2, "key");

        assertTrue(fences.admits(2, "key", afterOther));
        assertFalse(fences.admits(2, "key", earlier));
        assertFalse(fences.admits(1, "key", afterOther));
    }

    @Test
    void keysWithAnOutcomeDoNotOutdateAMark() {
        long earlier = fences.mark();

        for (int key = 0; key <= KeyFences.CAPACITY; key++) {
            fences.raise(1, key);
            fences.remove(key);
        }

        assertTrue(fences.admits(2, "key", earlier));
    }

    @Test
    void aForgottenFenceStillHolds() {
        long earlier = fences.mark();
        fences.raise(NO_SESSION, "key");
        long own = fences.mark();

        for (int other = 0; other < KeyFences.CAPACITY; other++) {
            fences.raise(NO_SESSION, -other);
        }

        assertFalse(fences.admits(NO_SESSION, "key", earlier));
        assertTrue(fences.admits(NO_SESSION, "key", own));
    }

    @Test
    void noMarkOfAnotherLeaderIsAdmitted() {
        KeyFences next = electedAt(2);

        assertFalse(next.admits(NO_SESSION, "key", fences.mark()));
        assertFalse(fences.admits(NO_SESSION, "key", next.mark()));
        assertFalse(fences.admits(NO_SESSION, "key", 0));
    }
}
