package org.uitto.entity.internal.split;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.replicated.Consistency;

/**
 * The steps in which a move differs from another split, for the {@link SplitCoordinator}. Each is idempotent, and fails
 * with the reason why it is not complete.
 *
 * <p>The parent's replica sends each chunk itself. The coordinator's request needs no operator's certificate, so it
 * must not return states.
 */
record MoveSteps(EntityNode node, EntityTypeKey<?> key, Split split) {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private String parent() {
        return GroupLayout.nameOf(key, split.parent());
    }

    private String group() {
        return GroupLayout.nameOf(key, split.number());
    }

    private long id() {
        return Objects.requireNonNull(split.move()).id();
    }

    /** Returns whether the cut may follow. The learners of the first group need the plan too, so that no recovery can lose the move. */
    CompletionStage<Boolean> prepare(SplitChecks.ReplicationTarget plan) {
        String first = node.raftGroupOf(key.group());
        return startGroup().thenCombine(node.checks().membersBehind(first, plan), (isStarted, members) -> {
            if (!members.isEmpty()) {
                throw new IllegalStateException(
                        "the members " + members + " of " + first + " have not stored the plan of the move");
            }
            return isStarted;
        });
    }

    /** Returns whether the new group reports a page. It has one in a planned move only if a recovery has lost the later phases. */
    CompletionStage<Boolean> hasStarted() {
        return progress().handle((copied, failure) -> failure == null && copied.moveId() != 0);
    }

    /** Returns whether the new group runs on all its voters, has enough of them, and has no data of another move. */
    private CompletionStage<Boolean> startGroup() {
        String from = node.raftGroupOf(parent());
        CompletionStage<Boolean> isStarted = MoveVoters.ensure(
                        node, from, split.log().orElse(group()), group())
                .thenCompose(hasVoters -> !hasVoters
                        ? completedFuture(false)
                        : split.log()
                                .map(log -> node.checks()
                                        .moves()
                                        .requireAttached(log, group())
                                        .thenCompose(_ -> node.addPart(log, group())))
                                .orElseGet(() -> node.checks().isReadyForCopy(from, group())));
        return isStarted.thenCompose(started -> started ? progress().thenApply(_ -> true) : completedFuture(false));
    }

    private CompletionStage<MoveCommand.Progress> progress() {
        return node.<MoveCommand.Progress>ask(group(), MoveCommand.GetProgress::new, TIMEOUT)
                .thenApply(this::requireOwn);
    }

    private MoveCommand.Progress requireOwn(MoveCommand.Progress progress) {
        if (progress.moveId() != 0 && progress.moveId() != id()) {
            throw new IllegalStateException(
                    group() + " has the entities of another move, from before a restore or a recovery");
        }
        return progress;
    }

    /** Copies the rest of the handover, with one chunk in flight. Returns false if {@code continues} has stopped that. */
    CompletionStage<Boolean> copy(BooleanSupplier continues) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        copyAfter(progress(), continues, result);
        return result;
    }

    private void copyAfter(
            CompletionStage<MoveCommand.Progress> step, BooleanSupplier continues, CompletableFuture<Boolean> result) {
        step.whenComplete((progress, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (progress.isComplete() || !continues.getAsBoolean()) {
                result.complete(progress.isComplete());
            } else {
                copyAfter(
                        node.<MoveCommand.Progress>query(
                                        parent(),
                                        Consistency.linearizable(),
                                        replyTo -> new MoveCommand.SendChunk<>(split.number(), id(), progress, replyTo),
                                        TIMEOUT)
                                .thenApply(this::requireOwn),
                        continues,
                        result);
            }
        });
    }

    /** Returns the voters of the new group that lack some of the copy. */
    CompletionStage<List<String>> votersBehind(SplitChecks.ReplicationTarget target) {
        return node.checks().votersBehind(split.log().orElse(group()), target);
    }
}
