package org.uitto.replicated.internal.state;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.UserFailures;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedHere;
import org.uitto.replicated.internal.session.Origin;

/** Does what a command's effect says, once its time has come, and makes the command's answer. Not thread-safe. */
final class EffectSteps<Event, State> {
    private final ValueCodec codec;
    private final ValueLimits limits;
    private final Logger log;
    private boolean stopRequested;

    EffectSteps(ValueCodec codec, ValueLimits limits, Logger log) {
        this.codec = codec;
        this.limits = limits;
        this.log = log;
    }

    /** The reply that goes by way of the proxy: the first one for whom the command says it is. */
    Optional<Object> replyFor(Origin origin, Effect<Event, State> effect, State after) {
        for (Step<State> step : Inside.steps(effect)) {
            if (isFor(origin, step)) {
                return Optional.of(((Step.Reply<State>) step).messageFor(after));
            }
        }
        return Optional.empty();
    }

    private boolean isFor(Origin origin, Step<State> step) {
        return step instanceof Step.Reply<State> reply
                && Objects.equals(reply.replyTo(), origin.replyTo().orElse(null));
    }

    /** Takes all steps of {@code handled}. Returns what its proxy is answered. */
    Answer run(HandledCommand<Event, State> handled) {
        @Nullable Answer answer = handled.answer.orElse(null);
        boolean replied = false;
        for (Step<State> step : Inside.steps(handled.effect)) {
            try {
                if (!replied && isFor(handled.origin, step)) {
                    replied = true;
                    answer = answer == null ? read(handled, (Step.Reply<State>) step) : answer;
                } else {
                    run(step, handled.stateAfter);
                }
            } catch (Throwable e) {
                log.error(
                        "An effect failed after its command was committed; the next ones still run",
                        UserFailures.contain(e));
            }
        }
        Origin origin = handled.origin;
        return answer == null ? new Done(origin.number(), origin.sending().attempt()) : answer;
    }

    private void run(Step<State> step, State state) {
        if (step instanceof Step.Run<State> callback) {
            callback.callback().accept(state);
        } else if (step instanceof Step.Reply<State> reply) {
            reply.replyTo().tell(reply.messageFor(state));
        } else {
            stopRequested = true;
        }
    }

    /** The reply of a command that has changed nothing. */
    private Answer read(HandledCommand<Event, State> handled, Step.Reply<State> reply) {
        Origin origin = handled.origin;
        long attempt = origin.sending().attempt();
        Object message;
        try {
            message = reply.messageFor(handled.stateAfter);
        } catch (Throwable thrown) {
            Throwable e = UserFailures.contain(thrown);
            log.error("The reply function of a command without events failed", e);
            return new Failed(
                    origin.number(),
                    attempt,
                    Failure.REJECTED,
                    "Its reply function failed: " + UserFailures.describe(e));
        }
        if (origin.isLocal()) {
            return new RepliedHere(origin.number(), attempt, message);
        }
        try {
            return new Replied(
                    origin.number(),
                    attempt,
                    limits.reply(message, origin.sending().takesPieces(), codec));
        } catch (CodecException | RoundTripCheck.Refusal e) {
            log.error("A reply can't be sent", e);
            return new Failed(origin.number(), attempt, Failure.REJECTED, "Its reply can't be sent: " + e.getMessage());
        }
    }

    /** Whether an effect asked for this replica to stop. */
    boolean stopRequested() {
        return stopRequested;
    }
}
