package org.uitto.replicated.internal.proxy;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;
import org.uitto.replicated.internal.part.TransactionScope;
import org.uitto.replicated.internal.protocol.DeadlockDetector;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.tracing.CommandTracer.Call;
import org.uitto.replicated.internal.tracing.CommandTracing;
import scala.Option;

/**
 * The mailbox of a {@link Proxy}. It holds as many commands that expect a reply as the proxy itself may buffer, and
 * fails each further one immediately as overload, on the sender's thread. This bounds memory use and informs callers
 * even if they send faster than the proxy could reject. Other messages are never rejected, nor are commands that expect
 * no reply or are {@link AlwaysAdmitted}.
 *
 * <p>Messages from replicas have priority over all commands, because they free capacity for them.
 *
 * <p>Pekko's bounded mailbox would instead block the sender or drop replies.
 */
public final class ProxyMailbox implements MailboxType, ProducesMessageQueue<MessageQueue> {
    /** The prefix of a proxy's actor name. The group name follows. */
    public static final String PROXY = PostCommitSideEffect.Send.PROXY;

    /** The configuration path of this mailbox. */
    public static final String CONFIG = "uitto.proxy.mailbox";

    private static final String MAX_WAITING_COMMANDS = "uitto.proxy.max-waiting-commands";

    private final int capacity;

    /** Called by Pekko to create the mailbox type. */
    public ProxyMailbox(ActorSystem.Settings settings, Config config) {
        this(settings.config().getInt(MAX_WAITING_COMMANDS));
    }

    ProxyMailbox(int capacity) {
        this.capacity = capacity;
    }

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        if (system.isEmpty() || owner.isEmpty()) {
            return new Queue(capacity, () -> {}, (_, _) -> Optional.empty(), (_, _) -> {}, _ -> {});
        }
        var typed = Adapter.toTyped(system.get());
        String group = group(owner.get());
        UndeliveredCommands.Reporter undelivered =
                UndeliveredCommands.get(typed).reporterFor(group, Adapter.toTyped(owner.get()));
        return new Queue(
                capacity,
                OverloadCounters.of(typed, group),
                traceStarterFor(CommandTracing.of(typed), new GroupId(group)),
                undelivered,
                command -> DeadlockDetector.onSent(
                        system.get(), group, command, () -> ReplyHandler.of(command, undelivered)::failed));
    }

    /** Extracts the group from a proxy's name, which may have suffixes after a '~'. */
    private static String group(ActorRef proxy) {
        return proxy.path().name().replaceFirst("^" + PROXY, "").replaceFirst("~.*", "");
    }

    /** Starts the trace of a command, on the sender's thread. */
    private interface TraceStarter {
        Optional<Call> begin(Object command, boolean isRead);
    }

    private static TraceStarter traceStarterFor(CommandTracing tracing, GroupId group) {
        return (command, isRead) -> tracing.tracer().called(group, command, isRead);
    }

    private static final class Queue implements MessageQueue {
        private final NodeMessageQueue fromReplicas = new NodeMessageQueue();
        private final NodeMessageQueue others = new NodeMessageQueue();
        private final AtomicInteger commands = new AtomicInteger();
        private final int capacity;
        private final Runnable overloaded;
        private final TraceStarter traceStarter;
        private final UndeliveredCommands.Reporter undelivered;
        private final Consumer<Object> onAccepted;

        Queue(
                int capacity,
                Runnable overloaded,
                TraceStarter traceStarter,
                UndeliveredCommands.Reporter undelivered,
                Consumer<Object> onAccepted) {
            this.onAccepted = onAccepted;
            this.undelivered = undelivered;
            this.capacity = capacity;
            this.overloaded = overloaded;
            this.traceStarter = traceStarter;
        }

        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
            if (envelope.message() instanceof ProxyInput.FromReplica) {
                fromReplicas.enqueue(receiver, envelope);
                return;
            }
            Object message = envelope.message();
            if (TransactionScope.isInProcedure()) { // Pekko would only log an exception.
                String refusal = String.valueOf(TransactionScope.refuseInProcedure("the group", group(receiver))
                        .getMessage());
                if (expectsReply(message)) {
                    ReplyHandler.of(command(message), undelivered).failed(new ReplicationException.Rejected(refusal));
                }
                return;
            } else if (refusesForeignTransaction(receiver, message)) {
                return;
            } else if (!expectsReply(message)) {
                others.enqueue(receiver, envelope);
                return;
            }
            Optional<Call> call =
                    traceStarter.begin(ReplyTargets.unwrap(command(message)), message instanceof ReadOnlyRequest);
            if (commands.get() >= capacity && !AlwaysAdmitted.Check.appliesTo(command(message))) {
                overloaded.run();
                ReplicationException reason = new ReplicationException.Overloaded(
                        receiver.path().name() + " is overloaded: its mailbox holds " + capacity + " commands ("
                                + MAX_WAITING_COMMANDS + ")");
                call.ifPresent(traced -> traced.ended(Optional.of(reason)));
                ReplyHandler.of(command(message), undelivered).failed(reason);
                return;
            }
            onAccepted.accept(command(message));
            commands.incrementAndGet();
            others.enqueue(
                    receiver,
                    call.isEmpty()
                            ? envelope
                            : envelope.copy(new TracedCommand(message, call.get()), envelope.sender()));
        }

        /** Entities are checked where their commands are created, because their groups also get Uitto's own, such as for counts. */
        private boolean refusesForeignTransaction(ActorRef receiver, Object message) {
            Optional<String> refusal = TransactionScope.foreignRefusal("a replicated actor");
            if (refusal.isEmpty()
                    || message instanceof ReadOnlyRequest
                    || message instanceof ProxyInput
                    || Stream.of("entities-", "shared-", "uitto-").anyMatch(group(receiver)::startsWith)) {
                return false;
            }
            TransactionScope.abortForeignTransaction(refusal.get()); // The sender of a tell notices nothing else.
            ReplyHandler.of(command(message), undelivered).failed(new ReplicationException.Rejected(refusal.get()));
            return true;
        }

        @Override
        public @Nullable Envelope dequeue() {
            Envelope first = fromReplicas.dequeue();
            if (first != null) {
                return first;
            }
            Envelope next = others.dequeue();
            if (next != null && expectsReply(TracedCommand.sent(next.message()))) {
                commands.decrementAndGet();
            }
            return next;
        }

        private static boolean expectsReply(Object message) {
            return message instanceof ReadOnlyRequest
                    || (!(message instanceof ProxyInput) && ReplyTargets.hasReplyTo(message));
        }

        private static Object command(Object message) {
            return message instanceof ReadOnlyRequest read ? read.command() : message;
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
