package org.uitto.replicated.internal.protocol;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.FlushBeforeDeathWatchNotification;
import scala.concurrent.Promise;
import scala.concurrent.duration.FiniteDuration;

/** Waits until the messages that were sent to another actor system are in their recipients' mailboxes, on all of Artery's lanes. */
public final class RemoteFlush {

    private static final FiniteDuration TIMEOUT = FiniteDuration.create(1500, TimeUnit.MILLISECONDS);

    private RemoteFlush() {}

    /** Starts a flush, from the actor of {@code context}. The result is false after a timeout of 1.5 s. */
    public static CompletableFuture<Boolean> start(ActorContext<?> context, Address address) {
        CompletableFuture<Boolean> flushed = new CompletableFuture<>();
        ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(context.getSystem());
        if (system.provider() instanceof RemoteActorRefProvider remote
                && remote.transport() instanceof ArteryTransport artery) {
            var deadline = TIMEOUT.fromNow(); // Pekko reports a timeout as a success.
            Promise<Done> done = Promise.apply();
            done.future().onComplete(_ -> flushed.complete(deadline.hasTimeLeft()), context.getExecutionContext());
            Adapter.actorOf(
                    context,
                    FlushBeforeDeathWatchNotification.props(done, TIMEOUT, artery.association(address))
                            .withDispatcher(Adapter.toClassic(context).props().dispatcher()));
        } else {
            flushed.complete(true);
        }
        return flushed;
    }
}
