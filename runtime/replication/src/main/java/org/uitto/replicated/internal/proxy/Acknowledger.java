package org.uitto.replicated.internal.proxy;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.RemoteFlush;
import org.uitto.replicated.internal.protocol.ReplicaInput.Acknowledgement;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/** Tells the leader, on request, how far a proxy has delivered its replies. Not thread-safe. */
final class Acknowledger {

    private final ActorContext<?> context;
    private final CommandQueue commands;

    /** The other actor systems to which replies were forwarded since the last acknowledgement. */
    private final Set<Address> forwardedTo = new HashSet<>();

    /** Those whose last flush has timed out. No acknowledgement waits for them. */
    private final Set<Address> unreachable = ConcurrentHashMap.newKeySet();

    private CompletableFuture<Void> flushed = CompletableFuture.completedFuture(null);
    private @Nullable RequestAcknowledgement latest;
    private long acknowledged;
    private long completedCount;

    Acknowledger(ActorContext<?> context, CommandQueue commands) {
        this.context = context;
        this.commands = commands;
    }

    /** Records that a reply has been sent to {@code recipient}. */
    void onReplied(ActorRef<?> recipient) {
        if (ReplyTargets.observesOrder(recipient) && recipient.path().address().hasGlobalScope()) {
            forwardedTo.add(recipient.path().address());
        }
    }

    void onRequest(RequestAcknowledgement request) {
        if (latest == null || latest.term() != request.term() || latest.number() < request.number()) {
            latest = request;
        }
        acknowledge(request);
    }

    /** Reports progress that the leader waits for. Called after commands may have left the queue. */
    void check() {
        if (latest != null
                && acknowledged <= latest.number()
                && (commands.firstUnanswered() > acknowledged || commands.completedCount() != completedCount)) {
            acknowledge(latest);
        }
    }

    /** Reports the final progress, so that the leader does not wait for a proxy that has shut down. */
    void close() {
        if (latest != null) {
            acknowledge(latest);
        }
    }

    private void acknowledge(RequestAcknowledgement request) {
        acknowledged = commands.firstUnanswered();
        completedCount = commands.completedCount();

        for (Address address : forwardedTo) {
            CompletableFuture<Boolean> flush = RemoteFlush.start(context, address)
                    .thenApply(hasArrived -> hasArrived ? unreachable.remove(address) : unreachable.add(address));
            flushed = unreachable.contains(address) ? flushed : CompletableFuture.allOf(flushed, flush);
        }
        forwardedTo.clear();
        Acknowledgement acknowledgement = commands.acknowledgementFor(request.session());
        commands.leaderOf(request.term()).ifPresent(leader -> {
            var _ = flushed.thenRun(() -> leader.tell(acknowledgement));
        });
    }
}
