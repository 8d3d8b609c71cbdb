package org.uitto.replicated.internal.part;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Expands the calls of procedures for the leader of a shared log. Used on the replica's thread. */
public interface CallHandler<State> {
    /**
     * Runs a procedure on the speculative state. Throws like the handler of a command.
     *
     * @param isBusy whether the call would have to wait for a mailbox
     * @param loadCount how often the call has been {@link Unloaded}
     */
    Result expand(State state, ProcedureCall call, Predicate<String> isBusy, int loadCount);

    /** What the leader does next with a call. */
    sealed interface Result {}

    /** The state machine handles {@code command} in place of the call, in this step. */
    record Expanded(Object command, List<String> mailboxes) implements Result {}

    /**
     * The call enters these mailboxes, and is expanded again at its turn.
     *
     * @param prerequisite a command that must precede it; null if one of the mailboxes is busy
     */
    record Postponed(List<String> mailboxes, @Nullable Object prerequisite) implements Result {}

    /**
     * The call is expanded again when the disk store has loaded some commands.
     *
     * @param commands starts to find them. It never fails, and may complete on any thread
     */
    record Unloaded(Supplier<CompletionStage<List<?>>> commands) implements Result {}
}
