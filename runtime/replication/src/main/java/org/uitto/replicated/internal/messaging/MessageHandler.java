package org.uitto.replicated.internal.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.NotSerializableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.log.Lineage;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactories;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.Decisions;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.tracing.CommandTracer.CommandLocation;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;
import org.uitto.replicated.internal.tracing.CommandTracing;

/** Decides how each command changes the outbox and the inbox, for one term of leadership. Not thread-safe. */
final class MessageHandler {
    /** By how many messages and bytes the commands that entities send to themselves may overfill the outbox. */
    private static final int RESERVE_COUNT = 100_000;

    private static final long RESERVE_BYTES = 32L << 20;

    final InboxDispatcher dispatcher;
    final MessageEraser eraser;
    final StashedMessages stashes;

    private final EffectFactory<Object, Object> effects = EffectFactories.instance();
    private final MessagingContext context;

    private final Supplier<Lineage> lineage;
    private final Relay relay;
    private final Function<byte[], StoredValue> payloads;
    private final MessageAdministration administration;
    private final RoundTripCheck roundTrips;
    private final Runnable unregister;
    /** Stands for the history until a new group knows it. Above all real ids, and different if the group is ever created again. */
    private final long provisionalHistory;

    private volatile MessageTable committed;
    private boolean hasCheckedForGaps;

    /** Whether received messages have added to the outbox since it became full. Their senders are then asked to stop. */
    private boolean isOverflowing;

    MessageHandler(MessagingContext context, Supplier<Lineage> lineage, MessageTable initial) {
        this.context = context;

        this.lineage = lineage;
        this.committed = initial;
        this.provisionalHistory = Lineage.MAX_ID + context.nowMillis();
        this.relay = new Relay(context, initial, this::supersededHistories);
        this.dispatcher = new InboxDispatcher(context);
        this.administration = new MessageAdministration(context, relay, dispatcher);
        this.eraser = new MessageEraser(context, dispatcher);
        this.stashes = new StashedMessages(context, dispatcher);
        this.roundTrips = new RoundTripCheck("message", context.machine.system(), true, context.machine.checks());
        this.payloads = StoredValue.reader(context.codec);
        this.unregister = MessageBacklogs.register(
                context.machine.system(),
                context.group(),
                () -> MessageAdministration.statusOf(committed, context.nowMillis(), List.of()));
        if (initial.count(MessageTable.INBOX) > 0) {
            context.execute(dispatcher::onAdded);
        }
        relay.onCommitted(initial);
        checkForGaps();
    }

    /** After a recovery or a restore, exchanges empty batches with all peers, so that a gap is reported even if no message follows. */
    void checkForGaps() {
        if (!hasCheckedForGaps && !supersededHistories().isEmpty()) {
            hasCheckedForGaps = true;
            committed.peers().forEach(peer -> {
                relay.probe(peer);
                relay.requestProbes(peer, 1);
            });
        }
    }

    private List<Long> supersededHistories() {
        Lineage known = lineage.get();
        return known.histories().stream()
                .map(history -> (long) history.id())
                .filter(id -> id != known.currentId())
                .toList();
    }

    /** Returns whether the last committed table has rows, which the cut of a move takes away. */
    boolean hasRows() {
        return committed.hasRows();
    }

    void onCommitted(MessageTable table) {
        if (committed.slices.isEmpty() && table.count(MessageTable.INBOX) > 0) {
            context.execute(dispatcher::onAdded); // A move has completed its copy.
        }
        committed = table;
        isOverflowing &= isOutboxFull(table);
        relay.onCommitted(table);
    }

    void end() {
        context.end();
        unregister.run();
    }

    Effect<Object, Object> onRequest(Object state, MessageTable table, MessageCommand command) {
        return switch (command) {
            case MessageCommand.Deliver batch -> onBatch(state, table, batch);
            case MessageCommand.GetRoutes query ->
                effects.reply(
                        query.replyTo(),
                        new MessageCommand.Routes(
                                context.placementOf(state).routes().get()));
            case MessageCommand.GetStatus query ->
                table.slices.isEmpty() && context.placementOf(state).hasHandover()
                        ? refusal("The messages of " + context.group()
                                + " are being moved with its entities. List them when \"uitto move\" is complete.")
                        : effects.reply(query.replyTo(), administration.status(table, query.limit()));
            case MessageCommand.Resolve request ->
                effects.reply(request.replyTo(), administration.resolve(table, request));
            case MessageCommand.EraseCopies request -> eraseCopies(state, table, request);
            case MessageCommand.Probe request -> {
                relay.probe(request.receiver());
                yield effects.reply(request.replyTo(), true);
            }
            case MessageCommand.CopiesErased done -> {
                table.erasing(done.erasedId()).forEach(row -> table.set(row.key(), null));
                yield effects.reply(done.replyTo(), true);
            }
            case MessageCommand.Pause pause -> {
                relay.pause(pause.id(), Duration.ofMillis(pause.millis()));
                yield effects.reply(pause.replyTo(), table.lastSent() > 0);
            }
            case MessageCommand.Resume resume -> effects.reply(resume.replyTo(), relay.resume(resume.id()));
            case MessageCommand.GetContent _, MessageCommand.GetPeers _ ->
                throw new IllegalArgumentException(command.getClass().getName() + " must be sent as a read");
        };
    }

    private Effect<Object, Object> eraseCopies(Object state, MessageTable table, MessageCommand.EraseCopies request) {
        // The log of a group that a move has vacated still has its messages. Its handover must be gone before the
        // purge.
        boolean isVacated = table.slices.isEmpty();
        boolean isAddressee = table.slices.equals(request.slices())
                && !(isVacated && context.placementOf(state).hasHandover());
        return isAddressee && (isVacated || !StoredValues.rowsOf(state).isEmpty())
                ? eraser.eraseCopies(state, table, request)
                : effects.reply(request.replyTo(), isAddressee);
    }

    private Effect<Object, Object> onBatch(Object state, MessageTable table, MessageCommand.Deliver batch) {
        if (!context.placementOf(state).slices().equals(Optional.of(batch.to()))) {
            return effects.reply(batch.replyTo(), new MessageCommand.Delivered(false, List.of()));
        } else if (isInboxFull(table, batch)) {
            return refusal("The inbox of " + context.group()
                    + " is full (uitto.messages.max-inbox-bytes). Retry or discard its parked messages.");
        }
        new BatchAcceptor(context, table, batch).accept();
        dispatcher.onAdded();
        return effects.reply(batch.replyTo(), new MessageCommand.Delivered(true, blockedIds(table, batch)));
    }

    private List<String> blockedIds(MessageTable table, MessageCommand.Deliver batch) {
        if (isOverflowing || context.machine.isMemoryFull().getAsBoolean()) {
            return List.of("");
        }
        boolean isFilling = table.inboxBytes() > context.settings.maxInboxBytes() / 4;
        return isFilling ? dispatcher.stuckReceivers(table, batch.messages()) : List.of();
    }

    /** The last quarter is reserved for batches that can be handled, so that a parked message does not keep out those of other groups. */
    private boolean isInboxFull(MessageTable table, MessageCommand.Deliver batch) {
        long freeBytes = context.settings.maxInboxBytes() - table.inboxBytes();
        return freeBytes <= 0
                || (freeBytes < context.settings.maxInboxBytes() / 4
                        && batch.messages().stream()
                                .anyMatch(bytes -> dispatcher.isStuck(table, Message.ofBytes(bytes))));
    }

    private static Effect<Object, Object> refusal(String reason) {
        return Decisions.effectOf(new Step.Unhandled(reason));
    }

    /**
     * Removes the next message from the inbox, and returns it; null if none is due.
     *
     * @param trace that of {@code next}. If a traced message needs one, {@code next} is repeated with it
     */
    @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
    GroupMessages.@Nullable Received take(MessageTable table, InboxDispatcher.Next next, Handling trace) {
        OptionalLong due = dispatcher.due(table, next);
        if (due.isEmpty()) {
            return null;
        }
        long number = due.getAsLong();
        Message message = Message.ofBytes(Objects.requireNonNull(table.remove(table.key(MessageTable.INBOX, number))));
        if (trace == Handling.NONE && !message.trace().isEmpty()) {
            CommandLocation location =
                    new CommandLocation(context.setup.group(), context.setup.self(), context.term, 0, number);
            Handling started = CommandTracing.of(context.machine.system())
                    .tracer()
                    .handled(location, message.trace().getBytes(UTF_8));
            if (started != Handling.NONE) {
                context.mailboxes.addFirst(next, started);
                return null;
            }
        }
        return new GroupMessages.Received(
                context.entities.commandFor(next.entityId(), decode(message), null), table, message.withNumber(number));
    }

    private Object decode(Message message) {
        try {
            return payloads.apply(message.payload()).value(context.codec, ReadMode.MESSAGE);
        } catch (NotSerializableException e) {
            throw new TemporaryRejectionException(
                    "This node cannot read the message, which waits for a leader that has its classes: "
                            + e.getMessage());
        }
    }

    /**
     * Throws unless new work may send {@code messages}. Work that was accepted earlier always may: no inbox waits for an outbox, so
     * receivers that send to each other cannot deadlock.
     */
    void requireSpace(MessageTable table, List<PostCommitSideEffect.Send<?>> messages) {
        if (isOutboxFull(table)) {
            throw outboxFull(table);
        }
        for (PostCommitSideEffect.Send<?> send : messages) {
            if (relay.isBlocked(receiverOf(send))) {
                throw new ReplicationException.OutboxFull(
                        "Too many messages for " + receiverOf(send)
                                + " wait for a failed one or a full stash (a quarter of uitto.messages.max-inbox-bytes), or its group has a full outbox or is at the memory limit. Retry later; \"uitto messages\" shows what delays them.");
            }
        }
    }

    /** Throws unless a message to the actor of an entity may send. No other limit restricts the rate of these. */
    void requireReserve(MessageTable table) {
        if (table.count(MessageTable.OUTBOX) - RESERVE_COUNT >= context.settings.maxOutboxCount()
                || table.outboxBytes() - RESERVE_BYTES >= context.settings.maxOutboxBytes()) {
            throw outboxFull(table);
        }
    }

    private ReplicationException.OutboxFull outboxFull(MessageTable table) {
        return new ReplicationException.OutboxFull(
                "The outbox of " + context.group() + " is full with " + table.count(MessageTable.OUTBOX)
                        + " messages and " + table.outboxBytes()
                        + " bytes (uitto.messages.max-outbox-messages, max-outbox-bytes). Retry later; \"uitto messages\" shows what delays them.");
    }

    private boolean isOutboxFull(MessageTable table) {
        return table.count(MessageTable.OUTBOX) >= context.settings.maxOutboxCount()
                || table.outboxBytes() >= context.settings.maxOutboxBytes();
    }

    private static Message.Party receiverOf(PostCommitSideEffect.Send<?> send) {
        return new Message.Party(send.group(), send.entityId(), send.slice());
    }

    /**
     * Adds {@code messages} to the outbox.
     *
     * @param isForwarded whether a received message has caused them
     */
    void send(
            MessageTable table,
            EntityAddressing.Address from,
            List<PostCommitSideEffect.Send<?>> messages,
            boolean isForwarded,
            Handling trace) {
        isOverflowing |= isForwarded && isOutboxFull(table);
        Message.Party sender = new Message.Party(context.name, from.id(), from.slice());
        messages.forEach(send -> add(table, sender, send, trace));
    }

    private void add(MessageTable table, Message.Party sender, PostCommitSideEffect.Send<?> send, Handling trace) {
        int lengthBytes = table.send(new Message(
                lineage.get().isKnown() ? lineage.get().currentId() : provisionalHistory,
                table.lastSent() + 1,
                sender,
                receiverOf(send),
                context.nowMillis(),
                trace.context(),
                encode(send.message())));
        if (lengthBytes > context.settings.maxMessageBytes()) {
            throw new IllegalArgumentException("A durable message has " + lengthBytes + " bytes, but may have only "
                    + context.settings.maxMessageBytes() + " (half of " + LargeMessages.MAX_BYTES + ")");
        }
    }

    private byte[] encode(Object message) {

        try {
            byte[] payload = StoredValue.of(context.codec.rest(message)).toBytes();
            roundTrips.require(message, true);
            return payload;
        } catch (KryoSerializationException e) {
            throw new IllegalArgumentException("The message of thenSend must be serializable: " + e.getMessage(), e);
        }
    }
}
