package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.part.ResultSources;
import org.uitto.replicated.internal.part.Transact;

/**
 * The scheduled calls of one replica of a shared log, which are the records of {@link Transact#CALLS_PART}; see
 * {@code docs/internals/mechanisms/transactions.md#procedures}. Used on the replica's thread.
 */
public interface CallScheduler {
    /** The start of a call's id in a {@code MessageStatus}. Its name follows. */
    String ID_PREFIX = "call:";

    /** The id that stands for all calls of a log. */
    String ALL_IDS = "calls";

    /** A read of the first calls whose transactions have written an entity of a type. It needs protocol version 9. */
    record FindCalls(String type, ActorRef<FoundCalls> replyTo) implements KryoSerializable {}

    /** The reply to {@link FindCalls}. */
    record FoundCalls(List<String> names) implements KryoSerializable {}

    /** The services of the log. */
    interface Log {
        StateMachineContext context();

        /** Passes the backlog of the calls to the metrics, until the result is run. */
        Runnable publish(Supplier<MessageStatus> backlog);

        /** Returns the parts of the application in the committed catalog. */
        List<String> parts();

        /** Returns the committed state of a part; null unless it runs on this node. */
        @Nullable
        Object stateOf(String part);
    }

    /** Starts to run the calls that are due. */
    void onLeadershipGained(Mailboxes<Object> mailboxes);

    void onLeadershipEnded();

    /** Called on the leader after the committed calls have changed. */
    void onChanged();

    /** Reads the committed calls that are due or have failed. The result is a {@code MessageStatus} or a {@code Rejection}. */
    CompletionStage<?> status(int limit);

    /** Reads the committed calls of a type. The result is a {@link FoundCalls} or a {@code Rejection}. */
    CompletionStage<?> find(String type);

    /** Returns the call that retries or discards one call, or else as many parked ones as fit into a log entry. */
    LeaderCall resolve(Optional<String> id, boolean discards);

    /** Returns the call that discards the next calls with one of the {@link ResultSources}. It has no writes if none is left. */
    LeaderCall discardCallsOf(long source);
}
