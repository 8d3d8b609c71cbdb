package org.uitto.replicated.internal.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRefFactory;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * The commands that wait for their entities. An entity has a mailbox only while it is held or has commands. The id null stands for a single
 * actor. Not thread-safe.
 *
 * <p>A transaction enters the mailboxes of all its entities at once, and has its turn when it is first in all. They all have the transactions in
 * the same order, so no cycle forms and none starves.
 */
final class CommandMailboxes<Command> implements Mailboxes<Command> {
    /** A session's id is the index of its opening entry, and there is no index 0. */
    private static final long NO_SESSION = 0;

    private final class Mailbox {
        final Deque<QueuedCommand<Command>> commands = new ArrayDeque<>(1);
        int holdCount;

        @Nullable
        QueuedCommand<Command> first(Predicate<QueuedCommand<Command>> isAllowed) {
            for (QueuedCommand<Command> queued : commands) {
                if (isAllowed.test(queued)) {
                    return queued;
                }
            }
            return null;
        }
    }

    private final long term;
    private final ActorContext<ReplicaInput> context;
    private final ActorRef<ReplicaInput> replica;
    private final EntityAddressing entities;
    private final Map<@Nullable String, Mailbox> byEntity = new HashMap<>();

    /** The entities that have commands and are not held, in the order of their turns. */
    private final Set<@Nullable String> ready = new LinkedHashSet<>();

    /** The commands of each session that has some here, by number. */
    private final Map<LeaderSession, Map<Long, QueuedCommand<Command>>> bySession = new LinkedHashMap<>();

    /** The transactions that are here, in the order of their arrival. */
    private final Set<QueuedCommand<Command>> transactions = new LinkedHashSet<>();

    private int sessionCommandCount;
    private long nextInternalNumber = 1;

    CommandMailboxes(long term, ActorContext<ReplicaInput> context, EntityAddressing entities) {
        this.term = term;
        this.context = context;
        this.replica = context.getSelf();
        this.entities = entities;
    }

    @Override
    public void execute(Runnable task) {
        replica.tell(new ReplicaInput.RunTask(task));
    }

    @Override
    public ActorRefFactory actors() {
        return Adapter.toClassic(context);
    }

    @Override
    public void add(Command command) {
        enqueue(internal(command, Handling.NONE), false);
    }

    /** Adds a command that is skipped if it has to wait, and {@code isObsolete} by then. */
    void add(Command command, BooleanSupplier isObsolete) {
        QueuedCommand<Command> queued = internal(command, Handling.NONE);
        if (isOccupied(queued.entityId)) {
            queued.isObsolete = isObsolete;
        }
        enqueue(queued, false);
    }

    @Override
    public void addFirst(Command command, Handling trace) {
        enqueue(internal(command, trace), true);
    }

    private QueuedCommand<Command> internal(Command command, Handling trace) {
        long number = nextInternalNumber++;
        BatchHeader header = new BatchHeader(NO_SESSION, term, number, number, number, false);
        CommandOrigin origin =
                new CommandOrigin(context.getSystem().ignoreRef(), header, number, Optional.empty(), true, trace);
        return new QueuedCommand<>(
                null, origin, command, entities.addressOf(command).entityId(), null);
    }

    void enqueue(QueuedCommand<Command> queued, boolean isFirst) {
        queued.hasLeftSession = true;
        for (int i = 0; i < queued.entityCount(); i++) {
            Mailbox mailbox = byEntity.computeIfAbsent(queued.entityAt(i), _ -> new Mailbox());
            if (isFirst) {
                mailbox.commands.addFirst(queued);
            } else {
                mailbox.commands.add(queued);
            }
            update(queued.entityAt(i), mailbox);
        }
        if (queued.participants != null) {
            transactions.add(queued);
        }
        if (queued.session != null) {
            bySession
                    .computeIfAbsent(queued.session, _ -> new LinkedHashMap<>())
                    .put(queued.origin.number(), queued);
            sessionCommandCount++;
        }
    }

    /** Takes a command out of its mailboxes. */
    void remove(QueuedCommand<Command> queued) {
        for (int i = 0; i < queued.entityCount(); i++) {
            Mailbox mailbox = Objects.requireNonNull(byEntity.get(queued.entityAt(i)));
            mailbox.commands.remove(queued);
            ready.remove(queued.entityAt(i));
            update(queued.entityAt(i), mailbox);
        }
        if (queued.participants != null) {
            transactions.remove(queued);
        }
        bySession.computeIfPresent(queued.session, (_, commands) -> {
            sessionCommandCount--;
            commands.remove(queued.origin.number());
            return commands.isEmpty() ? null : commands;
        });
    }

    /** Returns a view of the transactions that wait. */
    Set<QueuedCommand<Command>> transactions() {
        return transactions;
    }

    /** Returns an entity for which a transaction has to wait; null if it has its turn. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    String awaitedBy(QueuedCommand<Command> transaction, Predicate<QueuedCommand<Command>> isAllowed) {
        for (String entityId : Objects.requireNonNull(transaction.participants)) {
            Mailbox mailbox = Objects.requireNonNull(byEntity.get(entityId));
            if (mailbox.holdCount > 0 || mailbox.first(isAllowed) != transaction) {
                return entityId;
            }
        }
        return null;
    }

    /** Returns whether a new command would have to wait for one of its entities. */
    boolean isOccupiedFor(QueuedCommand<Command> queued) {
        for (int i = 0; i < queued.entityCount() && !byEntity.isEmpty(); i++) {
            if (byEntity.containsKey(queued.entityAt(i))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void hold(@Nullable String entityId) {
        byEntity.computeIfAbsent(entityId, _ -> new Mailbox()).holdCount++;
        ready.remove(entityId);
    }

    @Override
    public void release(@Nullable String entityId) {
        Mailbox mailbox = Objects.requireNonNull(byEntity.get(entityId));
        mailbox.holdCount--;
        update(entityId, mailbox);
    }

    private void update(@Nullable String entityId, Mailbox mailbox) {
        if (mailbox.holdCount == 0 && mailbox.commands.isEmpty()) {
            byEntity.remove(entityId);
        } else if (mailbox.holdCount == 0) {
            ready.add(entityId);
        }
    }

    @Override
    public boolean isOccupied(@Nullable String entityId) {
        return !byEntity.isEmpty() && byEntity.containsKey(entityId);
    }

    boolean hasCommandsOf(LeaderSession session) {
        return !bySession.isEmpty() && bySession.containsKey(session);
    }

    int sessionCommandCount() {
        return sessionCommandCount;
    }

    /** Returns whether the command of {@code retry} is here. It is then answered for its latest attempt. */
    boolean takesRetry(LeaderSession session, CommandOrigin retry) {
        QueuedCommand<Command> queued = hasCommandsOf(session)
                ? Objects.requireNonNull(bySession.get(session)).get(retry.number())
                : null;
        if (queued != null && retry.header().attempt() > queued.origin.header().attempt()) {
            CommandOrigin first = queued.origin;
            queued.origin = new CommandOrigin(
                    first.proxy(), retry.header(), first.number(), first.replyTo(), first.isLocal(), first.handling());
        }
        return queued != null;
    }

    /** Removes and returns the next allowed command whose turn has come; null if there is none. */
    @Nullable
    QueuedCommand<Command> poll(Predicate<QueuedCommand<Command>> isAllowed) {
        for (Iterator<@Nullable String> turns = ready.iterator(); turns.hasNext(); ) {
            Mailbox mailbox = Objects.requireNonNull(byEntity.get(turns.next()));
            QueuedCommand<Command> next = mailbox.first(isAllowed);
            if (next != null && (next.participants == null || awaitedBy(next, isAllowed) == null)) {
                remove(next);
                return next;
            } else if (next != null && next.equals(mailbox.commands.peek())) {
                turns.remove(); // The last of the transaction's mailboxes to become ready gives it its turn.
            }
        }
        return null;
    }

    void forEachOfSessions(Consumer<CommandOrigin> action) {
        bySession.values().forEach(commands -> commands.values().forEach(queued -> action.accept(queued.origin)));
    }
}
