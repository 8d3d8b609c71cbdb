package org.uitto.replicated.internal.state;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.LeaderSession;

/** A command that the leader has accepted, until it is handled. */
final class QueuedCommand<Command> {
    /** Null for a command of the state machine itself, such as a timer's. */
    final @Nullable LeaderSession session;

    final Command command;

    /** The entity that it is for; null for the whole replicated actor. */
    final @Nullable String entityId;

    /** All entities of a transaction, or those that a call is known to need; null for any other command. */
    @Nullable
    List<String> participants;

    /** The commands that the disk store must load for a call, and how often it has had to. */
    List<?> unloaded = List.of();

    int loadCount;

    /** How often a transaction was found waiting, and how often it has let a prerequisite precede it. */
    int waitCount;

    int prerequisiteCount;

    /** Has the latest attempt. */
    CommandOrigin origin;

    /** Whether it has entered a mailbox, so that its session has continued without it. */
    boolean hasLeftSession;

    /** Evaluated at its turn; true if the timer that has sent it was cancelled while it waited. */
    BooleanSupplier isObsolete = () -> false;

    QueuedCommand(
            @Nullable LeaderSession session,
            CommandOrigin origin,
            Command command,
            @Nullable String entityId,
            @Nullable List<String> participants) {
        this.participants = participants;
        this.session = session;
        this.origin = origin;
        this.command = command;
        this.entityId = entityId;
    }

    /** Returns the commands whose data must be loaded at its turn. */
    List<?> toLoad() {
        return unloaded.isEmpty() ? List.of(command) : unloaded;
    }

    /** Makes a call wait for further mailboxes. Its own stays the first. It must not be in any. */
    void addParticipants(List<String> mailboxes) {
        if (!mailboxes.isEmpty()) {
            Set<String> all = new LinkedHashSet<>(
                    participants == null ? List.of(Objects.requireNonNull(entityId)) : participants);
            all.addAll(mailboxes);
            participants = List.copyOf(all);
        }
    }

    int entityCount() {
        return participants == null ? 1 : participants.size();
    }

    /** Returns one of the entities in whose mailboxes it waits. */
    @Nullable
    String entityAt(int index) {
        return participants == null ? entityId : participants.get(index);
    }

    /** Returns whether its proxy has stopped waiting for it. */
    boolean isGivenUp() {
        return session != null && origin.number() < session.firstUnanswered();
    }
}
