package org.uitto.laboratory.chaos;

import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.cluster.OrderCheckingClient;
import org.uitto.samples.counter.Counter;

/** Runs an {@link OrderCheckingClient} without pauses, so that it has commands in flight at every fault. */
final class OrderWorkload {
    /** The amount of each addition. The increments of {@link CounterClient} are counted in the digits below it. */
    static final long AMOUNT = 1_000_000_000;

    private static final int IN_FLIGHT = 4;

    private final OrderCheckingClient client;
    private final LoadGenerator load;

    OrderWorkload(ActorSystem<?> system) {
        OrderCheckingClient sender = new OrderCheckingClient(system, WorkloadClientThreads.REPLY_TIMEOUT);
        client = sender;
        load = new ClosedLoopLoadGenerator<Counter.Command, Counter.Value>(
                system, () -> sender.readAndAdd(AMOUNT), new ClosedLoopLoadGenerator.Listener<>() {});
    }

    void start() {
        load.start(IN_FLIGHT);
    }

    /** Stops the workload, waits for its commands, and returns the result. */
    PropertyCheckResult finish() {
        load.stop().join();
        OrderCheckingClient.Result result = client.awaitResult();
        return new PropertyCheckResult(
                "commands keep their order",
                result.violation().isEmpty() && result.checked() > 0,
                result.violation().orElse(result.checked() + " pipelined reads and additions"));
    }
}
