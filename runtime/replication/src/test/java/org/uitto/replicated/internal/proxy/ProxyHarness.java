package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.util.ByteString;
import org.uitto.ManualScheduler;
import org.uitto.log.Lineage;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.proxy.Proxy.ProxySetup;
import org.uitto.replicated.internal.replica.Words;

/**
 * Runs a proxy in virtual time. The test acts as its callers, as the replicas at x, y and z, and as a replica at w that
 * the proxy does not know.
 */
final class ProxyHarness implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final ProxySettings SETTINGS = new ProxySettings(
            10,
            3,
            1_000,
            500,
            2,
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Duration.ofSeconds(4),
            Duration.ofSeconds(20));

    final ActorTestKit kit = ActorTestKit.create(
            ManualScheduler.config().withFallback(Words.registrations()).withFallback(ConfigFactory.load()));
    final ManualScheduler time = ManualScheduler.of(kit.system());
    final ActorRef<Object> proxy;
    final ActorRef<ProxyInput> inbox;
    final ValueCodec codec = new ValueCodec(kit.system());

    private final Map<String, ActorRef<ReplicaInput>> replicas = new LinkedHashMap<>();
    private final Map<String, BlockingQueue<ReplicaInput>> received = new LinkedHashMap<>();
    private final List<ActorRef<Object>> actors = new ArrayList<>();
    private final AtomicLong processedCount = new AtomicLong();
    private volatile long sessionOnOffer = 70;
    private final AtomicLong nowNanos =
            new AtomicLong(-7_000_000_000L); // The origin is arbitrary, and may be negative.

    /** The number of session requests that are answered as by a leader of term 1 that does not serve yet. */
    final AtomicInteger sessionRefusals = new AtomicInteger();

    /** Whether the replicas are in the proxy's process. */
    volatile boolean isLocal;

    /** The history of the replica on the proxy's node. */
    volatile int localHistory = Lineage.NO_ID;

    /** The address of the proxy's node; empty for a client. */
    volatile Optional<String> own = Optional.empty();

    ProxyHarness(boolean local) {
        isLocal = local;
        List.of("x", "y", "z", "w").forEach(this::addReplica);
        KnownAddresses contacts = new KnownAddresses(List.of("x", "y", "z"), List::of);
        ReplicaLocator locator = new ReplicaLocator() {
            @Override
            public List<String> contacts() {
                return contacts.all();
            }

            @Override
            public void learn(List<String> members) {
                contacts.learn(members);
            }

            @Override
            public ActorRef<ReplicaInput> at(String contact) {
                return Objects.requireNonNull(replicas.get(contact));
            }

            @Override
            public boolean isLocal(ActorRef<ReplicaInput> replica) {
                return isLocal;
            }

            @Override
            public Optional<String> own() {
                return own;
            }

            @Override
            public int localHistory() {
                return localHistory;
            }
        };
        ProxySetup setup = new ProxySetup("words", locator, SETTINGS, nowNanos::get, new ProxyLimits(nowNanos::get));
        this.proxy = spawn(Proxy.create(setup));
        this.inbox = proxy.unsafeUpcast().narrow();
    }

    private ActorRef<Object> spawn(Behavior<Object> behavior) {
        ActorRef<Object> actor = kit.spawn(Behaviors.intercept(Fence::new, behavior));
        actors.add(actor);
        return actor;
    }

    /** Intercepts {@link Passed}, so that the actor never sees it, and counts all other messages. */
    private final class Fence extends BehaviorInterceptor<Object, Object> {
        Fence() {
            super(Object.class);
        }

        @Override
        public Behavior<Object> aroundReceive(
                TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
            if (message instanceof Passed passed) {
                passed.done().countDown();
                return Behaviors.same();
            }
            Behavior<Object> next = target.apply(context, message);
            processedCount.incrementAndGet();
            return next;
        }
    }

    private record Passed(CountDownLatch done) {}

    /** Waits until the proxy and the replicas have processed all earlier messages, and all that those have caused. */
    void awaitProcessed() {
        long before;
        do {
            before = processedCount.get();
            awaitQueuedMessages();
        } while (processedCount.get() != before);
    }

    private void awaitQueuedMessages() {
        CountDownLatch done = new CountDownLatch(actors.size());
        actors.forEach(actor -> actor.tell(new Passed(done)));
        try {
            assertTrue(done.await(60, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
    }

    private void addReplica(String contact) {
        BlockingQueue<ReplicaInput> inputs = new LinkedBlockingQueue<>();
        received.put(contact, inputs);
        ActorRef<Object> replica = spawn(Behaviors.receiveMessage(input -> {
            if (input instanceof OpenSession request) {
                request.proxy()
                        .tell(
                                sessionRefusals.getAndDecrement() > 0
                                        ? new LeaderInfo(1, Optional.empty(), List.of())
                                        : new SessionOpened(sessionOnOffer));
            } else {
                inputs.add((ReplicaInput) input);
            }
            return Behaviors.same();
        }));
        replicas.put(contact, replica.narrow());
    }

    /** Sets the session id that is returned for later requests. */
    void offer(long session) {
        sessionOnOffer = session;
    }

    private BlockingQueue<ReplicaInput> receivedAt(String contact) {
        return Objects.requireNonNull(received.get(contact));
    }

    private ReplicaInput nextAt(String contact) {
        try {
            ReplicaInput input = receivedAt(contact).poll(60, TimeUnit.SECONDS);
            return Objects.requireNonNull(input, () -> "Nothing came to " + contact);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Advances the time in steps of one second. */
    void advance(Duration duration) {
        for (long seconds = 0; seconds < duration.toSeconds(); seconds++) {
            awaitProcessed();
            nowNanos.addAndGet(1_000_000_000);
            time.advance(Duration.ofSeconds(1));
            awaitProcessed();
        }
    }

    CompletableFuture<String> ask(Function<ActorRef<String>, Object> command) {
        return AskPattern.<Object, String>ask(proxy, command::apply, Duration.ofDays(1), kit.scheduler())
                .toCompletableFuture();
    }

    CompletableFuture<String> say(String word) {
        return ask(replyTo -> new Words.Say(word, replyTo));
    }

    /** Sends a word without waiting for the reply. */
    void tell(String word) {
        proxy.tell(new Words.Say(word, kit.<String>createTestProbe().getRef()));
    }

    CompletableFuture<String> read(Consistency consistency) {
        return ask(replyTo -> new ReadOnlyRequest(consistency, new Words.Recall(replyTo)));
    }

    /** Sends a read without waiting for the reply. */
    void tellRead(Consistency consistency) {
        proxy.tell(new ReadOnlyRequest(
                consistency, new Words.Recall(kit.<String>createTestProbe().getRef())));
    }

    /** Returns the next reads that reach {@code contact}, skipping leader queries. */
    ReadBatch readsAt(String contact) {
        while (true) {
            ReplicaInput input = nextAt(contact);
            if (input instanceof ReadBatch reads) {
                return reads;
            }
        }
    }

    /** Returns the next read index request that reaches {@code contact}, skipping leader queries. */
    GetReadIndex indexAskedAt(String contact) {
        while (true) {
            ReplicaInput input = nextAt(contact);
            if (input instanceof GetReadIndex question) {
                return question;
            }
        }
    }

    void answer(ReadBatch reads, String value) {
        List<CommandResult> all = new ArrayList<>();
        for (int i = 0; i < reads.payload().count(); i++) {
            all.add(new RepliedLocally(reads.firstNumber() + i, reads.attempt(), value));
        }
        inbox.tell(new ReadResults(all, 0, Lineage.UNKNOWN));
    }

    void announceLeader(long term, String contact) {
        inbox.tell(
                new LeaderInfo(term, Optional.of(contact), List.of(), false, Optional.empty(), ProtocolVersion.OLDEST));
    }

    /** Asserts that the replica at {@code contact} received a leader query. */
    void assertAsked(String contact) {
        assertInstanceOf(GetLeader.class, nextAt(contact));
    }

    /** Counts the leader queries at {@code contact} that {@link #assertAsked} has not consumed. */
    long leaderQueriesAt(String contact) {
        awaitProcessed();
        return receivedAt(contact).stream().filter(GetLeader.class::isInstance).count();
    }

    /** Returns the next commands that reach {@code contact}, skipping leader queries. */
    CommandBatch batchAt(String contact) {
        while (true) {
            ReplicaInput input = nextAt(contact);
            if (input instanceof CommandBatch batch) {
                return batch;
            }
        }
    }

    static List<String> words(CommandBatch batch) {
        List<String> words = new ArrayList<>();
        for (Object command : ((LocalCommands) batch.payload()).commands()) {
            words.add(command instanceof Words.Say say ? say.word() : "?");
        }
        return words;
    }

    /** The number of a batch's first command. */
    static long first(CommandBatch batch) {
        return batch.header().firstNumber();
    }

    /** Returns a failure, without effect, of the first command of {@code batch} in that attempt. */
    static Failed failed(CommandBatch batch, Failure failure, String message) {
        return new Failed(first(batch), batch.header().attempt(), failure, message);
    }

    void answer(CommandResult... answers) {
        inbox.tell(new CommandResults(List.of(answers), 0));
    }

    /** Refuses every command of {@code batch}, as a follower does. */
    void refuse(CommandBatch batch) {
        List<CommandResult> refusals = new ArrayList<>();
        for (int i = 0; i < words(batch).size(); i++) {
            refusals.add(new Failed(first(batch) + i, batch.header().attempt(), Failure.NOT_LEADER, "not here"));
        }
        inbox.tell(new CommandResults(refusals, 0));
    }

    Replied replied(long number, String value) throws ValueCodec.CodecException {
        return new Replied(number, CommandResult.ANY_ATTEMPT, ByteString.fromArray(codec.write(List.of(value))));
    }

    /** Returns the reply to a read-only command of {@code batch}. */
    Replied read(CommandBatch batch, String value) throws ValueCodec.CodecException {
        return new Replied(first(batch), batch.header().attempt(), ByteString.fromArray(codec.write(List.of(value))));
    }

    /** Asserts that no commands have reached {@code contact}. */
    void assertNothingSentTo(String contact) {
        awaitProcessed();
        assertFalse(receivedAt(contact).stream().anyMatch(CommandBatch.class::isInstance));
    }

    static <T extends ReplicationException> T failure(Class<T> type, CompletableFuture<String> ask) {
        ExecutionException failed = assertThrows(ExecutionException.class, () -> ask.get(60, TimeUnit.SECONDS));
        return assertInstanceOf(type, failed.getCause());
    }

    static void assertReply(String expected, CompletableFuture<String> ask) throws Exception {
        assertEquals(expected, ask.get(60, TimeUnit.SECONDS));
    }
}
