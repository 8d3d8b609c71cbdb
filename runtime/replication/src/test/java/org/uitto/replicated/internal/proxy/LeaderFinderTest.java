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

/** Tests how often a proxy without a leader asks for one. */
class LeaderFinderTest {
    private static final LeaderInfo NONE_YET = new LeaderInfo(1, Optional.empty(), List.of());
    private static final long END_NANOS = Duration.ofSeconds(150).toNanos();

    private final List<String> contacts = new ArrayList<>(List.of("x"));
    private final TestInbox<ReplicaInput> replica = TestInbox.create();
    private final ProxyLimits limits = new ProxyLimits(() -> 0);
    private final LeaderFinder finder = new LeaderFinder(
            new ReplicaLocator() {
                @Override
                public List<String> contacts() {
                    return contacts;
                }

                @Override
                public ActorRef<ReplicaInput> at(String contact) {
                    return replica.getRef();
                }
            },
            ProxyHarness.SETTINGS,
            TestInbox.<ProxyInput>create().getRef(),
            limits);

    /**
     * Returns the seconds, of the first 150, in which the finder sends a query. The replica replies until
     * {@code silentFrom}.
     */
    private List<Integer> querySeconds(int silentFrom) {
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
    void backsOffWhileAReplicaReportsNoLeader() {
        assertEquals(List.of(0, 1, 3, 7, 15, 79, 143), querySeconds(Integer.MAX_VALUE));
    }

    @Test
    void idlesLongerWhileSearchingWithinTheCommandTimeout() {
        assertEquals(Duration.ofMillis(125).toNanos(), finder.idleNanos(END_NANOS));

        querySeconds(Integer.MAX_VALUE);

        assertEquals(Duration.ofMillis(625).toNanos(), finder.idleNanos(END_NANOS), "with a command timeout of 20 s");
    }

    @Test
    void retriesWaitForThoseOfOtherProxiesButTheFirstQueryDoesNot() {
        for (int proxy = 0; proxy < 1_100; proxy++) {
            limits.reserveQuery(0, Long.MAX_VALUE);
        }

        assertEquals(List.of(0, 5, 7, 11), querySeconds(0).subList(0, 4));
    }

    /** Reserves the queries of subscribed proxies for the first 8 s, which takes those of all proxies for 2.8 s. */
    private void subscribeOtherProxies() {
        for (int proxy = 0; proxy < 660; proxy++) {
            limits.reserveSubscribedQuery(0, Long.MAX_VALUE);
        }
    }

    @Test
    void aSubscribedProxyWaitsLongerForTheOthers() {
        subscribeOtherProxies();

        assertEquals(List.of(0, 8), querySeconds(Integer.MAX_VALUE).subList(0, 2));
    }

    @Test
    void aProxyWithoutAReplyKeepsTheHigherRate() {
        subscribeOtherProxies();

        assertEquals(List.of(0, 3), querySeconds(0).subList(0, 2));
    }

    @Test
    void findingTheSameLeaderAgainEndsTheLongerWait() {
        LeaderInfo leader = new LeaderInfo(1, Optional.of("x"), List.of());
        subscribeOtherProxies();
        finder.onLeaderInfo(leader);
        finder.forget();
        finder.searchIfDue(0);
        finder.onLeaderInfo(NONE_YET);
        finder.searchIfDue(Duration.ofSeconds(3).toNanos());
        assertEquals(1, replica.getAllReceived().size());

        finder.onLeaderInfo(leader);
        finder.searchIfDue(Duration.ofSeconds(4).toNanos());

        assertEquals(1, replica.getAllReceived().size());
    }

    @Test
    void queriesMoreOftenWhenNoReplicaReplies() {
        assertEquals(List.of(0, 1, 3, 7, 15, 79, 95, 111, 127, 143), querySeconds(20));
    }

    @Test
    void queriesImmediatelyWhenTheLeaderIsLost() {
        querySeconds(Integer.MAX_VALUE);

        finder.onLeaderInfo(new LeaderInfo(2, Optional.of("x"), List.of()));
        assertEquals(0, finder.idleNanos(END_NANOS));

        finder.forget();
        finder.searchIfDue(Duration.ofSeconds(150).toNanos());
        assertEquals(1, replica.getAllReceived().size());
    }

    private int refreshQueries() {
        finder.refreshMembers();
        return replica.getAllReceived().size();
    }

    @Test
    void refreshesFromTheLeaderOfALargeClusterWhileItReplies() {
        LeaderInfo leader = new LeaderInfo(1, Optional.of("x"), List.of());
        contacts.addAll(List.of("a", "b", "c", "d", "e", "f", "g"));
        finder.onLeaderInfo(leader);
        assertEquals(8, refreshQueries(), "a small cluster");

        contacts.add("h");
        finder.onLeaderInfo(leader);

        assertEquals(1, refreshQueries());
        assertEquals(9, refreshQueries(), "the leader did not reply");
    }
}
