package org.uitto.replicated.internal.codec;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.Omission;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.internal.schema.RemovalListener;
import org.uitto.replicated.RequiresAllFields;

/** Listens while a command is read, and decides whether it satisfies {@link RequiresAllFields}. Not thread-safe. */
final class CommandFieldCheck implements Consumer<Omission>, RemovalListener {
    private final SerializerBindings bindings;
    private final Consumer<Omission> logger;
    private @Nullable Omission skipped;
    private @Nullable String removal;

    CommandFieldCheck(SerializerBindings bindings, Consumer<Omission> logger) {
        this.bindings = bindings;
        this.logger = logger;
    }

    /** Forgets the previous command. */
    void reset() {
        skipped = null;
        removal = null;
    }

    @Override
    public void accept(Omission omission) {
        logger.accept(omission);
        skipped = omission;
    }

    @Override
    public void onRemovedByWriter(Class<?> type, String field) {
        removal = "The caller's release has removed " + field + " of " + type.getName()
                + ", which the leader's release may still use. Finish the rolling update, or first deploy a release that keeps the field, and lists it in @Removed.";
    }

    /** Returns why the command that was just read is rejected, or null. */
    @Nullable
    String refusalOf(RequiresAllFields command) {
        if (bindings.delegateFor(command) != null) {
            return command.getClass().getName()
                    + " implements RequiresAllFields, but its serializer sends no schema to compare. Let Kryo serialize it, or remove the interface.";
        } else if (skipped != null) {
            return "The leader's release lacks " + skipped.text()
                    + ", and would lose its value. Finish the rolling update.";
        }
        return command.mayLackRemovedFields() ? null : removal;
    }
}
