package org.uitto.replicated.internal.messaging;

import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.Decisions;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.EntityAddressing.Address;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;
import org.uitto.store.internal.rows.Rows;

/** The durable messages of one replica. Only the leader runs this code: the others just apply its row changes. Not thread-safe. */
public final class GroupMessages {
    /**
     * The place of the replica in its cluster.
     *
     * @param proxies returns this node's proxy for any group
     */
    public record Setup(GroupId group, NodeId self, Function<GroupId, ActorRef<Object>> proxies) {}

    /** A message that has been taken from the inbox. */
    public static final class Received {
        /** The command that passes it to its receiver. */
        public final Object command;

        /** Has the removal from the inbox, which is committed with the receiver's events. */
        final MessageTable table;

        /** Has its number in the inbox. */
        final Message message;

        Received(Object command, MessageTable table, Message message) {
            this.command = command;
            this.table = table;
            this.message = message;
        }
    }

    private final EntityAddressing entities;
    private final StateMachineContext context;
    private final Setup setup;
    private final BiFunction<Object, Object, Object> eventHandler;
    private Lineage lineage = Lineage.UNKNOWN;

    // Null unless this node leads.
    private @Nullable Mailboxes<Object> mailboxes;
    private @Nullable MessageHandler leader;

    /** @param eventHandler applies an event that removes a message from a stash */
    public GroupMessages(
            EntityAddressing entities,
            StateMachineContext context,
            Setup setup,
            BiFunction<Object, Object, Object> eventHandler) {

        this.entities = entities;
        this.context = context;
        this.setup = setup;
        this.eventHandler = eventHandler;
    }

    private EntityAddressing.Placement placementOf(Object state) {
        return entities.placementOf(state, setup.group().value());
    }

    /** A group without slices has no messages: those of a move that is copying are incomplete. */
    private MessageTable tableOf(Object state) {
        Slices slices = placementOf(state).slices().orElse(Slices.ALL);
        return new MessageTable(slices.isEmpty() ? Rows.EMPTY : StoredValues.rowsOf(state), slices);
    }

    private MessageHandler leader() {
        return Objects.requireNonNull(leader);
    }

    /** Returns whether {@code command} concerns only the messages, and reaches no handler of the application. */
    public static boolean isRequest(Object command) {
        return command instanceof MessageCommand
                || command instanceof MessagingContext.Task
                || command instanceof StashedMessages.Return
                || command instanceof MessageEraser.Discard;
    }

    /** Returns whether {@code command} asks for the next message of a receiver; see {@link #take}. */
    public static boolean isDelivery(Object command) {
        return command instanceof InboxDispatcher.Next;
    }

    /** Handles a {@linkplain #isRequest request}. At the memory limit, a group accepts messages while it has a reserve, because outboxes may hold that memory. */
    public Decision<Object, Object> handleRequest(Object state, Object command) {
        MessageTable table = tableOf(state);
        Decision<Object, Object> none = Decision.none(state);
        Decision<Object, Object> decision = switch (command) {
            case MessagingContext.Task task -> {
                task.action().accept(table);
                yield none;
            }
            case StashedMessages.Return step ->
                none.andEvents(leader().stashes.onReturn(state, table, step), eventHandler);
            case MessageEraser.Discard step ->
                none.andEvents(leader().eraser.discard(state, table, step.rows()), eventHandler);
            default -> Decisions.of(state, leader().onRequest(state, table, (MessageCommand) command), eventHandler);
        };
        if (table.slices.isEmpty() && !(command instanceof MessageCommand.EraseCopies)) {
            return decision; // The new group repeats the step.
        }
        return table.toEvent()
                .appendTo(
                        command instanceof MessageCommand.Deliver
                                ? decision.withGrowth(
                                        () -> context.hasMemoryReserve().getAsBoolean() ? -1 : 1)
                                : decision);
    }

    /** Returns the message of a {@linkplain #isDelivery delivery}; null if none is due. */
    public @Nullable Received take(Object state, Object command, Handling trace) {
        return leader().take(tableOf(state), (InboxDispatcher.Next) command, trace);
    }

    /**
     * Adds the changes of the outbox and the inbox to the decision of the application's machine.
     *
     * @param received the message that the command has delivered, if any
     */
    public Decision<Object, Object> complete(
            Object state, Address address, Handling trace, @Nullable Received received, Decision<Object, Object> own) {
        if (StoredValues.rowsOf(state).isEmpty() && own.messages().isEmpty()) {
            return own;
        } else if (received != null && own.unhandledReason() != null) {
            throw new IllegalStateException(own.unhandledReason());
        }
        MessageTable table = received == null ? tableOf(state) : received.table;
        Decision<Object, Object> decision = received == null ? own : own.withGrowth(Decision.EXEMPT);
        if (!address.isErasure()) {
            leader().stashes
                    .follow(table, own.events(), received == null ? null : received.message, address.dropReason());
        } else {
            leader().eraser.erase(table, address.id(), address.slice());
        }
        if (!own.messages().isEmpty()) {
            if (placementOf(state).slices().isEmpty()) {
                throw new IllegalStateException(
                        "The entities of " + setup.group().value()
                                + " are about to be spread over several groups. Retry the command through ClusterSharding.entityRefFor.");
            }
            if (received == null && address.activation() == null) {
                leader().requireSpace(table, own.messages());
            } else if (received == null && own.events().stream().noneMatch(this::leavesStash)) {
                leader().requireReserve(table);
            }

            leader().send(table, address, own.messages(), received != null, trace);
            decision = decision.withoutMessages();
        }
        return table.toEvent().appendTo(decision);
    }

    private boolean leavesStash(Object event) {
        EntityAddressing.StashChange change = entities.subjectOf(event).stashChange();
        return change != null && change.kind() != EntityAddressing.StashChange.Kind.ADDED;
    }

    /** Serves a read that concerns the messages; returns null for any other. */
    public @Nullable Decision<Object, Object> read(Object state, Object command) {
        return switch (command) {
            case MessageCommand.GetStatus query ->
                reply(
                        state,
                        query.replyTo(),
                        MessageAdministration.statusOf(
                                tableOf(state), context.clock().getAsLong(), List.of()));
            case MessageCommand.GetRoutes query ->
                reply(
                        state,
                        query.replyTo(),
                        new MessageCommand.Routes(placementOf(state).routes().get()));
            case MessageCommand.GetContent query ->
                reply(state, query.replyTo(), MessageAdministration.contentOf(tableOf(state), query, context.system()));
            case MessageCommand.GetPeers query -> {
                MessageTable table = tableOf(state);
                yield reply(
                        state,
                        query.replyTo(),
                        new MessageCommand.Peers(
                                table.peers(),
                                table.erasing(query.erasedId()).findAny().isPresent()));
            }
            default -> null;
        };
    }

    private static <Reply> Decision<Object, Object> reply(Object state, ActorRef<Reply> replyTo, Reply message) {
        return Decision.of(state, List.of(new Step.Reply(replyTo.unsafeUpcast(), message)));
    }

    /** Returns the command that must precede an erasure; null if there is none. */
    public @Nullable Object prerequisite(Object state, Address address) {
        return address.isErasure() ? leader().eraser.before(tableOf(state), address.id()) : null;
    }

    @SuppressWarnings("unchecked") // The mailboxes of a replica accept the commands of all its layers.
    public void onNotice(Object state, ReplicaNotice notice) {
        switch (notice) {
            case ReplicaNotice.Signaled signaled -> onSignal(state, signaled.signal());
            case ReplicaNotice.Elected elected -> mailboxes = (Mailboxes<Object>) elected.mailboxes();
            case ReplicaNotice.Rejected rejected
            when rejected.command() instanceof InboxDispatcher.Next next ->
                leader().dispatcher.onRejected(next, rejected.reason().message(), rejected.isTemporary());
            case ReplicaNotice.Rejected rejected
            when rejected.command() instanceof StashedMessages.Return step ->
                leader().stashes.onRejected(step, rejected.reason().message());
            case ReplicaNotice.Stopped _ -> endLeadership();
            case ReplicaNotice.LineageChanged changed -> {
                lineage = changed.lineage();
                if (leader != null) {
                    leader.checkForGaps();
                }
            }
            case ReplicaNotice.Rejected _, ReplicaNotice.Proposed _ -> {}
        }
    }

    private void onSignal(Object state, ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.LeadershipGained gained) {
            MessagingContext ofTerm = new MessagingContext(
                    setup,
                    context,
                    entities,
                    Objects.requireNonNull(mailboxes),
                    gained.term(),
                    placementOf(state).name());
            leader = new MessageHandler(ofTerm, () -> lineage, tableOf(state));
        } else if (signal instanceof ReplicaSignal.LeadershipLost) {
            endLeadership();
        } else if (leader != null && (!StoredValues.rowsOf(state).isEmpty() || leader.hasRows())) {
            leader.onCommitted(tableOf(state));
        }
    }

    private void endLeadership() {
        if (leader != null) {
            leader.end();
        }
        leader = null;
        mailboxes = null;
    }
}
