package org.uitto.replicated.internal.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.KeyedAttempt;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.KeyFences;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.protocol.ProxyInput.Fenced;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.session.CommandOrigin;

/**
 * Applies {@link KeyFences} to the commands of sessions. A command is checked before it leaves its session, so that the later ones
 * wait for its retry. From then on, its entity's mailbox keeps it in order with the others of its key. Not thread-safe.
 *
 * <p>A fence does not apply to the session that has raised it, and is removed when its key gets an outcome. So only a
 * repeat from another process takes a second round trip.
 */
final class CommandFences {
    private record Key(String entityId, String key) {}

    private final EntityAddressing entities;
    private final KeyFences fences = new KeyFences();

    CommandFences(EntityAddressing entities) {
        this.entities = entities;
    }

    private @Nullable Key keyOf(Object command, @Nullable String entityId) {
        return entities.messageOf(command) instanceof KeyedCommand keyed
                ? new Key(Objects.requireNonNullElse(entityId, ""), keyed.key())
                : null;
    }

    /** Returns the result of a command that its proxy has to send again; null if it is admitted. */
    @Nullable
    Fenced check(CommandOrigin origin, Object command, @Nullable String entityId) {
        BatchHeader header = origin.header();
        Key key = header.mark() == BatchHeader.NO_MARK ? null : keyOf(command, entityId);
        return key == null || fences.admits(header.session(), key, header.mark())
                ? null
                : new Fenced(origin.number(), header.attempt(), fences.mark());
    }

    /** Records that a command is admitted. */
    void raise(QueuedCommand<?> queued) {
        Key key = keyOf(queued.command, queued.entityId);
        if (key != null) {
            fences.raise(queued.origin.header().session(), key);
        }
    }

    /** Records that the decision of a command is proposed. */
    void onProposed(QueuedCommand<?> queued, Decision<?, ?> decision) {
        Key key = keyOf(queued.command, queued.entityId);
        if (key != null && decision.isConsumed() && decision.steps().stream().noneMatch(CommandFences::isProvisional)) {
            fences.remove(key);
        }
    }

    private static boolean isProvisional(Step step) {
        return step instanceof Step.Reply reply && reply.value() instanceof KeyedAttempt.Provisional;
    }
}
