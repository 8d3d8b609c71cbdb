package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.replicated.ReplicatedFlow;

/** Writes one payload repeatedly through an order-preserving stream with backpressure. */
final class StreamLoad implements LoadGenerator {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final ActorRef<AppendLog.Command> ledger;
    private final byte[] payload;
    private final ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener;
    private final Queue<Long> sentNanos = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private @Nullable UniqueKillSwitch source;

    StreamLoad(
            ActorSystem<?> system,
            ActorRef<AppendLog.Command> ledger,
            byte[] payload,
            ClosedLoopLoadGenerator.Listener<AppendLog.Total> listener) {
        this.system = system;
        this.ledger = ledger;
        this.payload = payload;
        this.listener = listener;
    }

    @Override
    public void start(int inFlight) {
        Pair<UniqueKillSwitch, java.util.concurrent.CompletionStage<Done>> running = Source.repeat(payload)
                .viaMat(KillSwitches.single(), Keep.right())
                .via(ReplicatedFlow.ask(ledger, inFlight, REPLY_TIMEOUT, this::append))
                .toMat(Sink.foreach(this::onReply), Keep.both())
                .run(system);
        source = running.first();
        running.second().whenComplete((_, failure) -> onTermination(failure));
    }

    private AppendLog.Command append(byte[] bytes, ActorRef<AppendLog.Total> replyTo) {
        sentNanos.add(System.nanoTime());
        return new AppendLog.Append(bytes, replyTo);
    }

    /** The flow emits replies in the order of its input. */
    private void onReply(AppendLog.Total reply) {
        listener.onReply(sentNanos.remove(), reply);
    }

    private void onTermination(@Nullable Throwable failure) {
        if (failure != null) {
            sentNanos.forEach(sent -> listener.onFailure(sent, failure));
        }
        drained.complete(null);
    }

    @Override
    public CompletableFuture<Void> stop() {
        if (source != null) {
            source.shutdown();
        }
        return drained;
    }
}
