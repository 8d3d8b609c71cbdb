package org.uitto.replicated.internal.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/** Creates and examines the decisions of state machines. */
public final class Decisions {
    private Decisions() {}

    /** Returns the decision for an effect of Uitto's own, whose values are immutable and need no {@link HandlerRunner}. */
    public static <Event, State> Decision<Event, State> of(
            State state, Effect<Event, State> effect, BiFunction<State, Event, State> eventHandler) {
        Decision<Event, State> applied =
                Decision.<Event, State>none(state).andEvents(Inside.events(effect), eventHandler);
        State after = applied.state();
        List<Step> steps = new ArrayList<>();
        for (PostCommitSideEffect<State> part : Inside.steps(effect)) {
            if (part instanceof PostCommitSideEffect.Reply<State> reply) {
                steps.add(new Step.Reply(reply.replyTo(), reply.messageFor(after)));
            } else if (part instanceof PostCommitSideEffect.Run<State> run) {
                steps.add(new Step.Callback(() -> run.callback().accept(after), false));
            } else {
                steps.add(((PostCommitSideEffect.Constant<State>) part).step());
            }
        }
        return applied.withSteps(steps);
    }

    /** Returns the effect that persists nothing, and has only {@code step}. */
    public static <Event, State> Effect<Event, State> effectOf(Step step) {
        return Inside.effect(List.of(), List.of(new PostCommitSideEffect.Constant<>(step)));
    }

    /** Returns whether {@code decision} does more after the commit than to answer {@code command}. */
    @SuppressWarnings("ReferenceEquality") // Comparing the references would register the path of an ask.
    public static boolean actsAfterCommit(Decision<?, ?> decision, Object command) {
        List<Step> steps = decision.steps();
        if (steps.size() != 1) {
            return !steps.isEmpty();
        }
        return steps.getFirst() instanceof Step.Reply reply
                ? reply.replyTo() != ReplyTargets.of(command).orElse(null)
                : !(steps.getFirst() instanceof Step.Unhandled);
    }

    /** Returns whether the sender of {@code command} accepts a reply after it was told that the command is done, unlike a stream. */
    public static boolean acceptsLateReply(Object command) {
        return ReplyTargets.of(command)
                .filter(ref -> !ReplyTargets.isAsk(ref) && ref.path().name().endsWith(ReplyTargets.STREAM_NAME))
                .isEmpty();
    }
}
