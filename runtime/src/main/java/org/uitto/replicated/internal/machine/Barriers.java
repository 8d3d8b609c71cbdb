package org.uitto.replicated.internal.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.PostCommitSideEffect.Barrier;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/** Makes commands wait for the effects of earlier ones; see {@link Barrier}. */
public final class Barriers {
    private Barriers() {}

    /** Returns whether {@code effect} does more after the commit than to answer {@code command}. */
    @SuppressWarnings("ReferenceEquality") // Comparing the references would register the path of an ask.
    public static boolean actsAfterCommit(Effect<?, ?> effect, Object command) {
        List<? extends PostCommitSideEffect<?>> steps = Inside.steps(effect);
        if (sends(effect)) {
            steps = steps.stream()
                    .filter(step -> !(step instanceof PostCommitSideEffect.Send))
                    .toList();
        }
        if (steps.size() != 1) {
            return !steps.isEmpty();
        }
        return steps.get(0) instanceof PostCommitSideEffect.Reply<?> reply
                ? reply.replyTo() != ReplyTargets.of(command).orElse(null)
                : !(steps.get(0) instanceof PostCommitSideEffect.Unhandled);
    }

    /** Returns whether {@code effect} has a durable message, which is committed like an event. */
    public static boolean sends(Effect<?, ?> effect) {
        for (PostCommitSideEffect<?> step : Inside.steps(effect)) {
            if (step instanceof PostCommitSideEffect.Send) {
                return true;
            }
        }
        return false;
    }

    /** Returns {@code effect} with a barrier at its end. */
    public static <Event, State> Effect<Event, State> add(Effect<Event, State> effect, Consumer<State> onComplete) {
        List<PostCommitSideEffect<State>> steps = new ArrayList<>(Inside.steps(effect));
        steps.add(new Barrier<>(onComplete));
        return Inside.effect(Inside.events(effect), steps);
    }

    public static boolean isIn(Effect<?, ?> effect) {
        List<?> steps = Inside.steps(effect);
        return !steps.isEmpty() && steps.get(steps.size() - 1) instanceof Barrier;
    }

    /** Returns whether the sender of {@code command} accepts a reply after it was told that the command is done, unlike a stream. */
    public static boolean acceptsLateReply(Object command) {
        return ReplyTargets.of(command)
                .filter(ref -> !ReplyTargets.isAsk(ref) && ref.path().name().endsWith(ReplyTargets.STREAM_NAME))
                .isEmpty();
    }
}
