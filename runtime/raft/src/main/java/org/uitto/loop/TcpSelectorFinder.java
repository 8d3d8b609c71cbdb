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
 * Finds the selector of Pekko's TCP layer and passes it to the event loop, if the selector's dispatcher runs on the
 * loop. Loaded with each actor system.
 *
 * <p>Pekko exposes its selector only to a channel that is being registered, so this registers a {@linkplain
 * ProbeChannel dummy channel}. The only Pekko internal that it needs is the message for that. If a Pekko version lacks
 * it, a separate thread polls the sockets.
 *
 * <p>Reflection would depend on four private fields. Waking the loop by an interrupt needs no selector, but the woken
 * thread preempts the waking one, and then waits for it.
 */
final class TcpSelectorFinder extends AbstractExtensionId<Extension> implements ExtensionIdProvider {
    static final String DISPATCHER = "uitto.event-loop.selector";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Override
    public TcpSelectorFinder lookup() {
        return this;
    }

    @Override
    public Extension createExtension(ExtendedActorSystem system) {
        if (DISPATCHER.equals(system.settings().config().getString("pekko.io.tcp.selector-dispatcher"))
                && system.settings().config().getInt("pekko.io.tcp.nr-of-selectors") == 1) {
            EventLoopExecutor.loopOf(system.settings()).ifPresent(loop -> searchIfPossible(system, loop));
        }
        return new Extension() {};
    }

    private static void searchIfPossible(ExtendedActorSystem system, EventLoop loop) {
        try {
            search(system, loop::setSelector);
        } catch (LinkageError e) {
            system.log()
                    .warning(
                            "The event loop cannot find the selector in this version of Pekko ({}); a separate thread polls the sockets instead. This is harmless.",
                            e.toString());
        }
    }

    private static void search(ExtendedActorSystem system, Consumer<Selector> onSelector) {
        ActorRef manager = Tcp.get(system).manager();
        ActorSelection selectors = system.actorSelection(manager.path().child("selectors"));
        Object command = new SelectionHandler.WorkerForCommand(
                () -> "no room for one more channel",
                system.deadLetters(),
                registry ->
                        Props.create(ProbeOwner.class, () -> new ProbeOwner(registry, new ProbeChannel(onSelector))));
        Patterns.ask(manager, new Identify(command), TIMEOUT) // Once the manager replies, its children exist.
                .thenRunAsync(() -> selectors.tell(command, ActorRef.noSender()), Runnable::run);
    }

    /** The owner that Pekko requires for the channel. Stops immediately. */
    private static final class ProbeOwner extends AbstractActor {
        ProbeOwner(ChannelRegistry registry, ProbeChannel probe) {
            registry.register(probe, 0, getSelf());
            getContext().stop(getSelf());
        }

        @Override
        public Receive createReceive() {
            return emptyBehavior();
        }
    }

    /** A channel that captures the selector, and then fails the registration as if it were closed. */
    private static final class ProbeChannel extends SelectableChannel {
        private final Consumer<Selector> onSelector;

        ProbeChannel(Consumer<Selector> onSelector) {
            this.onSelector = onSelector;
        }

        @Override
        public SelectionKey register(Selector selector, int ops, Object attachment) throws ClosedChannelException {
            onSelector.accept(selector);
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
            throw new IllegalArgumentException(
                    "This placeholder channel only serves to find Pekko's TCP selector, and cannot be registered.");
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
