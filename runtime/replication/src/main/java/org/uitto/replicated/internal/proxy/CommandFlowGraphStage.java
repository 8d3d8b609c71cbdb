package org.uitto.replicated.internal.proxy;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.function.Function2;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.StreamedCommandResults;
import org.uitto.replicated.internal.protocol.StreamedCommandResults.StreamResult;
import org.uitto.text.internal.Durations;
import scala.runtime.BoxedUnit;

/**
 * A stream stage that sends commands to a proxy in batches, and emits their replies in element order. All commands have
 * the stage's actor as their reply-to reference; the proxy matches the replies to the commands.
 */
public final class CommandFlowGraphStage<In, Command, Reply> extends GraphStage<FlowShape<In, Reply>> {
    private static final String TIMER = "tick";

    /** The number of timeout checks per timeout period. */
    private static final int TICKS = 8;

    private final Inlet<In> in = Inlet.create("CommandFlowGraphStage.in");
    private final Outlet<Reply> out = Outlet.create("CommandFlowGraphStage.out");
    private final FlowShape<In, Reply> shape = FlowShape.of(in, out);

    private final ActorRef<Object> proxy;
    private final int inFlight;
    private final Duration timeout;
    private final Function2<In, ActorRef<Reply>, Command> command;

    public CommandFlowGraphStage(
            ActorRef<Command> proxy, int inFlight, Duration timeout, Function2<In, ActorRef<Reply>, Command> command) {
        if (inFlight < 1) {
            throw new IllegalArgumentException("inFlight must be at least 1, not " + inFlight);
        }
        this.proxy = proxy.unsafeUpcast();
        this.inFlight = inFlight;
        this.timeout = timeout;
        this.command = command;
    }

    @Override
    public FlowShape<In, Reply> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic(attributes
                .getAttribute(ActorAttributes.SupervisionStrategy.class)
                .map(ActorAttributes.SupervisionStrategy::decider)
                .orElse(_ -> Supervision.stop())); // stoppingDecider() has another signature in Scala 3.
    }

    /** The reply or failure of one command; both are null while it is pending. */
    private static final class Outcome {
        final long createdAtTick;

        @Nullable
        Object reply;

        @Nullable
        Throwable failure;

        Outcome(long createdAtTick) {
            this.createdAtTick = createdAtTick;
        }

        boolean isPending() {
            return reply == null && failure == null;
        }
    }

    private final class Logic extends TimerGraphStageLogic {
        private final scala.Function1<Throwable, Supervision.Directive> decider;

        /**
         * A ring buffer, indexed by ticket. Tickets from {@code oldest} (inclusive) to {@code next} (exclusive) are in
         * use.
         */
        private final @Nullable Outcome[] outcomes = new Outcome[inFlight];

        private long oldest;
        private long next;
        private long tick;
        private List<Object> batch = new ArrayList<>();
        private final AsyncCallback<Object> send = createAsyncCallback(_ -> sendBatch());
        private @Nullable ActorRef<Object> self;

        Logic(scala.Function1<Throwable, Supervision.Directive> decider) {
            super(shape);
            this.decider = decider;
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    take(grab(in));
                    pullIfCapacity();
                }

                @Override
                public void onUpstreamFinish() {
                    completeIfDone();
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    emitReplies();
                }
            });
        }

        @Override
        public String stageActorName() {
            return ReplyTargets.STREAM_NAME;
        }

        @Override
        public void preStart() {
            StageActor actor = getStageActor(received -> {
                onMessage(received._2());
                return BoxedUnit.UNIT;
            });
            self = Adapter.toTyped(actor.ref());
            Duration interval = timeout.dividedBy(TICKS).plusMillis(1);
            scheduleAtFixedRate(TIMER, interval, interval);
        }

        private ActorRef<Object> self() {
            return requireNonNull(self);
        }

        private void take(In element) {
            Command created;
            try {
                created = command.apply(element, self().unsafeUpcast());
            } catch (Throwable thrown) {
                Throwable e = ApplicationExceptionPolicy.contain(thrown);
                if (shouldStop(e)) {
                    failStage(e);
                }
                return;
            }
            outcomes[index(next++)] = new Outcome(tick);
            batch.add(created);
            if (batch.size() == 1) {
                send.invoke(this); // Runs after upstream has pushed all elements that it has available.
            }
        }

        private int index(long ticket) {
            return (int) (ticket % inFlight);
        }

        @SuppressWarnings("ReferenceEquality") // A directive is a single instance.
        private boolean shouldStop(Throwable failure) {
            return decider.apply(failure) == Supervision.stop();
        }

        private void sendBatch() {
            proxy.tell(new StreamedCommands(batch, next - batch.size(), self().unsafeUpcast()));
            batch = new ArrayList<>();
        }

        private void pullIfCapacity() {
            if (next - oldest < inFlight && !hasBeenPulled(in) && !isClosed(in)) {
                pull(in);
            }
        }

        private void onMessage(Object message) {
            if (message instanceof StreamedCommandResults replies) {
                replies.results().forEach(this::complete);
                emitReplies();
            } else {
                failStage(
                        new IllegalStateException(
                                "The actor sent " + message.getClass().getName()
                                        + " outside of its effect's reply, so it cannot be matched to a command of the stream."
                                        + " Use Effect.reply or thenReply in its command handler, or mapAsync with an ask here."));
            }
        }

        private void complete(StreamResult reply) {
            Outcome outcome = reply.ticket() < oldest ? null : outcomes[index(reply.ticket())];
            if (outcome == null || !outcome.isPending()) {
                return; // The reply arrived too late.
            } else if (reply instanceof StreamedCommandResults.Reply replied) {
                outcome.reply = replied.reply();
            } else if (reply instanceof StreamedCommandResults.Failure failed) {
                outcome.failure = failed.reason();
            }
        }

        private void emitReplies() {
            while (oldest < next && isAvailable(out)) {
                Outcome outcome = requireNonNull(outcomes[index(oldest)]);
                if (outcome.isPending()) {
                    break;
                }
                outcomes[index(oldest++)] = null;
                if (outcome.failure == null) {
                    push(out, reply(outcome));
                } else if (shouldStop(outcome.failure)) {
                    failStage(outcome.failure);
                    return;
                }
            }
            if (!completeIfDone()) {
                pullIfCapacity();
            }
        }

        @SuppressWarnings("unchecked") // The reply has the type of the ref that the command was created with.
        private Reply reply(Outcome outcome) {
            return (Reply) requireNonNull(outcome.reply);
        }

        private boolean completeIfDone() {
            boolean done = oldest == next && isClosed(in);
            if (done) {
                completeStage();
            }
            return done;
        }

        @Override
        public void onTimer(Object key) {
            tick++;
            for (long ticket = oldest; ticket < next; ticket++) {
                Outcome outcome = requireNonNull(outcomes[index(ticket)]);
                if (tick - outcome.createdAtTick <= TICKS) {
                    break; // The remaining commands are more recent.
                } else if (outcome.isPending()) {
                    outcome.failure = new TimeoutException(
                            "A command of the stream got no reply within " + Durations.format(timeout));
                }
            }
            emitReplies();
        }
    }
}
