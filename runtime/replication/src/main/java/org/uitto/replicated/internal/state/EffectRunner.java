package org.uitto.replicated.internal.state;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.behavior.HeldReplies;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * Runs the side effects of committed commands and sends their results, in order for each actor or entity. Not thread-safe.
 *
 * <p>A reply travels through its proxy, which delivers it once even if the leader fails. A side effect sends directly, possibly to the same
 * recipient. Neither may overtake the other, so an entity that changes from one path to the other waits for the {@link DeliveryTracker}.
 */
final class EffectRunner<Event, State> {

    /** Entities share this many counters of side effects, so that the memory does not depend on their number. A power of 2. */
    private static final int COUNTER_COUNT = 128;

    /** The commands of an entity that wait for a delivery, and its replies that may be in transit. */
    private final class EffectQueue {
        final ArrayDeque<HandledCommand<Event, State>> commands = new ArrayDeque<>(1);

        /** The number of the last reply through each proxy. */
        final Map<DeliveryTracker.Path, Long> lastReplies = new LinkedHashMap<>();

        /** Whether one of these replies goes from its proxy to a third actor system. */
        boolean hasForwardedReply;

        boolean isEmpty() {
            return commands.isEmpty()
                    && lastReplies.entrySet().stream()
                            .allMatch(last -> last.getKey().isSettledUpTo(last.getValue()));
        }

        boolean haveRepliesArrived(DeliveryTracker.@Nullable Path except) {
            lastReplies
                    .entrySet()
                    .removeIf(last ->
                            !last.getKey().equals(except) && last.getKey().hasDelivered(last.getValue()));
            hasForwardedReply &= !lastReplies.isEmpty();
            return lastReplies.size() == (lastReplies.containsKey(except) ? 1 : 0);
        }
    }

    private final ReplyBatcher replies;
    private final DeliveryTracker deliveries;
    private final EntityAddressing entities;
    private final SlowHandlerLogger slowHandlers;
    private final Supplier<Logger> log;
    private final Consumer<@Nullable String> onBarrier;
    private final Map<@Nullable String, EffectQueue> queues = new HashMap<>();

    /** The number of the last side effect, by the hash of the entity; 0 before the first. */
    private final long[] lastSteps = new long[COUNTER_COUNT];

    private final Set<EffectQueue> blocked = new LinkedHashSet<>();
    private int blockedCount;
    private int queueCountForCleanup = COUNTER_COUNT;
    private long stepCount;
    private boolean stopRequested;

    /** @param onBarrier receives the entity of each effect with a barrier, when that is complete */
    EffectRunner(
            ReplyBatcher replies,
            DeliveryTracker deliveries,
            EntityAddressing entities,
            Consumer<@Nullable String> onBarrier,
            SlowHandlerLogger slowHandlers,
            Supplier<Logger> log) {
        this.replies = replies;
        this.deliveries = deliveries;
        this.entities = entities;
        this.onBarrier = onBarrier;
        this.slowHandlers = slowHandlers;
        this.log = log;
    }

    /** Returns the reply that is sent through the proxy: the first one addressed to the command's reply-to reference. Null if there is none. */
    static @Nullable Object replyFor(CommandOrigin origin, Decision<?, ?> decision) {
        Step.Reply reply = decision.replyTo(origin.replyTo().orElse(null));
        return reply == null ? null : reply.message();
    }

    /** Returns whether {@code decision} has a step that a second leader must not repeat. */
    static boolean hasSideEffects(CommandOrigin origin, Decision<?, ?> decision) {
        boolean hasReplied = false;
        for (Step step : decision.steps()) {
            if (!hasReplied && isReplyTo(origin, step)) {
                hasReplied = true;
            } else if (step == Step.Control.STOP
                    || step instanceof Step.Tell
                    || step instanceof Step.OfEntity
                    || (step instanceof Step.Callback callback && !callback.isRepeatable())
                    || (step instanceof Step.Reply reply && ReplyTargets.observesOrder(reply.replyTo()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isReplyTo(CommandOrigin origin, Step step) {
        return step instanceof Step.Reply reply
                && Objects.equals(reply.replyTo(), origin.replyTo().orElse(null));
    }

    /** Runs the side effects of {@code handled} and answers its proxy, now or after a {@link #resume}. */
    void run(HandledCommand<Event, State> handled) {
        boolean isBehindOthers =
                blockedCount > 0 && !queueOf(handled.entityId).commands.isEmpty();
        if (isBehindOthers || !runSteps(handled)) {
            EffectQueue queue = queueOf(handled.entityId);
            queue.commands.add(handled);
            blocked.add(queue);
            blockedCount++;
        }
    }

    /** Continues with the commands whose deliveries have been confirmed. */
    void resume() {
        if (queues.size() > queueCountForCleanup) {
            queues.values().removeIf(EffectQueue::isEmpty);
            queueCountForCleanup = Math.max(COUNTER_COUNT, 2 * queues.size());
        }
        blocked.removeIf(queue -> {
            while (!queue.commands.isEmpty() && runSteps(queue.commands.element())) {
                queue.commands.remove();
                blockedCount--;
            }
            return queue.commands.isEmpty();
        });
    }

    private EffectQueue queueOf(@Nullable String entityId) {
        return queues.computeIfAbsent(entityId, _ -> new EffectQueue());
    }

    private static int counterOf(@Nullable String entityId) {
        return Objects.hashCode(entityId) & (COUNTER_COUNT - 1);
    }

    /** Runs steps until one has to wait. Returns whether the command is complete. */
    private boolean runSteps(HandledCommand<Event, State> handled) {
        if (handled.isRepeated) {
            track(handled.origin, queueOf(handled.entityId));
        }
        List<Step> steps = handled.decision.steps();
        for (; handled.nextStep < steps.size(); handled.nextStep++) {
            Step step = steps.get(handled.nextStep);
            if (!handled.isAnswered && isReplyTo(handled.origin, step)) {
                if (!tryReply(handled)) {
                    return false;
                }

            } else if (!(step instanceof Step.Unhandled || step instanceof Step.OfEntity)
                    && !trySideEffect(handled, step)) {
                return false;
            }
        }
        Runnable barrier = handled.decision.barrier();
        if (barrier != null) {
            barrier.run();
            onBarrier.accept(handled.entityId);
        }
        if (!handled.isAnswered) {
            answer(handled);
        }
        return true;
    }

    private boolean tryReply(HandledCommand<Event, State> handled) {
        CommandOrigin origin = handled.origin;
        if (isTracked(origin) || mayStoreAsk(handled)) {
            EffectQueue queue = queueOf(handled.entityId);
            Address recipient = recipientOf(origin);
            long lastStep = lastSteps[counterOf(handled.entityId)];
            boolean mayShareRecipient = queue.hasForwardedReply || isForwarded(origin);
            if ((mayShareRecipient && !queue.haveRepliesArrived(deliveries.throughProxy(origin)))
                    || (lastStep > 0 && recipient.hasGlobalScope() && !deliveries.haveArrived(recipient, lastStep))) {
                return false;
            }
            track(origin, queue);
        }
        answer(handled);
        return true;
    }

    /** Returns whether later side effects must wait for the reply to this command. */
    static boolean isTracked(CommandOrigin origin) {
        return origin.header().acknowledges()
                && origin.replyTo().isPresent()
                && ReplyTargets.observesOrder(origin.replyTo().get());
    }

    /** Returns whether the events may put the command's ask into the state, where the side effects of later commands can reach it. */
    private boolean mayStoreAsk(HandledCommand<Event, State> handled) {
        for (Event event : handled.decision.events()) {
            if (HeldReplies.declaresRef(entities.subjectInPart(event).content())) {
                return handled.origin.header().acknowledges()
                        && handled.origin.replyTo().filter(ReplyTargets::isAsk).isPresent();
            }
        }
        return false;
    }

    private static Address recipientOf(CommandOrigin origin) {
        return origin.replyTo().orElseThrow().path().address();
    }

    private static boolean isForwarded(CommandOrigin origin) {
        return !recipientOf(origin).equals(origin.proxy().path().address());
    }

    private void track(CommandOrigin origin, EffectQueue queue) {
        DeliveryTracker.Path path = deliveries.throughProxy(origin);
        if (!queue.lastReplies.containsKey(path)) {
            queue.lastReplies.keySet().removeIf(DeliveryTracker.Path::isSettled);
        }
        path.sent = Math.max(path.sent, origin.number());
        queue.lastReplies.merge(path, origin.number(), Math::max);
        queue.hasForwardedReply |= isForwarded(origin);
    }

    private void answer(HandledCommand<Event, State> handled) {
        CommandResult result = handled.result();
        handled.isAnswered = true;
        respond(handled.origin, handled.isAskAnsweredDirectly ? new Done(result.number(), result.attempt()) : result);
    }

    /** Sends a command's result, and ends its trace. */
    @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
    void respond(CommandOrigin origin, CommandResult result) {
        replies.add(origin.proxy(), result);
        if (origin.handling() != Handling.NONE) {
            origin.handling()
                    .ended(
                            result instanceof Failed failed
                                    ? failed.failure()
                                            .name()
                                            .toLowerCase(Locale.ROOT)
                                            .replace('_', '-')
                                    : "answered");
        }
    }

    private boolean trySideEffect(HandledCommand<Event, State> handled, Step step) {
        EffectQueue queue = queues.get(handled.entityId);
        if (queue != null && !queue.haveRepliesArrived(null)) {
            return false;
        }
        lastSteps[counterOf(handled.entityId)] = ++stepCount;
        ActorRef<Object> ask =
                handled.origin.replyTo().filter(ReplyTargets::isAsk).orElse(null);
        slowHandlers.start();
        if (ask == null) {
            runSideEffect(step);
        } else {
            handled.isAskAnsweredDirectly = HeldReplies.runForAsk(
                    ask, handled.isAnswered || handled.isAskAnsweredDirectly, () -> runSideEffect(step));
        }
        List<Event> events = handled.decision.events();
        slowHandlers.check(
                "thenRun after",
                events.isEmpty() ? null : entities.subjectOf(events.getFirst()).content(),
                handled.entityId);
        return true;
    }

    private void runSideEffect(Step step) {
        try {
            stopRequested |= step == Step.Control.STOP;
            HeldReplies.perform(step);
        } catch (Throwable e) {
            log.get()
                    .error(
                            "A side effect failed after its command was committed; the remaining side effects still run",
                            ApplicationExceptionPolicy.contain(e));
        }
    }

    /** Returns the number of commands that wait for a delivery. */
    int blockedCount() {
        return blockedCount;
    }

    void forEachBlocked(Consumer<HandledCommand<Event, State>> action) {
        blocked.forEach(queue -> queue.commands.forEach(action));
    }

    /** Returns whether an effect has requested that this replica stop. */
    boolean stopRequested() {
        return stopRequested;
    }
}
