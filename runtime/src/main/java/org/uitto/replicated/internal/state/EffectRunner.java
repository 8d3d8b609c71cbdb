package org.uitto.replicated.internal.state;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.session.CommandOrigin;

/** Runs the side effects of a command after its commit, and creates the reply for its proxy. Not thread-safe. */
final class EffectRunner<Event, State> {
    private final ValueCodec codec;
    private final EventAndReplySizeLimits limits;
    private final Logger log;
    private boolean stopRequested;

    EffectRunner(ValueCodec codec, EventAndReplySizeLimits limits, Logger log) {
        this.codec = codec;
        this.limits = limits;
        this.log = log;
    }

    /**
     * Returns the reply that is sent through the proxy: the first one addressed to the command's reply-to reference.
     */
    Optional<Object> replyFor(CommandOrigin origin, Effect<Event, State> effect, State after) {
        for (PostCommitSideEffect<State> step : Inside.steps(effect)) {
            if (isReplyTo(origin, step)) {
                return Optional.of(((PostCommitSideEffect.Reply<State>) step).messageFor(after));
            }
        }
        return Optional.empty();
    }

    /** Returns whether {@code effect} has no side effect, and no ask to fail. */
    static boolean hasNothingToRun(CommandOrigin origin, Effect<?, ?> effect) {
        List<?> steps = Inside.steps(effect);
        return steps.isEmpty()
                || (steps.size() == 1
                        && steps.get(0) instanceof PostCommitSideEffect.Unhandled
                        && origin.replyTo().isEmpty());
    }

    private boolean isReplyTo(CommandOrigin origin, PostCommitSideEffect<State> step) {
        return step instanceof PostCommitSideEffect.Reply<State> reply
                && Objects.equals(reply.replyTo(), origin.replyTo().orElse(null));
    }

    /** Runs all side effects of {@code handled}, and returns the reply for its proxy. */
    CommandResult run(HandledCommand<Event, State> handled) {
        @Nullable CommandResult result = handled.reply.orElse(null);
        boolean replied = false;
        String unhandledReason = null;
        for (PostCommitSideEffect<State> step : Inside.steps(handled.effect)) {
            try {
                if (!replied && isReplyTo(handled.origin, step)) {
                    replied = true;
                    result = result == null ? readOnlyReply(handled, (PostCommitSideEffect.Reply<State>) step) : result;
                } else if (step instanceof PostCommitSideEffect.Unhandled<State> unhandled) {
                    unhandledReason = unhandled.reason();
                } else {
                    run(step, handled.stateAfter);
                }
            } catch (Throwable e) {
                log.error(
                        "A side effect failed after its command was committed; the remaining side effects still run",
                        ApplicationExceptionPolicy.contain(e));
            }
        }
        CommandOrigin origin = handled.origin;
        if (result == null && unhandledReason != null && origin.replyTo().isPresent()) {
            return new Failed(origin.number(), origin.header().attempt(), Failure.REJECTED, unhandledReason);
        }
        return result == null ? new Done(origin.number(), origin.header().attempt()) : result;
    }

    private void run(PostCommitSideEffect<State> step, State state) {
        if (step instanceof PostCommitSideEffect.Run<State> callback) {
            callback.callback().accept(state);
        } else if (step instanceof PostCommitSideEffect.Reply<State> reply) {
            reply.replyTo().tell(reply.messageFor(state));
        } else {
            stopRequested = true;
        }
    }

    /** Computes the reply of a command without events. */
    private CommandResult readOnlyReply(HandledCommand<Event, State> handled, PostCommitSideEffect.Reply<State> reply) {
        CommandOrigin origin = handled.origin;
        long attempt = origin.header().attempt();
        Object message;
        try {
            message = reply.messageFor(handled.stateAfter);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            log.error(
                    "The function that computes the reply threw an exception, for a command that persisted no events",
                    e);
            return new Failed(
                    origin.number(),
                    attempt,
                    Failure.REJECTED,
                    "Its reply function failed: " + ApplicationExceptionPolicy.describe(e));
        }
        if (origin.isLocal()) {
            return new RepliedLocally(origin.number(), attempt, message);
        }
        try {
            return new Replied(
                    origin.number(),
                    attempt,
                    limits.reply(message, origin.header().acceptsChunks(), codec));
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            log.error("Cannot serialize a reply", e);
            return new Failed(
                    origin.number(), attempt, Failure.REJECTED, "Its reply cannot be sent: " + e.getMessage());
        }
    }

    /** Returns whether an effect has requested that this replica stop. */
    boolean stopRequested() {
        return stopRequested;
    }
}
