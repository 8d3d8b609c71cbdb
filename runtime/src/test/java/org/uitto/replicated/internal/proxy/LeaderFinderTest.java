package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ReplicaInput;

/** How often a proxy without a leader asks for one. */
class LeaderFinderTest {
    private static final LeaderInfo NONE_YET = new LeaderInfo(1, Optional.empty(), List.of());

    private final TestInbox<ReplicaInput> replica = TestInbox.create();
    private final LeaderFinder finder = new LeaderFinder(
            new ReplicaLocator() {
                @Override
                public List<String> contacts() {
                    return List.of("x");
                }

                @Override
                public ActorRef<ReplicaInput> at(String contact) {
                    return replica.getRef();
                }
            },
            ProxyBench.SETTINGS,
            TestInbox.<ProxyInput>create().getRef());

    /** The seconds in which it asks, of the first 150; the replica answers before {@code silentFrom}. */
    private List<Integer> asks(int silentFrom) {
        List<Integer> seconds = new ArrayList<>();
        for (int second = 0; second < 150; second++) {
            finder.searchIfDue(Duration.ofSeconds(second).toNanos());
            if (!replica.getAllReceived().isEmpty()) {
                seconds.add(second);
                if (second < silentFrom) {
                    finder.onLeaderInfo(NONE_YET);
                }
            }
        }
        return seconds;
    }

    @Test
    void asksSeldomWhileAReplicaSaysThatThereIsNoneYet() {
        assertEquals(List.of(0, 1, 3, 7, 15, 79, 143), asks(Integer.MAX_VALUE));
    }

    @Test
    void hasMoreLeisureTheLongerItSearchesButGivesUpInTime() {
        assertEquals(Duration.ofMillis(125).toNanos(), finder.idleNanos());

        asks(Integer.MAX_VALUE);

        assertEquals(Duration.ofMillis(625).toNanos(), finder.idleNanos(), "of 20 s until it gives up");
    }

    @Test
    void asksMoreOftenAgainWhenNobodyAnswers() {
        assertEquals(List.of(0, 1, 3, 7, 15, 79, 95, 111, 127, 143), asks(20));
    }

    @Test
    void hasNoLeisureWithALeaderAndAsksAtOnceWhenThatIsLost() {
        asks(Integer.MAX_VALUE);

        finder.onLeaderInfo(new LeaderInfo(2, Optional.of("x"), List.of()));
        assertEquals(0, finder.idleNanos());

        finder.forget();
        finder.searchIfDue(Duration.ofSeconds(150).toNanos());
        assertEquals(1, replica.getAllReceived().size());
    }
}
