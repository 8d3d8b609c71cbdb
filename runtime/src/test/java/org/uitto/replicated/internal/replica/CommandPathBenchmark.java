package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.Payloads;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.proxy.CommandPacker;
import org.uitto.replicated.internal.proxy.PendingCommand;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.replicated.internal.proxy.ReplyHandler;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.LeaderTermState;
import org.uitto.replicated.internal.state.LeaderTermState.LeadershipSetup;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * Measures the CPU cost of a command of 100 characters, in nanoseconds per command, excluding network, disk and thread
 * handoffs.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class CommandPathBenchmark {
    private static final int BATCH = 256;
    private static final long TIME_MILLIS = 1_000_000;
    private static final long SESSION = 1;
    private static final Duration LONG = Duration.ofHours(1);

    /** Counts its commands. */
    private static final class Tally extends ReplicatedBehavior<Words.Say, Words.Said, Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Words.Say, Words.Said, Long> commandHandler() {
            return (_, say) -> Effect().persist(new Words.Said(say.word())).thenReply(say.replyTo(), _ -> "said");
        }

        @Override
        protected EventHandler<Long, Words.Said> eventHandler() {
            return (count, _) -> count + 1;
        }
    }

    private final ActorTestKit kit = ActorTestKit.create(Words.registrations().withFallback(ConfigFactory.load()));
    private final ActorRef<String> asker = kit.<String>createTestProbe().getRef();
    private final ActorRef<ProxyInput> proxy = kit.<ProxyInput>createTestProbe().getRef();
    private final ValueCodec codec = new ValueCodec(kit.system());
    private final AskHome home = AskHome.of(asker);
    private final CommandPacker packer = new CommandPacker(
            codec, home, new ProxySettings(BATCH, BATCH, 1 << 20, 1 << 20, 1, LONG, LONG, LONG, LONG), (_, failure) -> {
                throw new AssertionError(failure);
            });
    private final ActorContext<ReplicaInput> context = stubContext();
    private final StateMachine<Words.Say, Words.Said, Long> machine = StateMachineDefinition.of(new Tally())
            .create(StateMachineContext.standalone(kit.system(), () -> TIME_MILLIS));
    private final Words.Say command = new Words.Say("w".repeat(100), asker);
    private final EntryBatch opening = new EntryBatch(
            new LogPosition(1, SESSION),
            Payloads.single(
                    EntryKind.SESSION_OPENED,
                    new SessionEntry(TIME_MILLIS, 60_000, 10, ProxyAddress.NO_OWNER).toBytes()));
    private final byte[] packed =
            ((SerializedCommands) packBatch().payload()).bytes().toArrayUnsafe();
    private final EntryBatch entries = new EntryBatch(new LogPosition(1, SESSION + 1), handleBatch());

    @TearDown
    public void stop() {
        kit.shutdownTestKit();
    }

    /** At the client: commands to bytes. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Object pack() {
        return packBatch();
    }

    private CommandPacker.Packed packBatch() {
        ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();
        for (int i = 0; i < BATCH; i++) {
            waiting.add(new PendingCommand(command, ReplyHandler.of(command, (_, _) -> {}), 0));
        }
        return packer.serialized(waiting).orElseThrow();
    }

    /** At the leader: bytes to commands. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Object unpack() {
        codec.beginBatch();
        try {
            return codec.readCommands(
                    new Input(packed), BATCH, ClassShapes.NONE, home); // The schemas of their classes follow them.
        } finally {
            codec.endBatch();
        }
    }

    /** At the leader: commands to events, replies and entries. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Object handle() {
        return handleBatch();
    }

    /** Returns the context of an actor that ignores all messages. */
    private ActorContext<ReplicaInput> stubContext() {
        CompletableFuture<ActorContext<ReplicaInput>> context = new CompletableFuture<>();
        kit.spawn(Behaviors.<ReplicaInput>setup(given -> {
            context.complete(given);
            return Behaviors.ignore();
        }));
        return context.join();
    }

    private Payloads handleBatch() {
        Sessions sessions = new Sessions();
        sessions.open(SESSION, new SessionEntry(TIME_MILLIS, 60_000, 10, ProxyAddress.NO_OWNER));
        ReplicaSettings settings = new ReplicaSettings(BATCH, 1 << 30, 1 << 20, 1 << 20, Long.MAX_VALUE, LONG, 10);
        LeaderTermState<Words.Say, Words.Said, Long> leadership = new LeaderTermState<>(
                1,
                new SpeculativeState<>(0L, TIME_MILLIS, Lineage.UNKNOWN),
                machine,
                new LeadershipSetup(
                        EntityAddressing.NONE,
                        codec,
                        settings,
                        sessions,
                        () -> SESSION,
                        new ReplyBatcher(
                                1 << 20,
                                answers -> {
                                    throw new AssertionError(answers);
                                },
                                () -> {},
                                (to, results, _) -> to.tell(results)),
                        () -> TIME_MILLIS,
                        context,
                        new EventAndReplySizeLimits(settings, LargeMessages.get(kit.system())),
                        null,
                        Optional::empty,
                        (_, _) -> true));
        BatchHeader header = new BatchHeader(SESSION, 1, 1, 1, 1, false);
        LeaderSession session = Objects.requireNonNull(leadership.admit(
                new ReplicaInput.CommandBatch(proxy, header, new ReplicaInput.LocalCommands(List.of(command)))));
        leadership.beginBatch();
        codec.beginBatch();
        try {
            for (int i = 0; i < BATCH; i++) {
                leadership.handle(
                        session,
                        new CommandOrigin(proxy, header, 1 + i, ReplyTargets.of(command), false, Handling.NONE),
                        command);
            }
        } finally {
            codec.endBatch();
        }
        return leadership.takeProposals().orElseThrow();
    }

    /** At a follower: committed entries to state. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Object apply() throws CodecException {
        CommittedState<Words.Said, Long> applied = new CommittedState<>(machine, EntityAddressing.NONE, codec, _ -> {});
        applied.apply(opening, null);
        applied.apply(entries, null);
        return Optional.of(applied.state()).filter(count -> count == BATCH).orElseThrow();
    }
}
