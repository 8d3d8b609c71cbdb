package org.uitto.replicated.internal.proxy;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.NodeMessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.tracing.CommandTracer.Call;
import org.uitto.replicated.internal.tracing.CommandTracing;
import scala.Option;

/**
 * The mailbox of a {@link Proxy}: holds as many commands that await a reply as the proxy itself may hold back, and has each further
 * one fail as overload at once, on the thread that sends it. So whoever asks faster than the machine can even refuse is told, and its
 * memory is bounded. What else the proxy is told is never refused, nor is a command that nobody awaits: its sender could not be told.
 *
 * <p>What replicas say comes before all commands, however many there are: it is what makes room for them.
 */
public final class ProxyMailbox implements MailboxType, ProducesMessageQueue<MessageQueue> {
    /** How the names of proxies begin; the group follows. */
    public static final String PROXY = "uitto-proxy-";

    /** Where the configuration of this mailbox is. */
    public static final String CONFIG = "uitto.proxy.mailbox";

    private static final String MAX_WAITING_COMMANDS = "uitto.proxy.max-waiting-commands";

    private final int capacity;

    /** How Pekko makes one. */
    public ProxyMailbox(ActorSystem.Settings settings, Config config) {
        this(settings.config().getInt(MAX_WAITING_COMMANDS));
    }

    ProxyMailbox(int capacity) {
        this.capacity = capacity;
    }

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return new Queue(
                capacity,
                system.isEmpty() || owner.isEmpty()
                        ? () -> {}
                        : OverloadCounters.of(Adapter.toTyped(system.get()), group(owner.get())),
                system.isEmpty() || owner.isEmpty()
                        ? (command, isRead) -> Optional.empty()
                        : callsOf(CommandTracing.of(Adapter.toTyped(system.get())), new GroupId(group(owner.get()))));
    }

    /** Behind the group stands how many proxies of this system have ended, if one has. */
    private static String group(ActorRef proxy) {
        return proxy.path().name().replaceFirst("^" + PROXY, "").replaceFirst("~.*", "");
    }

    /** Is told what callers send, on their threads. */
    private interface Calls {
        Optional<Call> begin(Object command, boolean isRead);
    }

    private static Calls callsOf(CommandTracing tracing, GroupId group) {
        return (command, isRead) -> tracing.tracer().called(group, command, isRead);
    }

    private static final class Queue implements MessageQueue {
        private final NodeMessageQueue fromReplicas = new NodeMessageQueue();
        private final NodeMessageQueue others = new NodeMessageQueue();
        private final AtomicInteger commands = new AtomicInteger();
        private final int capacity;
        private final Runnable overloaded;
        private final Calls calls;

        Queue(int capacity, Runnable overloaded, Calls calls) {
            this.capacity = capacity;
            this.overloaded = overloaded;
            this.calls = calls;
        }

        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
            if (envelope.message() instanceof ProxyInput.FromReplica) {
                fromReplicas.enqueue(receiver, envelope);
                return;
            }
            Object message = envelope.message();
            if (!isAwaited(message)) {
                others.enqueue(receiver, envelope);
                return;
            }
            Optional<Call> call = calls.begin(ReplyTargets.carried(command(message)), message instanceof Read);
            if (commands.get() >= capacity) {
                overloaded.run();
                ReplicationException reason =
                        new ReplicationException.Overloaded(receiver.path().name() + " has " + capacity
                                + " commands that it has not looked at yet (" + MAX_WAITING_COMMANDS + ")");
                call.ifPresent(followed -> followed.ended(Optional.of(reason)));
                ReplyHandler.of(command(message)).failed(reason);
                return;
            }
            commands.incrementAndGet();
            others.enqueue(
                    receiver,
                    call.isEmpty()
                            ? envelope
                            : envelope.copy(new TracedCommand(message, call.get()), envelope.sender()));
        }

        @Override
        public @Nullable Envelope dequeue() {
            Envelope first = fromReplicas.dequeue();
            if (first != null) {
                return first;
            }
            Envelope next = others.dequeue();
            if (next != null && isAwaited(TracedCommand.sent(next.message()))) {
                commands.decrementAndGet();
            }
            return next;
        }

        private static boolean isAwaited(Object message) {
            return message instanceof Read || (!(message instanceof ProxyInput) && ReplyTargets.isIn(message));
        }

        private static Object command(Object message) {
            return message instanceof Read read ? read.command() : message;
        }

        @Override
        public int numberOfMessages() {
            return fromReplicas.numberOfMessages() + others.numberOfMessages();
        }

        @Override
        public boolean hasMessages() {
            return fromReplicas.hasMessages() || others.hasMessages();
        }

        @Override
        public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
            fromReplicas.cleanUp(owner, deadLetters);
            others.cleanUp(owner, deadLetters);
        }
    }
}
