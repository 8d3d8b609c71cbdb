package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rules of one part of a shared log that depend on other parts. The leader checks them once for each decision, after all
 * steps of a transaction. Used on the replica's thread.
 */
public interface PartCheck {
    /** A running part with a check, and its states before and after a decision. */
    record Part(String name, PartCheck check, Object before, Object after) {}

    /** The parts of the log, for one decision. */
    interface Log {
        /** Stands for the log of a group that shares it with none. */
        Log EMPTY = new Log() {
            @Override
            public List<String> partNames() {
                return List.of();
            }

            @Override
            public @Nullable Part part(String name) {
                return null;
            }
        };

        List<String> partNames();

        /** Returns null unless the part runs and has a check. */
        @Nullable
        Part part(String name);
    }

    /** Throws to reject a decision in which {@code own} has these events. It changes no state. */
    void check(Part own, List<?> events, Log log);

    /** Passes on each other part that the check of a command will probably read, with a command that reads the same. */
    void forEachRead(Object command, BiConsumer<String, Object> action);
}
