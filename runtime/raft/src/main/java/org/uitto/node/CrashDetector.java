package org.uitto.node;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.uitto.failure.internal.Backoff;
import scala.Option;

/**
 * Detects that another node's process has crashed, using an idle TCP connection: the connection breaks, and the
 * machine, which is still up, refuses a new one. Any other failure is inconclusive and only causes a reconnect: a
 * paused process keeps its connections, a lost machine sends nothing, and a firewall may refuse a connection that never
 * existed. Stops after reporting a crash.
 */
final class CrashDetector extends AbstractBehavior<Object> {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    /**
     * The first reconnect delay, used if the second connection also broke quickly. It roughly doubles with each further
     * break.
     */
    private static final Duration MIN_BACKOFF = Duration.ofMillis(50);

    private static final Backoff BACKOFF = Backoff.between(MIN_BACKOFF, MAX_BACKOFF.plus(MIN_BACKOFF));

    /** The connection age that resets the backoff. Shorter than any node's timeout for idle connections. */
    private static final Duration STABLE_AFTER = Duration.ofSeconds(1);

    /**
     * The connection is replaced periodically: after a power loss it stays half-open, and would not reveal the next
     * crash.
     */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

    private enum Connect implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    /** The connection has lasted long enough to count as stable. */
    private enum Stable implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private enum Renew implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private final TimerScheduler<Object> timers;
    private final Contact node;
    private final Runnable onCrash;
    private org.apache.pekko.actor.ActorRef connection = org.apache.pekko.actor.ActorRef.noSender();
    private boolean wasConnected;
    private int consecutiveBreaks;

    private CrashDetector(ActorContext<Object> context, TimerScheduler<Object> timers, Contact node, Runnable onCrash) {
        super(context);
        this.timers = timers;
        this.node = node;
        this.onCrash = onCrash;
        connect();
    }

    /**
     * Creates a detector for {@code node}.
     *
     * @param onCrash run once, by this actor
     */
    static Behavior<Object> create(Contact node, Runnable onCrash) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new CrashDetector(context, timers, node, onCrash)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Connect.INSTANCE, this::connect)
                .onMessage(Tcp.Connected.class, _ -> onConnected())
                .onMessage(Tcp.CommandFailed.class, this::onFailed)
                .onMessage(Tcp.ConnectionClosed.class, _ -> onClosed())
                .onMessageEquals(Stable.INSTANCE, this::onStable)
                .onMessageEquals(Renew.INSTANCE, this::onRenew)
                .onAnyMessage(_ -> this) // The other node sends nothing on an idle connection.
                .build();
    }

    private Behavior<Object> connect() {
        Tcp.get(Adapter.toClassic(getContext().getSystem()))
                .manager()
                .tell(
                        TcpMessage.connect(
                                InetSocketAddress.createUnresolved(node.host(), node.port()),
                                null,
                                List.of(),
                                CONNECT_TIMEOUT,
                                false),
                        self());
        return this;
    }

    private org.apache.pekko.actor.ActorRef self() {
        return Adapter.toClassic(getContext().getSelf());
    }

    private Behavior<Object> onConnected() {
        wasConnected = true;
        timers.startSingleTimer(Stable.INSTANCE, STABLE_AFTER);
        timers.startSingleTimer(Renew.INSTANCE, RENEWAL_INTERVAL);
        connection = Adapter.toClassic(getContext()).sender();
        connection.tell(TcpMessage.register(self()), self());
        return this;
    }

    private Behavior<Object> onStable() {
        consecutiveBreaks = 0;
        return this;
    }

    private Behavior<Object> onRenew() {
        connection.tell(TcpMessage.abort(), self());
        return this;
    }

    /**
     * Reconnects immediately, to detect a crash quickly. Backs off after that, because a node at its connection limit
     * closes every new connection.
     */
    private Behavior<Object> onClosed() {
        timers.cancel(Stable.INSTANCE);
        timers.cancel(Renew.INSTANCE);
        Duration delay = BACKOFF.after(consecutiveBreaks).minus(MIN_BACKOFF);
        consecutiveBreaks++;
        return delay.isZero() ? connect() : connectAfter(delay);
    }

    private Behavior<Object> connectAfter(Duration delay) {
        timers.startSingleTimer(Connect.INSTANCE, delay);
        return this;
    }

    private Behavior<Object> onFailed(Tcp.CommandFailed failed) {
        if (wasConnected && isRefusal(failed.cause())) {
            onCrash.run();
            return Behaviors.stopped();
        }
        return connectAfter(MAX_BACKOFF);
    }

    /** Java throws exactly this class for a refused connection; a timeout is a subclass. */
    private static boolean isRefusal(Option<Throwable> cause) {
        return cause.isDefined() && cause.get().getClass() == ConnectException.class;
    }
}
