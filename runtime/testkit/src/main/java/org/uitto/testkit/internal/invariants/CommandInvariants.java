package org.uitto.testkit.internal.invariants;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.HeldReplies;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.testkit.internal.support.LogSilencer;
import org.uitto.testkit.internal.support.ValueFormatter;
import org.uitto.testkit.internal.world.SimulatedNode;
import org.uitto.testkit.internal.world.World;
import scala.runtime.BoxedUnit;

/**
 * Sends the commands of simulated clients, and checks at every step that they keep their order, run at most once, are
 * not lost silently, and fail only for a cause. It works for any behavior: it recognizes a command by its reply-to
 * reference, and observes the effects that the command handler returns.
 */
public final class CommandInvariants {
    /** The time after which a leader runs side effects although a proxy has not confirmed earlier replies: 2 s, less one check interval. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(1_750);

    /** The order of an actor's history. A group that a split creates has a higher number than its parent. */
    private static final Comparator<HandlerCall> HISTORY_ORDER = Comparator.<HandlerCall>comparingInt(
                    call -> call.group)
            .thenComparingLong(call -> call.term)
            .thenComparingInt(call -> call.number);

    private final World world;
    private final ActorSystem<?> system;
    private final List<NodeId> nodes;
    private final Duration giveUpAfter;
    private final Duration timeout;
    private final Map<ActorRef<?>, TrackedCommand> byReplyTo = new HashMap<>();
    private final Map<String, List<TrackedCommand>> byChannel = new HashMap<>();
    /** The commands without an outcome, in the order of sending. */
    private final List<TrackedCommand> open = new ArrayList<>();

    private int callCount;
    private long lastSideEffectStep = -1;

    /**
     * Creates the checker of a run.
     *
     * @param nodes the nodes that may host a replica
     * @param giveUpAfter the command timeout of the proxies
     * @param timeout the time within which every command must have an outcome
     */
    public CommandInvariants(
            World world, ActorSystem<?> system, List<NodeId> nodes, Duration giveUpAfter, Duration timeout) {
        this.world = world;
        this.system = system;
        this.nodes = nodes;
        this.giveUpAfter = giveUpAfter;
        this.timeout = timeout;
        LogSilencer.muteUndelivered(system);
        Adapter.toClassic(system)
                .eventStream()
                .subscribe(newRef(letter -> onDeadLetter(((DeadLetter) letter).message())), DeadLetter.class);
    }

    /** Returns the id of the entity that {@code command} is for; empty for a single actor. */
    public static String entityOf(Object command) {
        return command instanceof ShardingEnvelope<?> envelope ? envelope.entityId() : "";
    }

    /**
     * The outcome of a command that has not failed.
     *
     * @param reply empty for a tell that has none
     * @param isDeferred whether the reply was sent by a side effect, which may be that of a later command
     */
    public record Result(Optional<Object> reply, boolean isDeferred) {}

    /**
     * Sends a command, and returns its outcome. A tell fails with an unknown outcome if it becomes a dead letter. A tell without a reply
     * completes when a later command for the same actor has a reply, or after the timeout.
     *
     * @param command creates the command from the reference to reply to
     */
    public <C> CompletableFuture<Result> send(
            NodeId sender, ActorRef<C> to, boolean isTell, Function<ActorRef<Object>, C> command) {
        TrackedCommand sent = new TrackedCommand(world.node(sender), isTell);
        if (isTell) {
            to.tell(sent.register(command, Adapter.toTyped(newRef(sent::onMessage))));
            world.after(timeout, sent::onTimeout);
        } else {
            AskPattern.<C, Object>ask(to, replyTo -> sent.register(command, replyTo), timeout, system.scheduler())
                    .whenCompleteAsync(
                            (reply, failure) -> {
                                if (failure == null) {
                                    sent.onMessage(reply);
                                } else {
                                    sent.onAskFailed(failure);
                                }
                            },
                            Runnable::run);
        }
        return sent.outcome;
    }

    /** Returns a reference that receives in the sender's step, so that a side effect's message is as early as it can be. */
    private org.apache.pekko.actor.ActorRef newRef(Consumer<Object> receiver) {
        LocalActorRef parent = (LocalActorRef) ((ExtendedActorSystem) Adapter.toClassic(system)).systemGuardian();
        return parent.underlying()
                .addFunctionRef(
                        (_, message) -> {
                            receiver.accept(message);
                            return BoxedUnit.UNIT;
                        },
                        "client");
    }

    @SuppressWarnings(
            "ReferenceEquality") // Different commands may be equal. Different clients may send the same constant.
    private void onDeadLetter(Object message) {
        open.stream()
                .filter(sent -> sent.isTell && sent.message == message)
                .filter(sent -> sent.hasReplyTo || world.runningNode().equals(Optional.of(sent.sender.id())))
                .findFirst()
                .ifPresent(sent -> sent.fail(new ReplicationException.UnknownOutcome("It became a dead letter"
                        + sent.lastCall()
                                .flatMap(call -> call.thrown)
                                .map(e -> ": " + e)
                                .orElse(""))));
    }

    /** Calls the command handler of the replica of {@code group} on {@code node}, and returns its decision with observed steps. */
    public <Event, State> Decision<Event, State> handle(
            int group, RaftInvariants raft, NodeId node, Object command, Supplier<Decision<Event, State>> handler) {
        Optional<ActorRef<Object>> replyTo = ReplyTargets.of(command);
        TrackedCommand sent = replyTo.map(byReplyTo::get).orElse(null);
        if (sent == null
                || ReplyTargets.unwrap(sent.message).getClass()
                        != ReplyTargets.unwrap(command).getClass()) {
            return handler.get(); // A read, or the command of a timer, which may carry a stored reference.
        }
        HandlerCall call = new HandlerCall(sent, group, raft, node);
        sent.calls.add(call);
        sent.progressAtNanos = world.nowNanos();
        sent.channel.stream()
                .filter(later -> later.number > sent.number && later.hasReply)
                .forEach(TrackedCommand::requireOrder);
        Decision<Event, State> decision;
        try {
            decision = handler.get();
        } catch (RuntimeException e) {
            call.thrown = Optional.of(e);
            throw e;
        }
        call.persists = !decision.events().isEmpty();
        List<Step> steps = new ArrayList<>();
        for (Step step : decision.steps()) {
            steps.add(call.observe(step, steps.size(), replyTo.orElseThrow()));
        }
        return decision.withSteps(steps);
    }

    /** Called when an erasure is committed. Snapshots then omit the replies of the commands that were handled before. */
    public void onErasure() {
        open.stream().filter(sent -> !sent.calls.isEmpty()).forEach(sent -> sent.precedesErasure = true);
    }

    /** Returns false if the command with this reply-to reference is known to have produced no events so far. */
    public boolean mayHavePersisted(ActorRef<?> replyTo) {
        TrackedCommand sent = byReplyTo.get(replyTo);
        return sent == null
                || !sent.hasReplyTo
                || sent.calls.stream().anyMatch(call -> call.persists && call.raft.hasCommittedEntryOf(call.term));
    }

    private void require(boolean holds, String violation, Object... details) {
        if (!holds) {
            world.fail(new AssertionError(violation + ": " + List.of(details)));
        }
    }

    /** One call of the command handler. A command has several if an earlier call had no effect. */
    private final class HandlerCall {
        final TrackedCommand command;
        final int group;
        final RaftInvariants raft;
        final NodeId node;
        final long term;
        final int number = ++callCount;
        final Set<Integer> stepsRun = new HashSet<>();
        boolean persists;
        Optional<Throwable> thrown = Optional.empty();
        /** The index of the step whose reply the proxy delivers; -1 if there is none. */
        int replyStep = -1;

        HandlerCall(TrackedCommand command, int group, RaftInvariants raft, NodeId node) {
            this.command = command;
            this.group = group;
            this.raft = raft;
            this.node = node;
            this.term = raft.leaders().lastTermOf(node);
        }

        Step observe(Step step, int index, ActorRef<?> replyTo) {
            if (step instanceof Step.Callback callback && !callback.isRepeatable()) {
                return observed(index, callback.action(), false);
            } else if (step instanceof Step.Tell tell) {
                return observed(index, () -> HeldReplies.send(tell.target(), tell.message()), false);
            } else if (step instanceof Step.Reply reply) {
                if (replyStep >= 0 || !reply.replyTo().equals(replyTo)) {
                    return observed(
                            index,
                            () -> HeldReplies.send(reply.replyTo(), reply.message()),
                            !ReplyTargets.observesOrder(reply.replyTo()));
                }
                replyStep = index;
            }
            return step;
        }

        private Step observed(int index, Runnable action, boolean isRepeatable) {
            return new Step.Callback(
                    () -> {
                        onSideEffect(index);
                        action.run();
                    },
                    isRepeatable);
        }

        /** A side effect may send to any actor, so it must keep its order with all replies to actors. */
        private void onSideEffect(int index) {
            lastSideEffectStep = world.steps();
            require(
                    command.calls.stream().allMatch(call -> call.number == number || call.stepsRun.isEmpty())
                            && stepsRun.add(index),
                    "A side effect ran twice",
                    command);
            // A leader cannot know that it was replaced, and that its successor has sent the later replies.
            boolean isReplaced = raft.leaders().hasLeaderAfter(term);
            for (TrackedCommand other : command.channel) {
                boolean isEarlier =
                        other.number < command.number || (other.number == command.number && replyStep < index);
                if (other.isTell && !isEarlier) {
                    require(!other.hasReply || isReplaced, "A reply overtook an earlier side effect", other, command);
                } else if (other.isTell && !other.hasReply && !other.isOlderThan(CONFIRMATION_TIMEOUT, node)) {
                    other.overtakenBy = Optional.of(command);
                }
            }
        }

        @Override
        public String toString() {
            return "call " + number + " on " + node + " in term " + term + (persists ? " with events" : "");
        }
    }

    /** A command that a client has sent. */
    private final class TrackedCommand {
        final SimulatedNode sender;
        final int incarnation;
        final boolean isTell;
        final int number = byReplyTo.size() + 1;
        final Map<NodeId, Long> sentAtNanos = new HashMap<>();
        final List<HandlerCall> calls = new ArrayList<>();
        final CompletableFuture<Result> outcome = new CompletableFuture<>();
        Object message = "";
        /** The commands of this sender for this actor or entity, in the order of sending. */
        List<TrackedCommand> channel = List.of();

        long progressAtNanos;
        boolean hasReplyTo;
        boolean hasReply;
        boolean precedesErasure;
        Optional<TrackedCommand> overtakenBy = Optional.empty();

        TrackedCommand(SimulatedNode sender, boolean isTell) {
            this.sender = sender;
            this.incarnation = sender.incarnationNumber();
            this.isTell = isTell;
            sentAtNanos.put(sender.id(), sender.clock().nanoTime());
            nodes.forEach(node -> sentAtNanos.put(node, world.node(node).clock().nanoTime()));
        }

        <C> C register(Function<ActorRef<Object>, C> factory, ActorRef<Object> replyTo) {
            C command = factory.apply(replyTo);
            message = command;
            hasReplyTo = ReplyTargets.of(command).equals(Optional.of(replyTo));
            channel = byChannel.computeIfAbsent(
                    sender.id() + " " + incarnation + " " + entityOf(command), _ -> new ArrayList<>());
            channel.add(this);
            open.add(this);
            byReplyTo.put(replyTo, this);
            return command;
        }

        boolean isOlderThan(Duration age, NodeId byClockOf) {
            return world.node(byClockOf).clock().nanoTime() - sentAtNanos.getOrDefault(byClockOf, 0L) >= age.toNanos();
        }

        boolean isSenderAlive() {
            return sender.isUp() && sender.incarnationNumber() == incarnation;
        }

        /** Returns the last call by a leader that has committed in its term, and so had all committed events of earlier terms. */
        Optional<HandlerCall> lastCall() {
            return calls.stream()
                    .filter(call -> call.raft.hasCommittedEntryOf(call.term))
                    .max(HISTORY_ORDER);
        }

        void onMessage(Object reply) {
            boolean isFromProxy =
                    world.steps() != lastSideEffectStep && world.runningNode().equals(Optional.of(sender.id()));
            if (isFromProxy && isSenderAlive()) {
                require(!outcome.isDone(), "A command got a reply after it was complete", this);
                overtakenBy.ifPresent(later -> require(false, "A side effect overtook an earlier reply", later, this));
                hasReply = true;
                progressAtNanos = world.nowNanos();
                List.copyOf(channel.subList(0, channel.indexOf(this))).forEach(TrackedCommand::onNoReply);
                requireOrder();
            }
            open.remove(this);
            outcome.complete(new Result(Optional.of(reply), !isFromProxy));
        }

        /** Returns whether an earlier command has recently made progress. Tells then wait longer, and so do later results. */
        private boolean isBehindBacklog() {
            return byReplyTo.values().stream()
                    .anyMatch(other -> other.number < number
                            && other.sender.equals(sender)
                            && world.nowNanos() - other.progressAtNanos < 2 * giveUpAfter.toNanos());
        }

        void onTimeout() {
            if (!outcome.isDone() && isBehindBacklog()) {
                world.after(giveUpAfter.dividedBy(4), this::onTimeout);
            } else {
                onNoReply();
            }
        }

        /** Called once the proxy must have completed the command. */
        void onNoReply() {
            if (outcome.isDone() || !isSenderAlive()) {
                return;
            }
            require(
                    !hasReplyTo || calls.stream().anyMatch(call -> call.replyStep < 0 && call.thrown.isEmpty()),
                    "A command was lost silently, or a later reply overtook its outcome",
                    this);
            requireOrder();
            if (isTell) {
                open.remove(this);
                outcome.complete(new Result(Optional.empty(), false));
            }
        }

        /** Checks a command that has succeeded, so that the events of its last call are committed. */
        private void requireOrder() {
            lastCall().filter(call -> call.persists).ifPresent(committed -> {
                for (TrackedCommand earlier : channel.subList(0, channel.indexOf(this))) {
                    require(
                            earlier.calls.stream()
                                    .noneMatch(call -> HISTORY_ORDER.compare(call, committed) > 0
                                            && call.raft.hasCommittedEntryOf(call.term)),
                            "A command was handled on a state that includes a later command of its sender",
                            earlier,
                            this);
                }
            });
        }

        void onAskFailed(Throwable failure) {
            if (failure instanceof TimeoutException && !isBehindBacklog()) {
                onNoReply();
            } else if (failure instanceof ReplicationException.NotLeader
                    || failure instanceof ReplicationException.UnknownOutcome) {
                ErrorCode code = ErrorCode.of(failure);
                require(
                        isOlderThan(giveUpAfter, sender.id())
                                || code == ErrorCode.SESSION_EXPIRED
                                || code == ErrorCode.NOT_SERIALIZABLE
                                || (precedesErasure && failure.toString().contains("was lost and is not stored")),
                        "A command failed without a cause",
                        this,
                        failure);
            }
            fail(failure);
        }

        void fail(Throwable failure) {
            open.remove(this);
            outcome.completeExceptionally(failure);
        }

        @Override
        public String toString() {
            return (isTell ? "tell " : "ask ") + number + " of " + sender.id() + ", "
                    + ValueFormatter.text(ReplyTargets.unwrap(message)) + ", handled by " + calls;
        }
    }
}
