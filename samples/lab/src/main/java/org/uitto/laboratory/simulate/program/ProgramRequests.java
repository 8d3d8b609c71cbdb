package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.IdempotentRef;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.World;

/** Sends generated commands, repeats those with keys, and records every outcome. */
final class ProgramRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(25);
    private static final int MAX_ATTEMPTS = 3;

    /** Gets one command at the start, so that the operations find an old record. */
    static final String IDLE_ENTITY = "dora";

    final List<Request> requests = new ArrayList<>();
    final List<String> entityIds = new ArrayList<>(CommandGenerator.ENTITY_IDS);
    final CommandGenerator generator;

    /** The entities for which {@code EntityRef.delete} was called, or that the operator has deleted. */
    final Set<String> deleted = new HashSet<>();

    /** Whether new commands may have idempotency keys. */
    boolean usesKeys = true;

    private final Program program;
    private final EntityCluster cluster;
    private final World world;
    private final SeededRandom random;

    private int scheduledCount;

    ProgramRequests(Program program, EntityCluster cluster) {
        this.program = program;
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("client");
        this.generator = new CommandGenerator(program, world.random("commands"));
    }

    /** Describes the first few requests that have no outcome. */
    String describePending() {
        return scheduledCount + " scheduled, and "
                + requests.stream().filter(Request::isInProgress).limit(5).toList();
    }

    boolean isIdle() {
        return scheduledCount == 0 && requests.stream().noneMatch(Request::isInProgress);
    }

    /** Sends a random command. */
    void sendAny(EntityProcess sender, String entityId) {
        if (program.has(Feature.DELETE) && random.chance(0.04)) {
            deleted.add(entityId);
            if (random.chance(0.5)) {
                entity(sender, entityId).delete(TIMEOUT);
            } else { // It is refused if the entity changes after the preview, which a paused one does not.
                RepairChecker.previewAndCommit(sender.entities().repairs(), entityId, Optional.empty());
            }
            return;
        }
        if (program.has(Feature.FAILING_VIEW) && random.chance(0.04)) {
            breakView(sender, entityId);
            return;
        }
        Action action = generator.next(cluster.nowMillis());
        boolean hasKey = usesKeys && program.has(Feature.KEYS) && action.kind() != Kind.GET && random.chance(0.5);
        Request request = send(sender, entityId, action, hasKey);
        if (hasKey && action.kind() == Kind.ADD && random.chance(0.2)) {
            List<Long> reversed = new ArrayList<>(action.items());
            Collections.reverse(reversed);
            request.sharesKey = true;
            after(
                    zeroOrUpTo(2_000),
                    sender,
                    next -> send(next, entityId, action.withItems(reversed), true).sharesKey = true);
        }
    }

    /** Sends a command for whose result {@link CartView#FAILING} throws. */
    Request breakView(EntityProcess sender, String entityId) {
        return send(
                sender,
                entityId,
                Action.breakingView(generator.next(Kind.GET, 0).id()),
                false);
    }

    /** Sends a command without a key. */
    Request send(EntityProcess sender, String entityId, Kind kind) {
        return send(sender, entityId, generator.next(kind, cluster.nowMillis()), false);
    }

    private Request send(EntityProcess sender, String entityId, Action action, boolean hasKey) {
        Request request =
                new Request(entityId, action, world.nowNanos(), sender.process().toString());
        request.hasKey = hasKey;
        requests.add(request);
        world.node(sender.process().id())
                .execute(() ->
                        attempt(sender, request, Release.of(sender.process().system())));
        return request;
    }

    /** A repeat has the classes of the current release, but not the fields that were added since {@code first}. */
    private void attempt(EntityProcess sender, Request request, Release first) {
        Release release = Release.of(sender.process().system());
        if (first.has(Edit.USE_COMMAND_FIELD) && !release.has(Edit.USE_COMMAND_FIELD)) {
            return; // This sender would repeat the key with another command.
        }
        Function<ActorRef<StatusReply<View>>, Command> command = replyTo -> !first.has(Edit.USE_COMMAND_FIELD)
                ? release.command(request.action, replyTo)
                : release.fullCommand(request.action, replyTo);
        EntityRef<Command> entity = entity(sender, request.entityId);
        request.attemptCount++;
        request.mayBeUnrecognized |=
                !hasFingerprint(request.action) && first.has(Edit.REMOVE_IDS) != release.has(Edit.REMOVE_IDS);
        CompletionStage<StatusReply<View>> outcome = request.hasKey
                ? withKey(entity, request.action).ask(command, TIMEOUT)
                : request.action.kind() == Kind.GET && random.chance(0.3)
                        ? entity.read(Consistency.linearizable(), command, TIMEOUT)
                        : entity.ask(command, TIMEOUT);
        request.isAbandoned |= cluster.nodes().contains(sender.process().id());
        CompletableFuture<StatusReply<View>> result =
                CompletionStageConverter.direct(outcome).toCompletableFuture();

        var _ = result.whenComplete((reply, failure) -> world.after(0, () -> {
            request.isAbandoned |= !sender.process().isAlive();
            onOutcome(sender, request, first, reply, failure);
        }));
        world.node(sender.process().id())
                .onDeath(() -> result.completeExceptionally(new TimeoutException("The sender has stopped")));
        if (request.hasKey && request.attemptCount == 1 && random.chance(0.4)) {
            after(zeroOrUpTo(5_000), sender, next -> attempt(next, request, first));
        }
    }

    private IdempotentRef<Command> withKey(EntityRef<Command> entity, Action action) {
        IdempotentRef<Command> keyed = entity.withIdempotencyKey("key-" + action.id());
        return hasFingerprint(action) ? keyed.withFingerprint(action.toString()) : keyed;
    }

    private boolean hasFingerprint(Action action) {
        return action.id() % 4 == 0 && !program.has(Operation.UPGRADE);
    }

    private void onOutcome(
            EntityProcess sender,
            Request request,
            Release first,
            StatusReply<View> reply,
            @Nullable Throwable failure) {

        if (failure == null) {
            request.replies.add(reply);
            request.onReply(sender, world.nowNanos());
        } else {
            request.failedNanos = world.nowNanos();
            request.failures.add(failure instanceof CompletionException ? failure.getCause() : failure);
            if (request.hasKey && request.attemptCount < MAX_ATTEMPTS) {
                after(random.below(500), sender, next -> attempt(next, request, first));
            }
        }
        Kind kind = request.action.kind();
        if (kind == Kind.PAUSE
                || (kind == Kind.RESUME && failure != null && !cluster.clients().isIdle())) {
            after(random.between(1, 1_500), sender, next -> send(next, request.entityId, Kind.RESUME));
        }
    }

    /** Records a reply to a durable message. */
    void onMessageReply(View reply) {
        requests.stream()
                .filter(request -> request.action.id() == reply.id())
                .forEach(request -> request.messageReplies.add(reply));
    }

    private long zeroOrUpTo(int millis) {
        return random.chance(0.5) ? 0 : random.below(millis);
    }

    /** Runs {@code task} later, with the operator's process if {@code sender} does not run then. */
    private void after(long millis, EntityProcess sender, Consumer<EntityProcess> task) {
        scheduledCount++;
        world.after(Duration.ofMillis(millis), () -> {
            scheduledCount--;
            boolean runs = sender.process().isAlive()
                    && !world.node(sender.process().id()).isPaused();
            EntityProcess next = runs ? sender : cluster.commands().process();
            world.node(next.process().id()).execute(() -> task.accept(next));
        });
    }

    private static EntityRef<Command> entity(EntityProcess sender, String entityId) {
        return ClusterSharding.get(sender.process().system()).entityRefFor(Cart.KEY, entityId);
    }
}
