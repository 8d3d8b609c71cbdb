package org.uitto.replicated.internal.release;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.Statuses;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseReply;
import org.uitto.replicated.internal.protocol.StateOffer;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.store.internal.rows.Rows;

/** Drives the checks of node a by single messages. Its replica is a stub that records what they request. */
class ReleaseChecksTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.load(ConfigFactory.parseString("uitto.release = first")));

    private static final long RELEASE = ReleaseId.of(KIT.system());
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId LEARNER = new NodeId("learner");
    private static final Configuration MEMBERS =
            Configuration.of(List.of(A, B)).withLearners(Map.of(LEARNER, Member.at("127.0.0.1:1")));

    record Paid(long fee) implements KryoSerializable {}

    private record Stash(List<StoredValue> commands, Rows rows) implements StoredValues {
        @Override
        public StoredValues withRows(Rows next) {
            return new Stash(commands, next);
        }

        @Override
        public Stream<StoredValue> stashedCommands() {
            return commands.stream();
        }
    }

    private final TestInbox<ReplicaInput> self = TestInbox.create();
    private final Queue<ReplicaInput> timers = new ArrayDeque<>();
    private final List<String> requests = new ArrayList<>();
    private Stash state = new Stash(List.of(), Rows.EMPTY);
    private List<PartStatus> parts = List.of();
    private long origin;
    private long term = 1;
    private final ReleaseChecks<Object> checks = createChecks();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aReplicaThatIsStillReadingItsLogDoesNotCountItsRolloutAsComplete() {
        startRound(Role.RECOVERING, Configuration.of(List.of(A)));
        assertFalse(checks.rollout.isComplete());

        startRound(Role.FOLLOWER, Configuration.of(List.of(A)));
        assertTrue(checks.rollout.isComplete());
    }

    @Test
    void aLeaderHandsOverToCopyAStateOnlyToAVoterThatHasItAndServesAsMuch() {
        origin = 1;
        startRound(Role.LEADER, MEMBERS);

        offerState(LEARNER, 0);
        offerState(B, 1);
        assertEquals(List.of(), requests);

        offerState(B, 0);
        assertEquals(List.of("transferLeadership b", "copyState b"), requests);
    }

    @Test
    void aFollowerCopiesTheStateOfALearner() {
        origin = 1;
        startRound(Role.FOLLOWER, MEMBERS);

        offerState(LEARNER, 0);

        assertEquals(List.of("copyState learner"), requests);
    }

    @Test
    void aLeaderHandsOverInsteadOfLoggingWhatAVoterCannotRead() {
        checks.setup.version().advanceTo(ProtocolVersion.NINTH);
        Participant older = new Participant(B, "b");
        receive(new ReleaseReport(older, RELEASE + 1, 0, StateOffer.NONE, false));
        assertFalse(checks.writeGate().admits(List.of(new Paid(1)), () -> () -> requests.add("log")));
        checks.onRaftStatus(Statuses.of(Role.LEADER, MEMBERS, LogPosition.ZERO));

        receive(new UseReply(older, RELEASE + 1, 1, "It lacks the field fee.", 0, false));

        assertEquals(List.of("transferLeadership b"), requests);
    }

    @Test
    void onlyTheFirstCheckOfTheStashCountsAsStarting() throws KryoSerializationException {
        StoredValue command = StoredValue.of(KryoCodec.get(KIT.system()).rest("command"));
        state = new Stash(Collections.nCopies(2_000, command), Rows.EMPTY);
        checks.versions.status(Statuses.follower(LogPosition.ZERO).log());
        assertTrue(checks.status().isChecking());
        while (!timers.isEmpty()) {
            run(timers.remove());
        }

        term++;
        checks.versions.status(Statuses.follower(LogPosition.ZERO).log());

        assertTrue(checks.versions.isCheckingCommands());
        assertFalse(checks.status().isChecking());
    }

    @Test
    void aReplicaThatLoadsATypeIsStillChecking() {
        assertFalse(checks.status().isChecking());

        parts = List.of(new PartStatus("entities-User", PartStatus.State.STARTING, Optional.empty()));

        assertTrue(checks.status().isChecking());
    }

    private void startRound(Role role, Configuration members) {
        checks.rollout.start();
        checks.rollout.startRound();
        checks.onRaftStatus(Statuses.of(role, members, LogPosition.ZERO));
    }

    private void offerState(NodeId peer, long rank) {
        receive(new ReleaseReport(
                new Participant(peer, peer.value()),
                RELEASE,
                rank,
                new StateOffer(StateOffer.Kind.ORDINARY, 0),
                false));
    }

    private void receive(ReleaseMessage message) {
        checks.onMessage(message);
        while (self.hasMessages()) {
            run(self.receiveMessage());
        }
    }

    private static void run(ReplicaInput input) {
        if (input instanceof ReplicaInput.RunTask task) {
            task.task().run();
        }
    }

    private ReleaseChecks<Object> createChecks() {
        ActorContext<ReplicaInput> actor = stub(ActorContext.class, (name, arguments) -> switch (name) {
            case "getSystem" -> KIT.system();
            case "getLog" -> KIT.system().log();
            case "getSelf" -> self.getRef();
            case "scheduleOnce" -> {
                timers.add((ReplicaInput) arguments[2]);
                yield null;
            }
            case "spawnAnonymous" -> TestInbox.create().getRef();
            default -> null;
        });
        ReleaseHost host = stub(ReleaseHost.class, (name, arguments) -> switch (name) {
            case "transferLeadership", "copyState" -> requests.add(name + " " + arguments[0]);
            case "contactOf" -> Optional.empty();
            default -> false;
        });
        ValueCodec codec = new ValueCodec(KIT.system());
        AppliedState<Object> applied = stub(AppliedState.class, (name, _) -> switch (name) {
            case "codec" -> codec;
            case "entities" -> EntityAddressing.NONE;
            case "state" -> state;
            case "partStates" -> Map.of("", state);
            case "partStatuses" -> parts;
            case "sessions" -> new Sessions();
            case "index", "replayEnd" -> 1L;
            case "origin" -> origin;
            case "schemas" -> PerTermEventSchemas.NONE.at(term);
            case "skipped" -> new UnknownDataTracker();
            case "storeVersions" -> StateStore.Versions.NONE;
            case "storedSchemas" -> Set.of();
            case "recentSchemas" -> ClassShapes.NONE;
            default -> false;
        });
        StateMachine<Object, Object, Object> machine = stub(StateMachine.class, (_, _) -> null);
        ReleaseChecks<Object> created = new ReleaseChecks<>(
                new ReleaseChecks.Setup(
                        new GroupId("g"),
                        new Participant(A, "a"),
                        actor,
                        new AgreedProtocolVersion(() -> {}),
                        new CheckBudget(() -> 0),
                        stub(SnapshotControl.class, (name, _) -> name.equals("latestIndex") ? 0L : false),
                        host),
                new StateMachineDefinition<>(_ -> machine, EntityAddressing.NONE, Object.class, false, null),
                machine,
                applied);
        created.peers.withOwn(_ -> {});
        await().until(self::hasMessages); // Later tasks arrive at once.
        return created;
    }

    /** Implements the abstract methods of an interface by their names. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The caller chooses the type arguments.
    private static <T> T stub(Class<?> type, BiFunction<String, Object[], @Nullable Object> methods) {
        return (T) Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.isDefault()
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : methods.apply(method.getName(), arguments));
    }
}
