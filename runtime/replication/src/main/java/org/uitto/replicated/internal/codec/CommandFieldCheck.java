package org.uitto.replicated.internal.codec;

import java.io.NotSerializableException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Omission;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.MessageListener;
import org.uitto.kryo.internal.release.RemovalListener;
import org.uitto.replicated.RequiresAllFields;
import org.uitto.replicated.internal.effect.KeyedCommand;

/** Listens while a command is read, and decides whether it satisfies {@link RequiresAllFields}. Not thread-safe. */
public final class CommandFieldCheck implements MessageListener<Omission>, RemovalListener {
    private final SerializerBindings bindings;
    private final Consumer<Omission> logger;
    private @Nullable Omission skipped;
    private @Nullable String removal;

    CommandFieldCheck(SerializerBindings bindings, Consumer<Omission> logger) {
        this.bindings = bindings;
        this.logger = logger;
    }

    /** Reads a stashed command or a durable message. One that violates {@link RequiresAllFields} counts as unreadable. */
    public static Object read(StoredValue stored, KryoCodec codec) throws NotSerializableException {
        CommandFieldCheck check = new CommandFieldCheck(codec.bindings(), codec::logOmission);
        Object command = stored.value(codec, check);
        String refusal = (check.skipped != null || check.removal != null)
                        && KeyedCommand.unwrap(command) instanceof RequiresAllFields strict
                ? check.refusalOf(strict)
                : null;
        OverwriteCheck overwrites = new OverwriteCheck(codec);
        if (refusal == null && overwrites.appliesTo(stored.shapes())) {
            refusal = overwrites
                    .admitStored(KeyedCommand.unwrap(command), stored.shapes())
                    .orElse(null);
        }
        if (refusal != null) {
            throw new NotSerializableException(refusal);
        }
        return command;
    }

    /** Returns the error message for a command with another serializer than Kryo. */
    public static String missingSchema(Object command) {
        return command.getClass().getName()
                + " implements RequiresAllFields, but its serializer sends no schema to compare. Let Kryo serialize it, or remove the interface.";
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
            return missingSchema(command);
        } else if (skipped != null) {
            return "The leader's release lacks " + skipped.text()
                    + ", and would lose its value. Finish the rolling update.";
        }
        return command.mayLackRemovedFields() ? null : removal;
    }
}
