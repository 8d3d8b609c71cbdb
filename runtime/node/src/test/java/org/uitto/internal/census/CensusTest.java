package org.uitto.internal.census;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;

/** Tests the findings for each way in which a node can reply. */
class CensusTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("pekko.library-extensions = []"));
    private static final GroupId ONE = new GroupId("one");
    private static final GroupId TWO = new GroupId("two");
    private static final GroupId THREE = new GroupId("three");

    private final Node node = new Node();

    /** The only node that replies, at a:1. Its groups also have a member at b:1. */
    private static final class Node implements NodeRequests {
        final Map<GroupId, Optional<Role>> started = new TreeMap<>();
        final Set<GroupId> stored = new TreeSet<>();
        OptionalInt version = OptionalInt.of(ProtocolVersion.PRESENT);
        boolean canList = true;
        Runnable onJournalRequest = () -> {};

        @Override
        public CompletionStage<Groups> directory(String address, Duration timeout) {
            return address.equals("a:1")
                    ? completedFuture(new Groups(List.copyOf(started.keySet()), false, version))
                    : failedFuture(new TimeoutException());
        }

        @Override
        public CompletionStage<ReplicaStatus> status(
                GroupId group, String address, boolean withDigest, Duration timeout) {
            Configuration members = Configuration.of(
                            Map.of(new NodeId("a"), Member.at("a:1"), new NodeId("b"), Member.at("b:1")))
                    .speaking(ProtocolVersion.PRESENT);
            return completedFuture(started.getOrDefault(group, Optional.empty()))
                    .thenApply(role -> ReplicaStatus.of(
                            new GroupStatus(
                                    group,
                                    new NodeId("a"),
                                    1,
                                    role.orElseThrow(),
                                    1,
                                    Optional.empty(),
                                    Optional.empty(),
                                    new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0),
                                    new DiskStatus(0, 0, 0),
                                    members,
                                    1,
                                    List.of(),
                                    Optional.empty(),
                                    false,
                                    Optional.empty(),
                                    ProtocolVersion.PRESENT,
                                    false),
                            0));
        }

        @Override
        public CompletionStage<String> clusterName(String address, Duration timeout) {
            return completedFuture("shop");
        }

        @Override
        public CompletionStage<Groups> storedGroups(
                String address, List<GroupId> named, boolean includesUnstarted, Duration timeout) {
            return completedFuture(named)
                    .thenRun(onJournalRequest)
                    .thenApply(_ -> new Groups(
                            stored.stream()
                                    .filter(group -> named.contains(group)
                                            || (includesUnstarted && canList && !started.containsKey(group)))
                                    .limit(MAX_GROUPS)
                                    .toList(),
                            includesUnstarted && !canList));
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private Census take(CensusScope scope) {
        return join(new CensusTaker(KIT.system(), node)
                .take(List.of("a:1"), Census::memberAddresses, scope, Duration.ofSeconds(1)));
    }

    private String findings(CensusScope scope) {
        return Stream.of(ONE, TWO, THREE)
                .map(take(scope).node("a:1")::copyOf)
                .map(copy -> copy.uncertainty()
                        .map(Enum::name)
                        .orElse(copy.presence().name()))
                .collect(Collectors.joining(" "));
    }

    @Test
    void tellsRunningStoredAndAbsentGroupsApartWithinItsScope() {
        node.started.put(ONE, Optional.of(Role.LEADER));
        node.stored.add(TWO);

        assertEquals("RUNNING STORED ABSENT", findings(CensusScope.ALL));
        assertEquals("RUNNING NOT_ASKED NOT_ASKED", findings(CensusScope.STARTED));
        assertEquals("NOT_ASKED STORED NOT_ASKED", findings(CensusScope.of(TWO)));
        assertEquals(Set.of(TWO), take(CensusScope.ALL).storedOnly());
        assertEquals(Set.of("b:1"), take(CensusScope.ALL).unresponsive());
    }

    @Test
    void aReplicaThatShowsNoLogMayHaveData() {
        node.started.putAll(
                Map.of(ONE, Optional.of(Role.RECOVERING), TWO, Optional.of(Role.HALTED), THREE, Optional.empty()));

        assertEquals("LOADING LOADING REPLICA_UNRESPONSIVE", findings(CensusScope.ALL));
        assertEquals(List.of(ONE, THREE, TWO), take(CensusScope.ALL).node("a:1").groups(GroupCopy::mayHaveData));
    }

    @Test
    void aJournalThatCannotListConfirmsOnlyNamedGroups() {
        node.canList = false;
        node.stored.addAll(List.of(ONE, THREE));

        assertEquals("STORED ABSENT JOURNAL_CANNOT_LIST", findings(CensusScope.ALL.naming(List.of(ONE, TWO))));
    }

    @Test
    void aFailedJournalConfirmsNothing() {
        node.started.put(ONE, Optional.of(Role.LEADER));
        node.onJournalRequest = () -> {
            throw new IllegalStateException("unreadable");
        };

        assertEquals("RUNNING JOURNAL_UNRESPONSIVE JOURNAL_UNRESPONSIVE", findings(CensusScope.ALL));
    }

    @Test
    void aGroupThatStartsDuringTheCensusIsNotAbsent() {
        node.stored.add(ONE);
        node.onJournalRequest = () -> node.started.put(ONE, Optional.of(Role.RECOVERING));

        assertEquals("NODE_STARTING ABSENT ABSENT", findings(CensusScope.ALL));
    }

    @Test
    void groupsBeyondOneReplyAreNotAbsent() {
        IntStream.range(0, 1_200).forEach(number -> node.stored.add(new GroupId("g" + number)));

        assertTrue(node.stored.stream()
                .map(take(CensusScope.ALL).node("a:1")::copyOf)
                .allMatch(GroupCopy::mayHaveData));
        assertEquals(node.stored, take(CensusScope.ALL.naming(node.stored)).storedOnly());
    }

    @Test
    void aRetryOutlastsFailuresAndReturnsTheLatestResultAtItsLimit() {
        AtomicInteger count = new AtomicInteger();
        Supplier<CompletionStage<Integer>> attempt = () ->
                count.incrementAndGet() <= 2 ? failedFuture(new TimeoutException()) : completedFuture(count.get());
        Retry once = new Retry(Duration.ZERO, Duration.ZERO);

        assertThrows(CompletionException.class, () -> join(once.until(KIT.system(), attempt, _ -> true)));
        assertEquals(4, join(Retry.unlimited(Duration.ZERO).until(KIT.system(), attempt, value -> value == 4)));
        assertEquals(5, join(once.until(KIT.system(), attempt, _ -> false)));
    }
}
