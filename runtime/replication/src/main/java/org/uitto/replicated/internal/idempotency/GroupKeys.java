package org.uitto.replicated.internal.idempotency;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.EntityAddressing.Address;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.replicated.internal.tracing.CommandTracer.Call;

/** The idempotency keys of one replica. Only the leader runs this code: the others just apply its row changes. Not thread-safe. */
public final class GroupKeys {
    public static final String EXPIRY_SETTING = "uitto.idempotency.expire-after";

    /** Stands for an entity id in the purge of the results of transactions. */
    private static final String RESULTS_ID = "\0results";

    /** Rejects a command whose key was used, if it is unknown whether the command has taken effect. */
    public static final class OutcomeUnknownException extends RuntimeException {
        private static final long serialVersionUID = 1;

        OutcomeUnknownException(String message) {
            super(message, null, false, false);
        }
    }

    private final EntityAddressing entities;
    private final StateMachineContext context;

    // Null unless this node leads. The handler is created on first use.
    private @Nullable Mailboxes<Object> mailboxes;
    private @Nullable KeyHandler keys;

    public GroupKeys(EntityAddressing entities, StateMachineContext context) {

        this.entities = entities;
        this.context = context;
    }

    private KeyHandler keys() {
        if (keys == null) {
            keys = new KeyHandler(context, Objects.requireNonNull(mailboxes));
        }
        return keys;
    }

    /** The use of a key by one command. */
    public final class Use {
        /** The command for the application's machine; null if {@link #answer} is all there is to do. */
        public final @Nullable Object command;

        private final KeyHandler.Call call;
        private final boolean isInternal;

        private Use(@Nullable Object command, KeyHandler.Call call, boolean isInternal) {
            this.command = command;
            this.call = call;
            this.isInternal = isInternal;
        }

        /** Returns the steps that answer the command without the application's machine. */
        public List<Step> answer() {
            return Objects.requireNonNull(call.keyed.repeat());
        }

        /** Adds the key to {@code decision}, if the handler has taken the command. */
        public Decision<Object, Object> record(Decision<Object, Object> decision) {
            if (!decision.isConsumed()) {
                return isInternal ? call.withDirectReply(decision) : decision;
            }
            Decision<Object, Object> recorded = call.record(decision, hasEffect(decision));
            // A client's new key counts as growth, unless its command shrinks the state or is exempt.
            return isInternal
                    ? call.withDirectReply(recorded)
                    : recorded.withGrowth(() ->
                            decision.events().isEmpty() || decision.growth().getAsInt() >= 0 ? 1 : -1);
        }
    }

    /** The events with which the host of entities maintains a stash or timers are no effect of the command. */
    private boolean hasEffect(Decision<Object, Object> decision) {
        return !decision.messages().isEmpty()
                || decision.events().stream()
                        .anyMatch(event -> entities.subjectOf(event).isOfApplication());
    }

    /** Looks up the key of the command at {@code address}, whose message is {@code keyed}. Throws if it was used for a different command. */
    public Use check(Object state, Address address, KeyedCommand keyed) {
        String id = address.id();
        KeyHandler.Call call = keys().new Call(StoredValues.rowsOf(state), address.slice(), id, keyed);
        if (id.isEmpty()) {
            return new Use(call.keyed.repeat() == null ? call.keyed.message() : null, call, false);
        }
        // An entity sees a repeat too, because it may have to remove it from its stash.
        return new Use(entities.commandFor(id, call.keyed, address.activation()), call, address.activation() != null);
    }

    public Decision<Object, Object> run(Object state, KeyTask task) {
        List<RowsChanged.Change> changes = task.changes().apply(StoredValues.rowsOf(state));
        RowsChanged event = changes.contains(KeyRows.PURGE)
                ? new RowsChanged(changes, EntityAddressing.Impact.ERASES, RESULTS_ID)
                : new RowsChanged(changes);
        return event.appendTo(Decision.none(state));
    }

    /** Returns the task that empties the next keys of an entity before its erasure; null if none is left. */
    public @Nullable KeyTask beforeErasure(Object state, Address erasure) {
        return keys().remover.clear(StoredValues.rowsOf(state), erasure.slice(), erasure.id());
    }

    @SuppressWarnings("unchecked") // The mailboxes of a replica accept the commands of all its layers.
    public void onNotice(Object state, ReplicaNotice notice) {
        if (notice instanceof ReplicaNotice.Elected elected) {
            mailboxes = (Mailboxes<Object>) elected.mailboxes();
            keys = null;
        } else if (notice instanceof ReplicaNotice.Signaled signaled) {
            if (signaled.signal() instanceof ReplicaSignal.LeadershipLost) {
                mailboxes = null;
                keys = null;
            } else if (mailboxes != null && !StoredValues.rowsOf(state).isEmpty()) {
                keys().remover.scheduleSweep(StoredValues.rowsOf(state));
            }
        }
    }
}
