package org.uitto.replicated.internal.behavior;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.copy.ActorRefReplacer;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/**
 * Turns {@code replyTo.tell(...)} in a command handler into a step of its effect, so that the message leaves only after the state that
 * the handler saw is committed. The handler gets a copy of the command in which each typed actor reference is replaced by an equal one
 * that collects messages while a handler runs on the calling thread.
 */
@SuppressWarnings("ReferenceEquality") // A part without references is the identical object.
public final class HeldReplies {
    private static final Logger LOG = LoggerFactory.getLogger(HeldReplies.class);

    private static final ClassValue<AtomicBoolean> HAS_WARNED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> command) {
            return new AtomicBoolean();
        }
    };

    /** The messages sent by the handler that runs on each thread. */
    private static final ThreadLocal<Outbox> OUTBOX = ThreadLocal.withInitial(Outbox::new);

    private record HeldMessage(ActorRef<Object> target, Object message) {}

    private static final class Outbox {
        final List<HeldMessage> held = new ArrayList<>();
        boolean isOpen;
        boolean sendsImmediately;

        /** The ask of the command whose side effect is running, and whether it has its one message. */
        @Nullable
        ActorRef<Object> ask;

        boolean isAskAnswered;

        /** Freezes the messages of the callback that is running. */
        UnaryOperator<Object> freezer = UnaryOperator.identity();
    }

    /** Equal to the original reference, and serialized like it. Outside of a handler it sends immediately. */
    private static final class HeldRef extends ActorRefAdapter<Object> {
        private static final long serialVersionUID = 1;

        private final ActorRef<Object> original;

        HeldRef(ActorRefAdapter<Object> original) {
            super(original.classicRef());
            this.original = unwrap(original);
        }

        @Override
        public void tell(Object message) {
            Outbox outbox = OUTBOX.get();
            if (outbox.isOpen) {
                outbox.held.add(new HeldMessage(
                        original, Objects.requireNonNull(message, "A command handler sent null as a message")));
            }
            if (!outbox.isOpen || outbox.sendsImmediately) {
                send(original, outbox.freezer.apply(message));
            }
        }
    }

    private HeldReplies() {}

    /**
     * Calls {@code handler}, and returns its effect with steps for the messages that it sent. If it throws, they are
     * dropped.
     *
     * @param sendsImmediately whether these messages are also sent immediately, for a caller that runs no steps
     */
    @SuppressWarnings("unchecked")
    static <Command, Event, State> Effect<Event, State> handle(
            CommandHandler<Command, Event, State> handler, State state, Command command, boolean sendsImmediately) {
        Outbox outbox = OUTBOX.get();
        if (outbox.isOpen) { // A handler calls another behavior, and the outer call holds the messages of both.
            return handler.apply(state, command);
        }
        outbox.isOpen = true;
        outbox.sendsImmediately = sendsImmediately;

        try {
            Object given = ActorRefReplacer.replaceIn(command, HeldReplies::hold);
            Effect<Event, State> effect = handler.apply(state, (Command) given);
            if (!outbox.held.isEmpty()) {
                return Inside.effect(Inside.events(effect), stepsFor(outbox.held, Inside.steps(effect)));
            }
            if (Inside.steps(effect).isEmpty()
                    && (given == command || Inside.events(effect).isEmpty())) {
                warnOnce(command);
            }
            return effect;
        } finally {
            outbox.isOpen = false;
            outbox.held.clear();
        }
    }

    /**
     * Runs a side effect of a command that {@code ask} waits for. An ask takes the first message that is sent to it, which a direct one must
     * not overtake.
     *
     * @param isAnswered whether a message was sent to the ask before, so that further ones are dropped
     * @return whether one has been sent now
     */
    public static boolean runForAsk(ActorRef<Object> ask, boolean isAnswered, Runnable sideEffect) {
        Outbox outbox = OUTBOX.get();
        outbox.ask = ask;
        outbox.isAskAnswered = isAnswered;
        try {
            sideEffect.run();
            return outbox.isAskAnswered;
        } finally {
            outbox.ask = null;
        }
    }

    /** Runs a callback whose messages to the references of a command pass through {@code freezer}. */
    static void runFreezing(UnaryOperator<Object> freezer, Runnable callback) {
        Outbox outbox = OUTBOX.get();
        outbox.freezer = freezer;
        try {
            callback.run();
        } finally {
            outbox.freezer = UnaryOperator.identity();
        }
    }

    /** Sends a message from a side effect; see {@link #runForAsk}. */
    public static void send(ActorRef<Object> target, Object message) {
        Outbox outbox = OUTBOX.get();
        if (target != outbox.ask) {
            CheckedReplies.tell(target, message);
        } else if (!outbox.isAskAnswered) {
            CheckedReplies.tell(target, message);
            outbox.isAskAnswered = true;
        }
    }

    /** Runs a callback, or sends a message. Any other step is left to the caller. */
    public static void perform(Step step) {
        switch (step) {
            case Step.Callback callback -> callback.action().run();
            case Step.Reply reply -> send(reply.replyTo(), reply.message());
            case Step.Tell tell -> send(tell.target(), tell.message());
            case Step.OfEntity _, Step.Unhandled _, Step.Control _ -> {}
        }
    }

    /** Returns the reference of the command that {@code ref} replaces. Comparing the two would register the path of an ask. */
    static ActorRef<Object> unwrap(ActorRef<Object> ref) {
        return ref instanceof HeldRef held ? held.original : ref;
    }

    /** Returns whether the class of {@code value} declares an actor reference, at any depth. */
    public static boolean declaresRef(Object value) {
        return ActorRefReplacer.declaresRef(value.getClass());
    }

    /**
     * A single message to a target is treated as its reply, and so is the first one to an ask. Several are all sent directly, which keeps their order
     * without a round trip to the proxy.
     */
    private static <State> List<PostCommitSideEffect<State>> stepsFor(
            List<HeldMessage> held, List<PostCommitSideEffect<State>> own) {
        IdentityHashMap<ActorRef<Object>, Integer> counts = new IdentityHashMap<>();
        held.forEach(each -> counts.merge(each.target, 1, Integer::sum));
        for (PostCommitSideEffect<State> step : own) {
            if (step instanceof PostCommitSideEffect.Reply<State> reply) {
                counts.merge(unwrap(reply.replyTo()), 1, Integer::sum);
            }
        }
        List<PostCommitSideEffect<State>> steps = new ArrayList<>();
        for (HeldMessage each : held) {
            steps.add(new PostCommitSideEffect.Constant<>(
                    counts.getOrDefault(each.target, 0) == 1 || ReplyTargets.isAsk(each.target)
                            ? new Step.Reply(each.target, each.message)
                            : new Step.Tell(each.target, each.message)));
        }
        steps.addAll(own);
        return steps;
    }

    private static void warnOnce(Object command) {
        if (declaresRef(command) && !HAS_WARNED.get(command.getClass()).getAndSet(true)) {
            LOG.warn(
                    "The handler of {} returned an effect without a reply, although the command has an actor reference. A reply"
                            + " that is sent from another thread or actor, or through a classic ActorRef, cannot be held back and"
                            + " may reveal uncommitted state. Use Effect().reply(...), thenReply(...) or thenRun(...).",
                    command.getClass().getName());
        }
    }

    @SuppressWarnings("unchecked")
    private static ActorRef<?> hold(ActorRef<?> ref) {
        return ref instanceof ActorRefAdapter<?> adapter ? new HeldRef((ActorRefAdapter<Object>) adapter) : ref;
    }
}
