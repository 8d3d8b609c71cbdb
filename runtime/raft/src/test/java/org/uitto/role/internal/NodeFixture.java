package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.ManualScheduler;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.Quiescent;
import org.uitto.internal.testing.ScriptedJournal;
import org.uitto.internal.testing.ScriptedJournal.Script;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogMutations;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.log.store.SnapshotTransfer;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.store.internal.snapshot.SnapshotDisk;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/** Runs node a of a group in virtual time on a scripted journal. The test acts as its peers. */
final class NodeFixture implements AutoCloseable {
    static final GroupId GROUP = new GroupId("g");
    static final NodeId A = new NodeId("a");
    static final NodeId B = new NodeId("b");
    static final NodeId C = new NodeId("c");
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STEP = ELECTION_TIMEOUT.dividedBy(10);

    private static final AtomicLong BENCHES = new AtomicLong();
    private static final Duration MOMENT = Duration.ofMillis(30);

    /** A message to a peer. */
    record Sent(NodeId to, long incarnation, PeerMessage message) {
        private boolean isHello() {
            return message instanceof Hello || message instanceof HelloReply;
        }
    }

    /** A quiescence notice to the transport; empty when the node wakes. */
    record QuiescenceNotice(Optional<Quiescent> quiescent, List<NodeId> followers) {}

    final Script journal;
    final ActorTestKit kit;
    final ManualScheduler time;
    final TestProbe<Sent> peers;
    final TestProbe<Sent> hellos;

    /** The messages of snapshot transfers, with their receivers. */
    final TestProbe<Map.Entry<NodeId, SnapshotTransfer>> transfers;

    final TestProbe<StateMachineNotification> stateMachine;
    final TestProbe<QuiescenceNotice> quiescenceNotices;
    final AtomicReference<String> halted = new AtomicReference<>("");

    /** The group that the node named in its last message to each peer. */
    final Map<NodeId, SenderGroupAndVersion> lastSenderInfo = new ConcurrentHashMap<>();

    private final List<NodeId> voters;
    private final AtomicLong nowNanos = new AtomicLong();
    private Duration quiesceAfter = Duration.ZERO;
    private Duration discoveryTime = Duration.ZERO;
    private boolean inheritsState;
    private ActorRef<RaftInput> node;

    NodeFixture(NodeId... voters) {
        this(Map.of(SnapshotStorage.STORE_SETTING, "pekko.persistence.no-snapshot-store"), voters);
    }

    static NodeFixture withSnapshotsIn(Path folder, NodeId... voters) {
        String store = "pekko.persistence.snapshot-store.local";
        return new NodeFixture(Map.of(SnapshotStorage.STORE_SETTING, store, store + ".dir", folder.toString()), voters);
    }

    private NodeFixture(Map<String, String> snapshotSettings, NodeId... voters) {
        String name = "bench-" + BENCHES.incrementAndGet();
        this.journal = ScriptedJournal.of(name);
        this.kit = ActorTestKit.create(ConfigFactory.parseString("scripted { class = \""
                        + ScriptedJournal.class.getName()
                        + "\", plugin-dispatcher = \"pekko.actor.default-dispatcher\" }")
                .withValue("scripted.script", ConfigValueFactory.fromAnyRef(name))
                .withFallback(ConfigFactory.parseString(LogStore.JOURNAL_SETTING + " = scripted"))
                .withFallback(ConfigFactory.parseMap(snapshotSettings))
                .withFallback(ManualScheduler.config())
                .withFallback(ConfigFactory.load()));
        this.time = ManualScheduler.of(kit.system());
        this.peers = kit.createTestProbe();
        this.hellos = kit.createTestProbe();
        this.transfers = kit.createTestProbe();
        this.stateMachine = kit.createTestProbe();
        this.quiescenceNotices = kit.createTestProbe();
        this.voters = List.of(voters);
        this.node = kit.system().deadLetters();
    }

    /** Becomes quiescent after so long. */
    NodeFixture quiescingAfter(Duration duration) {
        quiesceAfter = duration;
        return this;
    }

    /** Looks for an existing group for so long before a bootstrap. */
    NodeFixture discoveringFor(Duration duration) {
        discoveryTime = duration;
        return this;
    }

    /** Sets whether the group has an initial state that is not in its log, as after a split. */
    NodeFixture inheritingState(boolean inherits) {
        inheritsState = inherits;
        return this;
    }

    /** Starts the node on what the journal holds. */
    NodeFixture start() {
        RaftSettings settings = new RaftSettings(
                        Duration.ofSeconds(1),
                        ELECTION_TIMEOUT,
                        ELECTION_TIMEOUT,
                        Duration.ofSeconds(5),
                        100_000,
                        2,
                        1_000_000,
                        1,
                        64,
                        32)
                .withQuiesceAfter(quiesceAfter);
        RaftSetup setup = new RaftSetup(
                GROUP,
                A,
                "",
                Configuration.of(voters),
                settings,
                new PeerTransport() {
                    @Override
                    public void send(NodeId to, RaftInput.PeerEnvelope envelope) {
                        lastSenderInfo.put(to, envelope.senderInfo());
                        Sent sent = new Sent(to, envelope.start().incarnation(), envelope.message());
                        (sent.isHello() ? hellos : peers).getRef().tell(sent);
                    }

                    @Override
                    public void quiesce(Quiescent quiescent, SortedSet<NodeId> followers, ActorRef<RaftInput> raft) {
                        quiescenceNotices
                                .getRef()
                                .tell(new QuiescenceNotice(Optional.of(quiescent), List.copyOf(followers)));
                    }

                    @Override
                    public Duration discoveryTime() {
                        return discoveryTime;
                    }

                    @Override
                    public void wake() {
                        quiescenceNotices.getRef().tell(new QuiescenceNotice(Optional.empty(), List.of()));
                    }

                    @Override
                    public void send(NodeId to, SnapshotTransfer message) {
                        transfers.getRef().tell(Map.entry(to, message));
                    }
                },
                kit.spawn(Behaviors.<StateMachineNotification>receiveMessage(notice -> {
                    if (!(notice instanceof StateMachineNotification.PeerStarted)) { // DivergentSnapshotTest covers it.
                        stateMachine.getRef().tell(notice);
                    }
                    return Behaviors.same();
                })),
                nowNanos::get,
                new java.util.Random(1),
                new RoleObserver() {
                    @Override
                    public void onHalted(org.uitto.core.RoleState state, String reason, Throwable cause) {
                        halted.set(reason);
                    }
                },
                _ -> true,
                inheritsState,
                () -> ProtocolVersion.OLDEST,
                new SnapshotFolders(SnapshotDisk.none(), new NodeId("a"), new GroupId("g"), () -> 0));
        node = kit.spawn(setup.behavior());
        return this;
    }

    /** Fills the journal with {@code mutations} of an earlier incarnation, on an admitted storage. */
    NodeFixture withStored(LogMutation... mutations) {
        List<LogMutation> written = new ArrayList<>(List.of(mutations));
        written.add(new StorageSaved(StorageRecord.initial(storageOf(A))
                .withAdmission(StorageRecord.Admission.FIRST)
                .withGroup(new GroupIdentity(1))));
        journal.stored(LogStore.persistenceId(GROUP, A, 1), List.of(new LogMutations(written)));
        return this;
    }

    /** The storage that {@code node} has in this bench from the beginning. */
    static StorageId storageOf(NodeId node) {
        return new StorageId(node.value().hashCode());
    }

    NodeFixture recovered() {
        stateMachine.expectMessageClass(StateMachineNotification.LogRecovered.class, TIMEOUT);
        return this;
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
    }

    ActorRef<RaftInput> node() {
        return node;
    }

    static NodeIncarnation startOf(NodeId peer, long incarnation) {
        return new NodeIncarnation(storageOf(peer), incarnation, (int) incarnation);
    }

    void receive(long incarnation, PeerMessage message) {
        node.tell(new PeerEnvelope(
                GROUP,
                startOf(message.from(), incarnation),
                "",
                message,
                SenderGroupAndVersion.declaring(Optional.empty())));
    }

    /** Delivers {@code message} from a node of {@code group}. */
    void receive(PeerMessage message, GroupIdentity group) {
        node.tell(new PeerEnvelope(
                GROUP, startOf(message.from(), 1), "", message, SenderGroupAndVersion.declaring(Optional.of(group))));
    }

    /** Returns the next notice of this type to the state machine, and skips all others. */
    <T extends StateMachineNotification> T awaitNotice(Class<T> type) {
        StateMachineNotification notice = stateMachine.receiveMessage(TIMEOUT);
        return type.isInstance(notice) ? type.cast(notice) : awaitNotice(type);
    }

    /** Returns the node's status after it has handled all earlier messages. */
    GroupStatus status() {
        TestProbe<GroupStatus> asker = kit.createTestProbe();
        node.tell(new GetStatus(asker.getRef()));
        return asker.receiveMessage(TIMEOUT);
    }

    /** Advances time past the election timeout. */
    void electionTimeout() {
        pass(ELECTION_TIMEOUT.plusMillis(1));
    }

    /** Advances time in small steps, because a node that detects a pause extends its timeouts. */
    void pass(Duration duration) {
        status();
        Duration left = duration;
        while (left.compareTo(Duration.ZERO) > 0) {
            Duration step = left.compareTo(STEP) < 0 ? left : STEP;
            nowNanos.addAndGet(step.toNanos());
            time.advance(step);
            status();
            left = left.minus(step);
        }
    }

    Sent sent() {
        return peers.receiveMessage(TIMEOUT);
    }

    <T extends PeerMessage> T sent(Class<T> type) {
        return type.cast(sent().message());
    }

    /** Asserts that the node has sent no message. */
    void assertNothingSent() {
        status();
        peers.expectNoMessage(MOMENT);
    }

    void awaitCommitted(long index) {
        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertEquals(index, status().commitIndex()));
    }

    /** Waits for the journal, which runs in real time: the peers may commit an entry before it is stored locally. */
    void awaitDurable(long index) {
        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(index, status().log().durableIndex()));
    }

    void awaitHeldWrites(int count) {
        waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(count, journal.heldCount()));
    }
}
