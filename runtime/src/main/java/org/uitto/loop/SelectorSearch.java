package org.uitto.loop;

import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.io.ChannelRegistry;
import org.apache.pekko.io.SelectionHandler;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.pattern.Patterns;

/**
 * Finds out at which selector Pekko waits for sockets, if its dispatcher is that of the event loop, and tells the loop. Loaded with each
 * actor system.
 *
 * <p>Pekko shows its selector to those channels only that are to be registered. So the search registers a {@linkplain Visitor channel} that
 * looks around and leaves. Of Pekko's internals it needs no more than the message for that; where that has changed, the loop
 * goes on without knowing the selector, with a thread besides.
 */
final class SelectorSearch extends AbstractExtensionId<Extension> implements ExtensionIdProvider {
    static final String DISPATCHER = "uitto.event-loop.selector";

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Override
    public SelectorSearch lookup() {
        return this;
    }

    @Override
    public Extension createExtension(ExtendedActorSystem system) {
        if (DISPATCHER.equals(system.settings().config().getString("pekko.io.tcp.selector-dispatcher"))
                && system.settings().config().getInt("pekko.io.tcp.nr-of-selectors") == 1) {
            EventLoopExecutor.loopOf(system.settings()).ifPresent(loop -> beginIfPossible(system, loop));
        }
        return new Extension() {};
    }

    private static void beginIfPossible(ExtendedActorSystem system, EventLoop loop) {
        try {
            begin(system, loop::share);
        } catch (LinkageError e) {
            system.log()
                    .warning(
                            "The event loop can't find the selector of this version of Pekko ({}), and a thread besides waits for sockets. "
                                    + "Nothing fails for that; config/cluster.conf has what leaves the event loop out.",
                            e.toString());
        }
    }

    private static void begin(ExtendedActorSystem system, Consumer<Selector> found) {
        ActorRef manager = Tcp.get(system).manager();
        ActorSelection selectors = system.actorSelection(manager.path().child("selectors"));
        Object visit = new SelectionHandler.WorkerForCommand(
                () -> "no room for one more channel",
                system.deadLetters(),
                registry -> Props.create(Seeker.class, () -> new Seeker(registry, new Visitor(found))));
        Patterns.ask(manager, new Identify(visit), PATIENCE) // Once it answers, it has its children.
                .thenRunAsync(() -> selectors.tell(visit, ActorRef.noSender()), Runnable::run);
    }

    /** Stands for the channel, as Pekko wants it; has nothing to do. */
    private static final class Seeker extends AbstractActor {
        Seeker(ChannelRegistry registry, Visitor visitor) {
            registry.register(visitor, 0, getSelf());
            getContext().stop(getSelf());
        }

        @Override
        public Receive createReceive() {
            return emptyBehavior();
        }
    }

    /** A channel that was closed before it could be registered, but has seen the selector. */
    private static final class Visitor extends SelectableChannel {
        private final Consumer<Selector> found;

        Visitor(Consumer<Selector> found) {
            this.found = found;
        }

        @Override
        public SelectionKey register(Selector selector, int ops, Object attachment) throws ClosedChannelException {
            found.accept(selector);
            throw new ClosedChannelException();
        }

        @Override
        public SelectorProvider provider() {
            return SelectorProvider.provider();
        }

        @Override
        public int validOps() {
            return 0;
        }

        @Override
        public boolean isRegistered() {
            return false;
        }

        @Override
        public SelectionKey keyFor(Selector selector) {
            throw new IllegalArgumentException("This channel is never registered.");
        }

        @Override
        public SelectableChannel configureBlocking(boolean block) {
            return this;
        }

        @Override
        public boolean isBlocking() {
            return false;
        }

        @Override
        public Object blockingLock() {
            return this;
        }

        @Override
        protected void implCloseChannel() {}
    }
}
