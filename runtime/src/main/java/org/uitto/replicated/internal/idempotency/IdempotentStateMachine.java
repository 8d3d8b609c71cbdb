package org.uitto.replicated.internal.idempotency;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowStateMachine;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.tracing.CommandTracer.Call;

/** Adds idempotency keys to the state machine of a replica. Only the leader runs this code: the others just apply its row changes. */
public class IdempotentStateMachine extends RowStateMachine {
    public static final String EXPIRY_SETTING = "uitto.idempotency.expire-after";

    private final StateMachineContext context;

    // Null unless this node leads. The handler is created on first use.
    private @Nullable Mailboxes<Object> mailboxes;
    private @Nullable KeyHandler keys;

    // Whether the command that was handled last adds a key for a client, or only maintains keys.
    private boolean addsKey;
    private boolean isTask;

    protected IdempotentStateMachine(StateMachineDefinition<?, ?, ?> definition, StateMachineContext context) {
        super(definition, context);
        this.context = context;
    }

    private KeyHandler keys() {
        if (keys == null) {
            keys = new KeyHandler(context, Objects.requireNonNull(mailboxes));
        }
        return keys;
    }

    @Override
    public Effect<Object, Object> handle(Object state, Object command) {
        addsKey = false;
        isTask = command instanceof KeyTask;
        if (command instanceof KeyTask task) {
            return withRows(
                    Inside.effect(List.of(), List.of()),
                    new RowsChanged(task.changes().apply(host.rowsOf(state))));
        }
        return host.messageIn(command) instanceof KeyedCommand keyed
                ? handleKeyed(state, command, keyed)
                : super.handle(state, command);
    }

    private Effect<Object, Object> handleKeyed(Object state, Object command, KeyedCommand keyed) {
        if (!context.hasFourthVersion()) {
            return Inside.effect(
                    List.of(),
                    List.of(
                            new PostCommitSideEffect.Unhandled<>(
                                    "Idempotency keys need protocol version 4. Update all nodes, then run \"uitto upgrade\"; see docs/operate/upgrade.md.")));
        }
        String id = Objects.requireNonNullElse(addressing().addresseeOf(command), "");
        // The reply function of an entity is already bound to its own state.
        KeyHandler.Call call = keys()
        .new Call(
                host.rowsOf(state), host.sliceOf(id), id, keyed, events -> id.isEmpty() ? after(state, events) : state);
        Effect<Object, Object> effect = id.isEmpty()
                ? call.apply(message -> super.handle(state, message))
                : super.handle(state, host.withMessage(command, call));
        addsKey = !call.changes.isEmpty() && !host.isInternal(command);
        return withRows(effect, new RowsChanged(call.changes));
    }

    private Object after(Object state, List<?> events) {
        Object after = state;
        for (Object event : events) {
            after = speculate(after, event);
        }
        return after;
    }

    /** An erasure waits until the entity's keys are removed. */
    @Override
    public @Nullable Object prerequisite(Object state, Object command) {
        if (command instanceof KeyTask) {
            return null;
        }
        String erased = host.erasedBy(command);
        KeyTask removal =
                erased == null ? null : keys().remover.clear(host.rowsOf(state), host.sliceOf(erased), erased);
        return removal != null ? removal : super.prerequisite(state, command);
    }

    /** A new key counts as growth, unless its command shrinks the state or is exempt. */
    @Override
    public int growth(Object before, List<?> events, Object after) throws CodecException {
        int own = isTask ? -1 : super.growth(before, events, after);
        return addsKey && (own == 0 || events.get(0) instanceof RowsChanged) ? 1 : own;
    }

    @Override
    public void onRejected(Object command, String reason, boolean isTemporary) {
        if (!(command instanceof KeyTask)) {
            super.onRejected(command, reason, isTemporary);
        }
    }

    @Override
    public void onLeading(Mailboxes<Object> ofTerm) {
        mailboxes = ofTerm;
        keys = null;
        super.onLeading(ofTerm);
    }

    @Override
    public void signal(Object state, ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.LeadershipLost) {
            mailboxes = null;
            keys = null;
        } else if (mailboxes != null && !host.rowsOf(state).isEmpty()) {
            keys().remover.scheduleSweep(host.rowsOf(state));
        }
        super.signal(state, signal);
    }
}
