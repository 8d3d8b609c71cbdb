package org.uitto.replicated;

import java.time.Duration;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.japi.function.Function2;
import org.apache.pekko.stream.javadsl.Flow;
import org.uitto.replicated.internal.proxy.CommandFlowGraphStage;

/** Pekko Streams operators that send commands to a replicated actor. */
public final class ReplicatedFlow {
    private ReplicatedFlow() {}

    /**
     * Returns a flow that turns each element into a command, sends it to the actor and emits the replies in the order
     * of the elements. The commands also reach the actor in that order. The flow applies backpressure while
     * {@code inFlight} commands are awaiting a reply or downstream demand.
     *
     * <p>The flow fails with the first failed command, with the same exception as an ask: a
     * {@link ReplicationException}, or a {@link java.util.concurrent.TimeoutException} if no reply arrived in time.
     * Commands sent after the failed one may have taken effect, or may still do so. With a resuming supervision
     * strategy, the failed element is dropped instead.
     *
     * <p>All commands get the same reply-to reference. The actor must reply exactly once per command, through its
     * effect ({@code Effect.reply} or {@code thenReply}). A message sent to that reference in any other way fails the
     * stream, because it cannot be matched to a command.
     *
     * @param actor a reference returned by {@code Raft.ref} or {@code Raft.start}
     * @param inFlight the maximum number of commands in flight; at least 1, and within the limits
     *     {@code uitto.proxy.max-waiting-commands} and {@code uitto.replica.max-uncommitted-commands}
     * @param timeout the timeout for each reply; the stream may fail up to 12.5 % later
     * @param command creates a command from an element and the reply-to reference
     */
    public static <In, Command, Reply> Flow<In, Reply, NotUsed> ask(
            ActorRef<Command> actor, int inFlight, Duration timeout, Function2<In, ActorRef<Reply>, Command> command) {
        return Flow.fromGraph(new CommandFlowGraphStage<>(actor, inFlight, timeout, command));
    }
}
