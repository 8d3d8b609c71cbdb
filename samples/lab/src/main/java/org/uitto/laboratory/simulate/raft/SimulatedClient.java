package org.uitto.laboratory.simulate.raft;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.history.History;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.support.ValueFormatter;
import org.uitto.testkit.internal.world.World;

/** A client of the register store. It sends one operation at a time through a proxy, and records the results. */
public final class SimulatedClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A read chooses its consistency level by a random number; below this one, it is sent like a write. */
    private static final int BY_READ_INDEX = 5;

    /** From this number on, it is a lease read. */
    private static final int BY_LEASE = 10;

    private final World world;
    private final ActorSystem<?> system;
    private final String name;
    private final ActorRef<Object> proxy;
    private final History<RegisterModel.Input, String> history;
    private final BooleanSupplier isRunning;
    private final SeededRandom random;
    private final SeededRandom levels;
    private final IntFunction<Workload> workloads;
    private Workload workload;
    private final Map<String, String> lastSeen = new HashMap<>();
    /** The time at which this client learned that a key no longer has a value, by key and value. */
    private final Map<String, Long> overwritten = new HashMap<>();

    private RandomPlan plan = RandomPlan.of(0);
    private Story story = new Story(List.of());
    private int number;
    private int generation;
    private int turnCount;
    private String requestText = "";
    private int okCount;
    private long sentAtNanos;
    private boolean isWaiting;
    private boolean hasReply;

    /** The level of all reads; 0 for a random one. */
    private int onlyLevel;

    /**
     * Creates a client.
     *
     * @param workloads gives the workload of each generation, from 0; a new generation starts after each unknown
     *     outcome
     */
    public SimulatedClient(
            World world,
            ActorSystem<?> system,
            String name,
            ActorRef<Object> proxy,
            History<RegisterModel.Input, String> history,
            IntFunction<Workload> workloads,
            BooleanSupplier isRunning) {
        this.world = world;
        this.system = system;
        this.name = name;
        this.proxy = proxy;
        this.history = history;
        this.isRunning = isRunning;
        this.random = world.random("client " + name);
        this.levels = world.random("levels of reads of " + name);
        this.workloads = workloads;
        this.workload = workloads.apply(0);
    }

    /** Makes the client use only lease reads, so that it learns of a new leader as late as possible. */
    public SimulatedClient readingByLease() {
        onlyLevel = BY_LEASE;
        return this;
    }

    /** Makes the client use only linearizable reads, which a follower in its process confirms together with the leader. */
    public SimulatedClient readingByReadIndex() {
        onlyLevel = BY_READ_INDEX;
        return this;
    }

    /**
     * Makes the client follow {@code newPlan} as client {@code newNumber}, and record its operations in
     * {@code newStory}.
     */
    SimulatedClient following(RandomPlan newPlan, int newNumber, Story newStory) {
        plan = newPlan;
        number = newNumber;
        story = newStory;
        return this;
    }

    /** Returns the number of operations that returned a result. */
    int okCount() {
        return okCount;
    }

    /**
     * Returns whether the client has no more operations, and got a reply to its last one if that was sent after
     * {@code healedAtNanos}.
     */
    boolean isFinished(long healedAtNanos) {
        return plan.isFinished(number, turnCount) && !isWaiting && (hasReply || sentAtNanos < healedAtNanos);
    }

    /** Sends the next operation. Further ones follow, each after a pause, for as long as the client is running. */
    public void next() {
        if (!isRunning.getAsBoolean() || plan.isFinished(number, turnCount)) {
            return;
        }
        Runnable operation = nextOperation();
        long waitNanos = plan.waitNanos(number, turnCount, world.nowNanos());
        if (waitNanos == 0) {
            operation.run();
        } else if (waitNanos == RandomPlan.NEVER) {
            scheduleNext();
        } else {
            isWaiting = true;
            world.after(waitNanos, operation);
        }
    }

    private Runnable nextOperation() {
        RegisterModel.Input input =
                workload.nextInput(random, name, ++turnCount, key -> lastSeen.getOrDefault(key, RegisterModel.ABSENT));
        requestText = ValueFormatter.text(input);
        int level = input instanceof RegisterModel.Get ? (onlyLevel > 0 ? onlyLevel : levels.below(13)) : 0;
        if (level < BY_READ_INDEX) {
            return () -> ask(input, replyTo -> new ReplicatedRegisters.Execute(input, replyTo));
        } else if (level < 8) {
            return () -> ask(input, replyTo -> read(Consistency.linearizable(), input, replyTo));
        } else if (level >= BY_LEASE) {
            return () -> ask(input, replyTo -> read(Consistency.lease(), input, replyTo));
        } else if (level == 8) {
            return () -> readAfterToken((RegisterModel.Get) input);
        }
        Duration atMost = Duration.ofMillis(levels.between(0, 1_000));
        return () -> readStale((RegisterModel.Get) input, atMost);
    }

    /** Sends a linearizable operation, and records it in the history. */
    private void ask(RegisterModel.Input input, Function<ActorRef<String>, Object> message) {
        History<RegisterModel.Input, String>.Call call = history.call(name + "-" + generation, input);
        this.<String>send(message, (result, failure) -> {
            recordOutcome(call, input, result, failure);
            scheduleNext();
        });
    }

    private static ReadOnlyRequest read(Consistency consistency, RegisterModel.Input input, ActorRef<String> replyTo) {
        return new ReadOnlyRequest(consistency, new ReplicatedRegisters.Execute(input, replyTo));
    }

    private <T> void send(
            Function<ActorRef<T>, Object> message, BiConsumer<@Nullable T, @Nullable Throwable> onComplete) {
        isWaiting = true;
        sentAtNanos = world.nowNanos();
        story.note(sentAtNanos, Story.Kind.NOTE, name, "sends " + requestText);
        AskPattern.<Object, T>ask(proxy, message::apply, TIMEOUT, system.scheduler())
                .whenCompleteAsync( // Plain whenComplete would run on the JVM's common pool.
                        (result, failure) -> {
                            isWaiting = false;
                            hasReply = result != null;
                            story.note(world.nowNanos(), Story.Kind.NOTE, name, describe(result));
                            onComplete.accept(result, failure);
                        },
                        system.executionContext());
    }

    private static String describe(@Nullable Object result) {
        return result == null ? "gets no reply" : "receives \"" + result + "\"";
    }

    private void scheduleNext() {
        world.after(Duration.ofMillis(random.between(0, workload.maxPauseMillis())), this::next);
    }

    /** A read after a token must not return a value that this client knew to be overwritten before it got the token. */
    private void readAfterToken(RegisterModel.Get get) {
        this.<ReadToken>send(ProxyInput.GetToken::new, (token, _) -> {
            if (token == null) {
                scheduleNext();
            } else {
                long knownAtNanos = world.nowNanos();
                readNoOlder(get, Consistency.after(token), knownAtNanos);
            }
        });
    }

    /**
     * A stale read must not return a value that this client knew to be overwritten before the bound, with a margin for
     * slow clocks.
     */
    private void readStale(RegisterModel.Get get, Duration atMost) {
        readNoOlder(get, Consistency.boundedStale(atMost), world.nowNanos() - 3 * atMost.toNanos());
    }

    private void readNoOlder(RegisterModel.Get get, Consistency consistency, long knownAtNanos) {
        this.<String>send(replyTo -> read(consistency, get, replyTo), (result, _) -> {
            Long overwrittenAtNanos = result == null ? null : overwritten.get(get.key() + " " + result);
            if (overwrittenAtNanos != null && overwrittenAtNanos < knownAtNanos) {
                world.fail(new AssertionError(name + " read the stale value " + result + " of " + get.key() + " with "
                        + consistency + ", although it knew at " + overwrittenAtNanos
                        + " ns that the value was overwritten"));
            }
            scheduleNext();
        });
    }

    private void recordOutcome(
            History<RegisterModel.Input, String>.Call call,
            RegisterModel.Input input,
            @Nullable String result,
            @Nullable Throwable failure) {
        if (result != null) {
            okCount++;
            remember(input, result);
            call.ok(result);
        } else if (failure instanceof ReplicationException known && known.isWithoutEffect()) {
            call.fail();
        } else {
            call.unknown();
            generation++; // A client has one operation in flight at most, so after an unknown outcome it continues
            // under a new name.
            workload = workloads.apply(generation);
        }
    }

    private void remember(RegisterModel.Input input, String result) {
        if (!(input instanceof RegisterModel.Cas cas)) {
            remember(input.key(), result);
        } else if (result.equals(RegisterModel.SET)) {
            remember(cas.key(), cas.value());
        }
    }

    /** An overwritten value never returns, but a key may become absent again. */
    private void remember(String key, String value) {
        String before = lastSeen.put(key, value);
        if (before != null && !before.equals(value) && !before.equals(RegisterModel.ABSENT)) {
            overwritten.put(key + " " + before, world.nowNanos());
        }
    }
}
