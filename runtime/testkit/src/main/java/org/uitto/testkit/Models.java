package org.uitto.testkit;

import java.util.List;
import java.util.function.Function;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.RehearsedBehavior;
import org.uitto.testkit.internal.history.LinearizabilityChecker;
import org.uitto.testkit.internal.history.LinearizabilityVerdict;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.support.SentCommand;
import org.uitto.testkit.internal.support.ValueComparator;

/** The sequential models against which a {@link ReplicatedTestKit} can check client histories for linearizability. */
public final class Models {
    private Models() {}

    /**
     * Returns a model that runs the behavior's own handlers, one command at a time. The handlers define what is
     * correct, so this finds bugs that replication exposes, but not logic errors in the handlers. Command handlers
     * whose replies depend on the clock or on randomness need a custom model instead.
     */
    public static <Command> SequentialSemantics<Command> sequential() {
        return sequential(_ -> "");
    }

    /**
     * Like {@link #sequential()}, for a state that consists of independent parts such as keys. This makes long
     * histories much faster to check.
     *
     * @param part returns the part that a command affects; the command must neither read nor change any other
     */
    public static <Command> SequentialSemantics<Command> sequential(Function<? super Command, ?> part) {
        return new SequentialSemantics<>() {
            @Override
            public LinearizabilityVerdict check(
                    ReplicatedBehavior<? super Command, ?, ?> behavior,
                    ValueComparator values,
                    List<Operation<SentCommand<Command>, Reply>> history,
                    long stepLimit) {
                return new LinearizabilityChecker<>(
                                new HandlerModel<>(
                                        ReplicatedBehaviorTestKit.of(RehearsedBehavior.ofActor(behavior)),
                                        values,
                                        part),
                                stepLimit)
                        .checkInClientOrder(history);
            }
        };
    }

    /** Returns a custom model. Its inputs are commands, and its results are their replies. */
    public static <State, Command> SequentialSemantics<Command> of(SequentialModel<State, Command, Object> model) {
        return new SequentialSemantics<>() {
            @Override
            public LinearizabilityVerdict check(
                    ReplicatedBehavior<? super Command, ?, ?> behavior,
                    ValueComparator values,
                    List<Operation<SentCommand<Command>, Reply>> history,
                    long stepLimit) {
                return new LinearizabilityChecker<>(new UserModelAdapter<>(model, values), stepLimit)
                        .checkInClientOrder(
                                history.stream().map(Models::unknownIfNoReply).toList());
            }
        };
    }

    /** A user's model has no result that stands for a missing reply. */
    private static <I> Operation<I, SequentialSemantics.Reply> unknownIfNoReply(
            Operation<I, SequentialSemantics.Reply> sent) {
        SequentialSemantics.Reply reply = sent.result();
        return reply != null && reply.isNone()
                ? new Operation<>(
                        sent.client(),
                        sent.input(),
                        sent.callNanos(),
                        sent.returnNanos(),
                        Operation.Outcome.UNKNOWN,
                        null)
                : sent;
    }

    /**
     * Returns no model, so that linearizability is not checked. Use it for an actor with timers, whose replies depend
     * on more than the clients' commands. The other checks still run: every client gets a reply, the replicas agree,
     * and the handlers follow the rules.
     */
    public static <Command> SequentialSemantics<Command> none() {
        return new SequentialSemantics<>() {
            @Override
            public LinearizabilityVerdict check(
                    ReplicatedBehavior<? super Command, ?, ?> behavior,
                    ValueComparator values,
                    List<Operation<SentCommand<Command>, Reply>> history,
                    long stepLimit) {
                return new LinearizabilityVerdict.Linearizable();
            }
        };
    }

    /** A model made of a behavior's own handlers. */
    private record HandlerModel<Command, Event, State>(
            ReplicatedBehaviorTestKit<? super Command, Event, State> rehearsal,
            ValueComparator values,
            Function<? super Command, ?> part)
            implements SequentialModel<State, SentCommand<Command>, SequentialSemantics.Reply> {
        @Override
        public State initial() {
            return rehearsal.emptyState();
        }

        @Override
        public Step<State, SequentialSemantics.Reply> apply(State state, SentCommand<Command> sent) {
            ReplicatedBehaviorTestKit.Outcome<Event, State> outcome;
            try {
                outcome = rehearsal.handle(state, sent.command());
            } catch (RuntimeException _) {
                return new Step<>(state, SequentialSemantics.Reply.none(values)); // A rejected command has no reply.
            }
            return new Step<>(
                    outcome.state(),
                    outcome.replies().stream()
                            .filter(reply -> reply.replyTo().equals(sent.replyTo()))
                            .findFirst()
                            .map(reply -> new SequentialSemantics.Reply(reply.message(), values))
                            .orElseGet(() -> SequentialSemantics.Reply.none(values)));
        }

        @Override
        public Object part(SentCommand<Command> sent) {
            return part.apply(sent.command());
        }

        @Override
        public boolean isRead(SentCommand<Command> sent) {
            return false; // Whether a command is read-only is known only after it has been handled.
        }
    }

    /** Adapts a user's model. */
    private record UserModelAdapter<State, Command>(
            SequentialModel<State, Command, Object> model, ValueComparator values)
            implements SequentialModel<State, SentCommand<Command>, SequentialSemantics.Reply> {
        @Override
        public State initial() {
            return model.initial();
        }

        @Override
        public Step<State, SequentialSemantics.Reply> apply(State state, SentCommand<Command> sent) {
            Step<State, Object> step = model.apply(state, sent.command());
            return new Step<>(step.state(), new SequentialSemantics.Reply(step.result(), values));
        }

        @Override
        public Object part(SentCommand<Command> sent) {
            return model.part(sent.command());
        }

        @Override
        public boolean isRead(SentCommand<Command> sent) {
            return model.isRead(sent.command());
        }
    }
}
