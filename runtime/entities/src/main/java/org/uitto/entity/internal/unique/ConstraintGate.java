package org.uitto.entity.internal.unique;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.proxy.CommandRouter;

/**
 * Buffers the commands of a process that declares constraints until the group has them, because an older leader would accept duplicates. A voter
 * takes the leadership for that. It starts with the first command, so that a node that never becomes ready changes nothing. Thread-safe.
 */
public final class ConstraintGate implements EntityTypeRouter.Gate {
    private static final Logger LOG = LoggerFactory.getLogger(ConstraintGate.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final EntityNode node;
    private final EntityTypeRouter router;
    private final List<Unique<?>> declared;
    private final ActorRef<Object> destination;
    private final CommandRouter buffer;

    /** Longer than the proxy's own timeout, so that its more specific error arrives first. */
    private final Duration timeout;

    /** The group that was asked last. */
    private volatile String group;

    /** Stays true once the gate is open. */
    private final AtomicBoolean isChecking = new AtomicBoolean();

    private final AtomicBoolean hasLogged = new AtomicBoolean();

    private ConstraintGate(EntityTypeRouter router, List<Unique<?>> declared, ActorRef<Object> destination) {
        this.router = router;
        this.node = router.node();
        this.group = declared.getFirst().typeKey().group();
        this.declared = declared;
        this.destination = destination;
        this.buffer = new CommandRouter(node.system(), group, node::nanoTime, this::check, () -> completedFuture(true));
        this.timeout = node.system()
                .settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
    }

    /** Puts a gate before {@code router}, if there are any constraints. */
    public static void install(EntityTypeRouter router, List<Unique<?>> declared) {
        if (!declared.isEmpty()) {
            router.useGate(destination -> new ConstraintGate(router, declared, destination));
        }
    }

    @Override
    public ActorRef<Object> ref() {
        return buffer.ref();
    }

    @Override
    public void check() {
        if (isChecking.compareAndSet(false, true)) {
            checkFrom(0);
        }
    }

    private void checkFrom(int index) {
        if (index == declared.size()) {
            buffer.open(List.of(destination), _ -> -1);
            return;
        }
        Unique<?> constraint = declared.get(index);
        router.askOnlyGroup(timeout, (owner, left) -> {
                    group = owner;
                    return node.<UniqueCommand.Enforcement>ask(
                            owner,
                            replyTo -> new UniqueCommand.GetEnforcement<>(
                                    constraint.name(), constraint.version(), replyTo),
                            left);
                })
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        onFailure(constraint, StageFailures.causeOf(failure));
                    } else if (reply.problem().isEmpty()) {
                        checkFrom(index + 1);
                    } else {
                        CompletionStage<?> remedy =
                                reply.needsOtherLeader() ? takeLeadership(reply.problem()) : completedFuture(false);
                        remedy.whenComplete((_, _) -> retry(ErrorCode.UNIQUE_UNDECLARED.attachTo(
                                new ReplicationException.UniqueUnavailable(reply.problem()))));
                    }
                });
    }

    private void onFailure(Unique<?> constraint, Throwable cause) {
        String text =
                "The command was not sent, because no leader has confirmed " + constraint + ": " + cause.getMessage();
        if (cause instanceof ReplicationException.Rejected) {
            isChecking.set(false);
            buffer.failAll(
                    cause instanceof ReplicationException.UniqueUnavailable known
                            ? known
                            : new ReplicationException.UniqueUnavailable(text));
        } else {
            retry(
                    cause instanceof ReplicationException.NotLeader known
                            ? known
                            : new ReplicationException.NotLeader("The command was not sent, because the leader of "
                                    + group + " has not replied: " + cause.getMessage()));
        }
    }

    /** Fails the commands that have waited too long, and checks again for the others. */
    private void retry(ReplicationException reason) {
        isChecking.set(false);
        if (buffer.fail(reason)) {
            node.schedule(RETRY_DELAY, this::check);
        }
    }

    private CompletionStage<?> takeLeadership(String problem) {
        if (!hasLogged.getAndSet(true)) {
            LOG.warn("The commands of this process wait. If it is a voter, it takes the leadership. {}", problem);
        }
        return node.operations().takeLeadershipIfAble(node.raftGroupOf(group), timeout);
    }
}
