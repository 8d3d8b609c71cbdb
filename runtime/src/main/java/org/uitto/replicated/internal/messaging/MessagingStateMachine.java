package org.uitto.replicated.internal.messaging;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactories;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.idempotency.IdempotentStateMachine;
import org.uitto.replicated.internal.machine.Barriers;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowHost.Slices;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;

/** Adds durable messages to the state machine of a replica. Only the leader runs this code: the others just apply its row changes. */
public final class MessagingStateMachine extends IdempotentStateMachine {
    /**
     * The place of the replica in its cluster.
     *
     * @param proxies returns this node's proxy for any group
     */
    public record Setup(GroupId group, NodeId self, Function<GroupId, ActorRef<Object>> proxies) {}

    private final StateMachineContext context;
    private final Setup setup;
    private final EffectFactory<Object, Object> effects = EffectFactories.instance();
    private Lineage lineage = Lineage.UNKNOWN;
    /** The command that was handled last. */
    private @Nullable Object current;

    // Null unless this node leads.
    private @Nullable Mailboxes<Object> mailboxes;
    private @Nullable MessageHandler leader;

    private MessagingStateMachine(
            StateMachineDefinition<?, ?, ?> definition, StateMachineContext context, Setup setup) {
        super(definition, context);
        this.context = context;
        this.setup = setup;
    }

    /** Creates the state machine of {@code definition}, with durable messages. */
    @SuppressWarnings("unchecked") // A replica only passes these values back to its state machine.
    public static <Command, Event, State> StateMachine<Command, Event, State> create(
            StateMachineDefinition<Command, Event, State> definition, StateMachineContext context, Setup setup) {
        return (StateMachine<Command, Event, State>) new MessagingStateMachine(definition, context, setup);
    }

    private MessageTable tableOf(Object state) {
        return new MessageTable(host.rowsOf(state), host.slicesOf(state).orElse(Slices.ALL));
    }

    private MessageHandler leader() {
        return Objects.requireNonNull(leader);
    }

    @Override
    public Effect<Object, Object> handle(Object state, Object command) {
        current = command;
        if (command instanceof EntityAddressing.Addressed) {
            return handleOwn(state, command);
        }
        Effect<Object, Object> effect = super.handle(state, command);
        if (host.rowsOf(state).isEmpty() && !Barriers.sends(effect)) {
            return effect;
        }
        MessageTable table = tableOf(state);
        String erased = host.erasedBy(command);
        if (erased == null) {
            effect = leader().withStashChanges(table, effect, null);
        } else {
            leader().eraser.erase(table, erased, host.sliceOf(erased));
        }
        return complete(state, table, command, effect);
    }

    private Effect<Object, Object> handleOwn(Object state, Object command) {
        MessageTable table = tableOf(state);
        Effect<Object, Object> effect;
        if (command instanceof InboxDispatcher.Next next) {
            effect = leader().onNext(table, next, message -> super.handle(state, message));
        } else if (command instanceof MessagingContext.Task task) {
            task.action().accept(table);
            effect = effects.none();
        } else {
            effect = leader().onRequest(state, table, (MessageCommand) command);
        }
        return complete(state, table, command, effect);
    }

    private Effect<Object, Object> complete(
            Object state, MessageTable table, Object command, Effect<Object, Object> effect) {
        if (!Barriers.sends(effect)) {
            return withRows(effect, table.toEvent());
        } else if (host.slicesOf(state).isEmpty()) {
            throw new IllegalStateException(
                    "The entities of " + setup.group().value()
                            + " are about to be spread over several groups. Retry the command through ClusterSharding.entityRefFor.");
        }
        Effect<Object, Object> rest = leader().send(
                        table,
                        Objects.requireNonNullElse(addressing().addresseeOf(command), ""),
                        effect,
                        command instanceof InboxDispatcher.Next || host.isInternal(command));
        return withRows(rest, table.toEvent());
    }

    @Override
    public Effect<Object, Object> read(Object state, Object command) {
        if (command instanceof MessageCommand.GetStatus query) {
            return effects.reply(
                    query.replyTo(),
                    MessageAdministration.statusOf(
                            tableOf(state), context.clock().getAsLong(), List.of()));
        } else if (command instanceof MessageCommand.GetRoutes query) {
            return effects.reply(
                    query.replyTo(),
                    new MessageCommand.Routes(host.routesOf(state, setup.group().value())));
        } else if (command instanceof MessageCommand.GetPeers query) {
            MessageTable table = tableOf(state);
            return effects.reply(
                    query.replyTo(),
                    new MessageCommand.Peers(
                            table.peers(),
                            table.erasing(query.erasedId()).findAny().isPresent()));
        }
        Effect<Object, Object> effect = super.read(state, command);
        if (Barriers.sends(effect)) {
            throw new IllegalStateException("A read cannot send a durable message. Send the command with ask or tell.");
        }
        return effect;
    }

    @Override
    public @Nullable Object prerequisite(Object state, Object command) {
        if (command instanceof EntityAddressing.Addressed own) {
            return own.entityId().isEmpty() ? null : super.prerequisite(state, host.commandFor(own.entityId(), own));
        }
        String erased = host.erasedBy(command);
        // Any prerequisite returns the command to its mailbox.
        return erased != null && leader().eraser.delaysErasure(tableOf(state), erased)
                ? new MessagingContext.Task(table -> {})
                : super.prerequisite(state, command);
    }

    /** A rejection during a dispute would make an erasure skip the peers. */
    @Override
    public boolean isRepair(Object command) {
        return command instanceof MessageCommand.GetPeers || super.isRepair(command);
    }

    /** At the memory limit, a group accepts no messages, but handles those that it has. */
    @Override
    public int growth(Object before, List<?> events, Object after) throws CodecException {
        if (current instanceof EntityAddressing.Addressed) {
            return current instanceof MessageCommand.Deliver ? 1 : -1;
        }
        return super.growth(before, events, after);
    }

    @Override
    public void onRejected(Object command, String reason, boolean isTemporary) {
        if (command instanceof InboxDispatcher.Next next) {
            leader().dispatcher.onRejected(next, reason, isTemporary);
        } else if (!(command instanceof MessagingContext.Task)) {
            super.onRejected(command, reason, isTemporary);
        }
    }

    @Override
    public void onLeading(Mailboxes<Object> ofTerm) {
        mailboxes = ofTerm;
        super.onLeading(ofTerm);
    }

    @Override
    public void signal(Object state, ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.LeadershipGained gained) {
            MessagingContext ofTerm = new MessagingContext(
                    setup,
                    context,
                    Objects.requireNonNull(mailboxes),
                    gained.term(),
                    host.nameOf(setup.group().value()));
            leader = new MessageHandler(ofTerm, host, () -> lineage, tableOf(state));
        } else if (signal instanceof ReplicaSignal.LeadershipLost) {
            endLeadership();
        } else if (leader != null && !host.rowsOf(state).isEmpty()) {
            leader.onCommitted(tableOf(state));
        }
        super.signal(state, signal);
    }

    @Override
    public void onStopped(Object state) {
        endLeadership();
        super.onStopped(state);
    }

    private void endLeadership() {
        if (leader != null) {
            leader.end();
        }
        leader = null;
        mailboxes = null;
    }

    @Override
    public void onLineage(Lineage latest) {
        lineage = latest;
        if (leader != null) {
            leader.checkForGaps();
        }
        super.onLineage(latest);
    }
}
