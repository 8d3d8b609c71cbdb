package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.util.ByteString;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.divergence.ComparisonBudget;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.release.ReleaseChecks;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;
import org.uitto.role.internal.AgreedProtocolVersion;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.store.internal.Stores;
import org.uitto.store.internal.snapshot.SnapshotDisk;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/** Runs one replica of {@link Words}. The test acts as the Raft layer below it and as the proxies above it. */
public final class ReplicaHarness implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final ReplicaSettings DEFAULT_SETTINGS = settings(1_000, 1_000_000, 10_000, 10_000, Long.MAX_VALUE);

    /** The index of the entry that opens the session of the test's proxy. */
    public static final long SESSION = 1;

    private static final long TIME_MILLIS = 1_000_000;
    private static final Duration MOMENT = Duration.ofMillis(20);

    final ActorTestKit kit = ActorTestKit.create(Words.registrations().withFallback(ConfigFactory.load()));
    public final TestProbe<RaftInput> raft = kit.createTestProbe();
    public final TestProbe<ProxyInput> proxy = kit.createTestProbe();
    final TestProbe<String> asker = kit.createTestProbe();
    static final List<String> MEMBERS = List.of("a:1", "b:1", "c:1");

    private final ActorRef<ProxyInput> mailbox = kit.spawn(Behaviors.receiveMessage(input -> {
        proxy.getRef().tell(input instanceof CommandResults results ? deliverLocalReplies(results) : input);
        return Behaviors.same();
    }));
    final List<String> signals = new CopyOnWriteArrayList<>();
    final AtomicLong elapsedMillis = new AtomicLong();
    final ValueCodec codec = new ValueCodec(kit.system());
    public final ActorRef<ReplicaInput> replica;
    public final ActorRef<StateMachineNotification> notices;

    private final CompletableFuture<ReplicaContext<?, ?, ?>> started = new CompletableFuture<>();
    private long nextIndex = 1;
    private long nextNumber = 1;
    private long nextAttempt = 1;
    long firstUnanswered = 1;
    long term;

    /** Whether the proxy of the test answers requests for acknowledgements. */
    boolean acknowledges;

    public ReplicaHarness() throws Exception {
        this(DEFAULT_SETTINGS);
    }

    ReplicaHarness(ReplicaSettings settings) throws Exception {
        this(
                settings,
                new ConsistencyCheckSetup(
                        new GroupId("none"),
                        "",
                        (_, _) -> {},
                        new ComparisonBudget(Duration.ZERO, Duration.ZERO, () -> 0),
                        new CheckBudget(() -> 0)));
    }

    ReplicaHarness(ReplicaSettings settings, ConsistencyCheckSetup comparing) throws Exception {
        CompletableFuture<ActorRef<StateMachineNotification>> given = new CompletableFuture<>();
        ReplicaSetup parts = new ReplicaSetup(
                new NodeId("a"),
                settings,
                node -> Optional.of(node + ":1"),
                () -> MEMBERS,
                notices -> {
                    given.complete(notices);
                    return Behaviors.receiveMessage(input -> {
                        // A status request makes the replica search its log for old class versions, at any later time.
                        if (!(input instanceof RaftInput.GetEntries)) {
                            raft.getRef().tell(input);
                        }
                        return Behaviors.same();
                    });
                },
                Props.empty(),
                () -> TIME_MILLIS + elapsedMillis.get(),
                comparing,
                new EventRetention(false, Optional.empty(), "", Optional.empty()),
                Stores.get(kit.system()),
                new AgreedProtocolVersion(() -> {}),
                () -> false,
                () -> false,
                _ -> kit.system().ignoreRef(),
                new SnapshotFolders(SnapshotDisk.none(), new NodeId("a"), new GroupId("g"), () -> 0));
        this.replica = kit.spawn(Behaviors.setup(context -> {
            Behavior<ReplicaInput> phase = Behavior.start(Replica.create(parts, new Words(signals), () -> {}), context);
            started.complete(((Replica<?, ?, ?>) phase).replica);
            return phase;
        }));
        this.notices = given.get(60, TimeUnit.SECONDS);
        SessionEntry opening = new SessionEntry(TIME_MILLIS, 60_000, 10, ProxyAddress.NO_OWNER);
        committed(new EntryBatch(
                new LogPosition(1, nextIndex++), Payloads.single(EntryKind.SESSION_OPENED, opening.toBytes())));
        awaitProcessed();
        signals.clear();
    }

    static ReplicaSettings settings(
            int maxUncommittedCommands,
            long maxUncommittedBytes,
            int maxEventBytes,
            int maxAnswerBytes,
            long snapshotAfterBytes) {
        return new ReplicaSettings(
                maxUncommittedCommands,
                maxUncommittedBytes,
                maxEventBytes,
                maxAnswerBytes,
                snapshotAfterBytes,
                Duration.ofMinutes(1),
                10);
    }

    /** Delivers local replies to their recipient, as a proxy does. */
    private CommandResults deliverLocalReplies(CommandResults results) {
        List<CommandResult> rest = new ArrayList<>();
        for (CommandResult answer : results.results()) {
            if (answer instanceof RepliedLocally here) {
                asker.getRef().tell((String) here.reply());
                rest.add(new Done(here.number(), here.attempt()));
            } else {
                rest.add(answer);
            }
        }
        return new CommandResults(rest, results.appliedIndex());
    }

    /** Returns a snapshot of {@code state} and {@code sessions} without metadata, as version 0.1 writes it. */
    public SnapshotBytes snapshotOf(byte[] sessions, Object state) {
        Output output = new Output(256, -1);
        output.writeBytes(sessions);
        try {
            codec.append(state, output);
        } catch (ValueCodec.CodecException e) {
            throw new AssertionError(e);
        }
        codec.takeSchemas();
        return new SnapshotBytes.Held(ByteString.fromArray(output.toBytes()));
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
    }

    /** Makes this node the leader. Its no-op entry is in the log, but not committed. */
    public ReplicaHarness lead(long newTerm, EntryBatch... uncommitted) {
        term = newTerm;
        List<EntryBatch> all = new ArrayList<>(List.of(uncommitted));
        nextIndex += all.stream().mapToLong(batch -> batch.payloads().count()).sum();
        all.add(noOp());
        notices.tell(new LeadershipGained(term, all));
        return this;
    }

    EntryBatch noOp() {
        return new EntryBatch(new LogPosition(term, nextIndex++), Payloads.single(EntryKind.NO_OP, new byte[0]));
    }

    /** Returns an entry with the event for {@code word}, at the next index and in {@code ofTerm}. */
    public EntryBatch entryOf(long ofTerm, String word) throws CodecException {
        return entryOf(ofTerm, word, Optional.empty());
    }

    /** Also stores the serialized reply in the entry. */
    EntryBatch entryOf(long ofTerm, String word, Optional<byte[]> reply) throws CodecException {
        BatchHeader header = new BatchHeader(SESSION, ofTerm, 1, nextNumber, firstUnanswered, false);
        CommandOrigin origin = new CommandOrigin(mailbox, header, nextNumber++, Optional.empty(), false, Handling.NONE);
        acknowledgeAll();
        Output body = new Output(64, -1);
        CommandEntry.of(origin, TIME_MILLIS, reply, false).write(body);
        codec.append(new Words.Said(word), body);
        return new EntryBatch(new LogPosition(ofTerm, nextIndex++), Payloads.single(EntryKind.EVENTS, body.toBytes()));
    }

    void loseLeadership() {
        notices.tell(new LeaderChanged(term + 1, Optional.of(new NodeId("b"))));
    }

    public void committed(EntryBatch... batches) {
        notices.tell(new Committed(List.of(batches)));
    }

    /** Returns the replica's next proposal as a batch of the current term. */
    EntryBatch proposed() {
        Propose propose = raft.expectMessageClass(Propose.class, TIMEOUT);
        assertEquals(term, propose.term());
        EntryBatch batch = new EntryBatch(new LogPosition(term, nextIndex), propose.payloads());
        nextIndex += propose.payloads().count();
        return batch;
    }

    /** Sends commands as a local proxy does, and returns the number of the first. */
    long sendLocal(Words.Command... commands) {
        return sent(new LocalCommands(List.of((Object[]) commands)));
    }

    /** Sends commands as a remote proxy does. */
    long sendRemote(Words.Command... commands) throws CodecException {
        byte[] bytes = codec.write(Arrays.asList(commands));
        return sent(new SerializedCommands(commands.length, ByteString.fromArray(bytes)));
    }

    /** Sends {@code payload} as the next message, and returns the number of its first command. */
    long sent(ReplicaInput.CommandPayload payload) {
        long number = nextNumber;
        nextNumber += payload.count();
        send(payload, number, false);
        return number;
    }

    /** Resends a command under its existing number. */
    void resend(long number, Words.Command command) throws CodecException {
        byte[] bytes = codec.write(List.of(command));
        send(new SerializedCommands(1, ByteString.fromArray(bytes)), number, true);
    }

    /** Sends local commands under the given numbers. */
    void sendNumbered(long firstNumber, boolean isRetry, Words.Command... commands) {
        send(new LocalCommands(List.of((Object[]) commands)), firstNumber, isRetry);
    }

    /** Makes the next batch report that all earlier commands are complete. */
    void acknowledgeAll() {
        firstUnanswered = nextNumber;
    }

    /** Sends a command under the attempt of the previous message. */
    void sendStale(Words.Command command) {
        nextAttempt--;
        sendLocal(command);
    }

    /** Sends a command in another session. */
    void inSession(long session, Words.Command command) {
        BatchHeader header = new BatchHeader(session, term, nextAttempt++, 1, 1, false);
        replica.tell(new CommandBatch(mailbox, header, new LocalCommands(List.of(command))));
    }

    private void send(ReplicaInput.CommandPayload payload, long number, boolean resend) {
        BatchHeader header = new BatchHeader(
                SESSION,
                term,
                nextAttempt++,
                number,
                Math.min(number, firstUnanswered),
                resend,
                acknowledges,
                acknowledges,
                BatchHeader.NO_MARK);
        replica.tell(new CommandBatch(mailbox, header, payload));
    }

    public Words.Say say(String word) {
        return new Words.Say(word, asker.getRef());
    }

    public Words.Recall recall() {
        return new Words.Recall(asker.getRef());
    }

    String reply() {
        return asker.receiveMessage(TIMEOUT);
    }

    /** Returns the results in the next message to the proxy. */
    List<CommandResult> results() {
        return proxy.expectMessageClass(CommandResults.class, TIMEOUT).results();
    }

    /** Waits until the replica has processed all earlier messages. */
    LeaderInfo awaitProcessed() {
        TestProbe<ProxyInput> question = kit.createTestProbe();
        replica.tell(new GetLeader(question.getRef()));
        return question.expectMessageClass(LeaderInfo.class, TIMEOUT);
    }

    /** Consumes {@code messages} result messages, then asserts that nothing else was sent. */
    void assertNoMessagesAfterResults(int messages) {
        for (int i = 0; i < messages; i++) {
            results();
        }
        assertNoMessages();
    }

    /** Asserts that neither the caller nor the proxy has received anything. */
    public void assertNoMessages() {
        awaitProcessed();
        asker.expectNoMessage(MOMENT);
        proxy.expectNoMessage(MOMENT);
    }

    /** Starts a snapshot whatever the size of the log, as the end of a migration does. */
    void forceSnapshot() {
        replica.tell(new ReplicaInput.RunTask(() -> started.join().snapshots.takeSoon()));
    }

    /** Runs {@code task} on the replica's thread, after all earlier notices. */
    public void withReleaseChecks(Consumer<ReleaseChecks<?>> task) {
        replica.tell(new ReplicaInput.RunTask(() -> task.accept(started.join().release)));
    }
}
