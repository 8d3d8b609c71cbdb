package org.uitto.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.internal.Remoting;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.PartStatus.State;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;

/** Tests that a replica with the whole log is ready only once it has applied that log. */
class ReadinessCheckTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());
    private static final GroupId GROUP = new GroupId("g");
    private static final NodeId LEADER = new NodeId("a");
    private static final NodeId FOLLOWER = new NodeId("b");
    private static final long LAST = 31_000;

    private enum Kind {
        LEADER,
        FOLLOWER,
        QUIESCENT_FOLLOWER
    }

    /** Leads every path to one actor. */
    private record FixedRemoting(ActorRef<?> actor) implements Remoting {
        @Override
        public ActorSelection select(String path) {
            return Adapter.toClassic(KIT.system()).actorSelection(actor.path());
        }

        @Override
        public <T> ActorRef<T> resolve(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isLocal(ActorRef<?> other) {
            return true;
        }

        @Override
        public Stream<String> addressesOf(String host) {
            return Stream.of();
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static ReplicaStatus status(Kind kind, long lastIndex, long commitIndex, long appliedIndex) {
        boolean isLeader = kind == Kind.LEADER;
        PeerStatus peer = new PeerStatus(
                FOLLOWER, lastIndex, lastIndex + 1, PeerStatus.Mode.REPLICATE, PeerStatus.Standing.COUNTS, 0, 0, 0, 0);
        GroupStatus group = new GroupStatus(
                GROUP,
                isLeader ? LEADER : FOLLOWER,
                1,
                isLeader ? Role.LEADER : Role.FOLLOWER,
                1,
                Optional.empty(),
                Optional.of(LEADER),
                new LogStatus(
                        LogPosition.ZERO,
                        new LogPosition(1, lastIndex),
                        commitIndex,
                        lastIndex,
                        Optional.empty(),
                        0,
                        0),
                new DiskStatus(0, 0, 0),
                Configuration.of(Map.of(LEADER, Member.at("127.0.0.1:1"), FOLLOWER, Member.at("127.0.0.1:2"))),
                0,
                isLeader ? List.of(peer) : List.of(),
                Optional.empty(),
                kind == Kind.QUIESCENT_FOLLOWER,
                Optional.empty(),
                ProtocolVersion.PRESENT,
                false);
        return ReplicaStatus.of(group, appliedIndex);
    }

    /** Checks {@code own} against a leader that has committed and replicated all entries up to {@link #LAST}. */
    private static List<String> reasons(ReplicaStatus own, long recoveredIndex) {
        return reasons(own, recoveredIndex, new AtomicInteger());
    }

    /** @param toLose the number of requests that the leader does not receive */
    private static List<String> reasons(ReplicaStatus own, long recoveredIndex, AtomicInteger toLose) {
        return reasons(own, recoveredIndex, toLose, status(Kind.LEADER, LAST, LAST, LAST));
    }

    private static List<String> reasons(
            ReplicaStatus own, long recoveredIndex, AtomicInteger toLose, ReplicaStatus ofLeader) {
        ActorRef<GetReplicaStatus> leader = KIT.spawn(Behaviors.receiveMessage(request -> {
            if (toLose.getAndDecrement() <= 0) {
                request.reply(ofLeader);
            }
            return Behaviors.same();
        }));
        AdminClient admin = new AdminClient(KIT.system(), UittoSettings.of(KIT.system()), new FixedRemoting(leader));
        return new ReadinessCheck(
                        admin,
                        new DeploymentCheck(admin, _ -> List.of()),
                        new KnownNonMembership(List::of, (_, _) -> CompletableFuture.completedFuture(List.of())),
                        _ -> List.of(),
                        _ -> Optional.empty(),
                        () -> Set.of(GROUP),
                        _ -> recoveredIndex,
                        false,
                        true,
                        Duration.ofSeconds(30))
                .of(new NodeReplicas(List.of(own), List.of()))
                .toCompletableFuture()
                .join();
    }

    @Test
    void requiresEveryEntryOfTheRecoveredLogEvenBeforeItIsKnownToBeCommitted() {
        for (Kind kind : Kind.values()) {
            assertEquals(
                    List.of("g: it is still replaying its log, of which 2 entries remain."),
                    reasons(status(kind, LAST, LAST - 2, LAST - 2), LAST),
                    kind.name());
            assertEquals(List.of(), reasons(status(kind, LAST, LAST, LAST), LAST), kind.name());
        }
    }

    @Tag("thorough")
    @Test
    void repeatsALostRequestInsteadOfWaitingForTheTimeout() {
        assertEquals(List.of(), reasons(status(Kind.FOLLOWER, LAST, LAST, LAST), LAST, new AtomicInteger(1)));
    }

    @Test
    void doesNotWaitForRecoveredEntriesThatALeaderHasTruncated() {
        assertEquals(List.of(), reasons(status(Kind.FOLLOWER, LAST, LAST, LAST), LAST + 5));
    }

    @Test
    void limitsTheEntriesThatWereReceivedLaterAndAreNotApplied() {
        for (Kind kind : Kind.values()) {
            assertEquals(
                    List.of("g: it has yet to apply 10001 committed entries."),
                    reasons(status(kind, LAST, LAST, LAST - 10_001), 1_000),
                    kind.name());
            assertEquals(List.of(), reasons(status(kind, LAST, LAST, LAST - 10_000), 1_000), kind.name());
        }
    }

    @Test
    void doesNotCountEntriesThatWereCommittedBetweenTheTwoRequests() {
        assertEquals(List.of(), reasons(status(Kind.FOLLOWER, 2_000, 2_000, 2_000), 1_000));
    }

    private static ReplicaStatus ofLog(Kind kind, List<ViewStatus> views, List<PartStatus> parts) {
        return status(kind, views, ReleaseStatus.COMPATIBLE, parts);
    }

    private static ReplicaStatus status(
            Kind kind, List<ViewStatus> views, ReleaseStatus release, List<PartStatus> parts) {
        ReplicaStatus plain = status(kind, LAST, LAST, LAST);
        return new ReplicaStatus(
                plain.group(),
                LAST,
                false,
                0,
                "",
                plain.failedEntities(),
                Optional.empty(),
                plain.oldVersions(),
                views,
                release,
                parts);
    }

    private static List<String> reasonsWithViews(List<ViewStatus> own, ViewStatus ofLeader) {
        return reasons(
                ofLog(Kind.FOLLOWER, own, List.of()),
                LAST,
                new AtomicInteger(),
                ofLog(Kind.LEADER, List.of(ofLeader), List.of()));
    }

    @Test
    void tellsTheViewsOfTheTypesInASharedLogApart() {
        ViewStatus ofUsers = new ViewStatus("User", "by-city", 1, 100, Optional.empty(), false);
        List<ViewStatus> own = List.of(ofUsers, new ViewStatus("Shop", "by-city", 2, 40, Optional.empty(), false));

        assertEquals(
                List.of("g: view by-city (version 2) of Shop is being built: 40 %."),
                reasonsWithViews(own, new ViewStatus("Shop", "by-city", 1, 100, Optional.empty(), false)));
        assertEquals(
                List.of(), reasonsWithViews(own, new ViewStatus("User", "by-city", 2, 100, Optional.empty(), false)));
    }

    private static ReplicaStatus withRelease(Kind kind, boolean isChecking, long unreadableCount) {
        return status(
                kind,
                List.of(),
                new ReleaseStatus(isChecking, unreadableCount, false, List.of(), List.of()),
                List.of());
    }

    private static List<String> reasonsBesideACheckingLeader(boolean isChecking, long ownCount, long leaderCount) {
        return reasons(
                withRelease(Kind.FOLLOWER, isChecking, ownCount),
                LAST,
                new AtomicInteger(),
                withRelease(Kind.LEADER, true, leaderCount));
    }

    @Test
    void aNodeWithUnreadableDataWaitsUntilAPeerThatChecksHasFoundAsMuch() {
        for (boolean isChecking : List.of(false, true)) {
            assertEquals(
                    List.of("g: its release cannot read some data, and node a is still checking whether it can."),
                    reasonsBesideACheckingLeader(isChecking, 1, 0));
            assertEquals(List.of(), reasonsBesideACheckingLeader(isChecking, 1, 1));
            assertEquals(List.of(), reasonsBesideACheckingLeader(isChecking, 0, 0));
        }
    }

    @Test
    void waitsForATypeThatIsStillApplyingItsEvents() {
        for (Kind kind : Kind.values()) {
            assertEquals(
                    List.of("g: it is still loading entities-User."), reasons(withPart(kind, State.STARTING), LAST));
            assertEquals(List.of(), reasons(withPart(kind, State.RUNNING), LAST));
        }
    }

    private static ReplicaStatus withPart(Kind kind, State state) {
        return ofLog(kind, List.of(), List.of(new PartStatus("entities-User", state, Optional.empty())));
    }

    @Test
    void aFollowerWouldNotKeepTheLeadershipBesideALeaderWithMoreTypes() {
        for (State ofLeader : List.of(State.RUNNING, State.SUSPENDED)) {
            ActorRef<GetReplicaStatus> leader = KIT.spawn(Behaviors.receiveMessage(request -> {
                request.reply(withPart(Kind.LEADER, ofLeader));
                return Behaviors.same();
            }));
            LeaderSearch search = new LeaderSearch(
                    new AdminClient(KIT.system(), UittoSettings.of(KIT.system()), new FixedRemoting(leader)),
                    _ -> new KnownAddresses(List.of("127.0.0.1:1"), List::of));

            assertEquals(
                    ofLeader == State.SUSPENDED,
                    LeadershipEligibility.wouldKeep(
                                    withPart(Kind.FOLLOWER, State.SUSPENDED), search, Duration.ofSeconds(30))
                            .toCompletableFuture()
                            .join());
        }
    }

    @Test
    void aFollowerCanLeadOnlyThePartsThatItRuns() {
        for (PartStatus.State state : PartStatus.State.values()) {
            ReplicaStatus follower =
                    ofLog(Kind.FOLLOWER, List.of(), List.of(new PartStatus("entities-User", state, Optional.empty())));

            assertEquals(
                    state == PartStatus.State.RUNNING,
                    LeadershipEligibility.canLead(follower, "entities-User"),
                    state.name());
        }
    }
}
