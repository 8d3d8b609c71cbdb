package org.uitto.laboratory.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.samples.counter.Counter;

/**
 * A counter client that pipelines reads and additions, and checks that they take effect in the order sent. A
 * linearizability check cannot do that, because it allows any order of concurrent commands. Other clients may use the
 * counter too, provided that none decreases it. Thread-safe.
 */
public final class OrderCheckingClient {
    /**
     * The result for a sequence of commands.
     *
     * @param checked the number of replies
     * @param lastValue the value in the last reply
     * @param violation describes the first reply that contradicts the order
     */
    public record Result(long checked, long lastValue, Optional<String> violation) {
        /** The result for no commands. */
        public static final Result EMPTY = new Result(0, 0, Optional.empty());

        /** Appends a command that added {@code amount}, which is 0 for a read, and returned {@code value}. */
        public Result then(long amount, long value) {
            if (violation.isPresent() || value - amount >= lastValue) {
                return new Result(checked + 1, value, violation);
            }
            return new Result(
                    checked + 1,
                    value,
                    Optional.of("commands were reordered: one returned " + lastValue
                            + ", but a later one of the same sender found the counter at " + (value - amount)));
        }
    }

    private final ActorSystem<?> system;
    private final ActorRef<Counter.Command> counter;
    private final Duration timeout;
    private CompletableFuture<Result> result = CompletableFuture.completedFuture(Result.EMPTY);

    /** Creates a client that waits up to {@code timeout} for each reply. */
    public OrderCheckingClient(ActorSystem<?> system, Duration timeout) {
        this.system = system;
        this.counter = Raft.get(system).ref(Counter.Command.class, Counter.NAME);
        this.timeout = timeout;
    }

    /** Sends a read and, without waiting, an addition of a positive {@code amount}. Returns the addition's reply. */
    public synchronized CompletionStage<Counter.Value> readAndAdd(long amount) {
        check(0, read());
        CompletionStage<Counter.Value> added =
                AskPattern.ask(counter, replyTo -> new Counter.Add(amount, replyTo), timeout, system.scheduler());
        check(amount, added);
        return added;
    }

    /** Reads the counter, without checking the reply. */
    public CompletionStage<Counter.Value> read() {
        return AskPattern.ask(counter, Counter.Get::new, timeout, system.scheduler());
    }

    private void check(long amount, CompletionStage<Counter.Value> reply) {
        result = result.thenCombine(
                reply.handle((value, _) -> Optional.ofNullable(value)),
                (before, value) ->
                        value.map(found -> before.then(amount, found.value())).orElse(before));
    }

    /** Waits for the commands sent so far, and returns the result for those that did not fail. */
    public synchronized Result awaitResult() {
        return result.join();
    }
}
