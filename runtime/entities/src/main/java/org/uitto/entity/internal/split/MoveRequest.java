package org.uitto.entity.internal.split;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.MoveDetails;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.query.HeldReader;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.platform.Platform;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.machine.CallScheduler.FindCalls;
import org.uitto.replicated.internal.machine.CallScheduler.FoundCalls;
import org.uitto.text.internal.Durations;

/**
 * The caller's side of one move: checks it, records it in the layout, and waits until the {@link SplitCoordinator} has
 * ended it.
 *
 * <p>It refuses a type with scheduled calls. A call that is scheduled between that check and the cut is parked.
 */
public final class MoveRequest {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The place of a type, and what a move would take.
     *
     * @param log the group of the shared log that has its entities; empty for its own groups
     * @param move the split to record; empty if the type is in its place, or another split is pending
     * @param entityCount 0 without {@code move}
     * @param createsLog whether {@code move} goes to a log that the cluster does not have
     */
    public record Plan(
            GroupLayout layout, Optional<String> log, Optional<Split> move, int entityCount, boolean createsLog) {}

    private final EntityTypeRouter router;
    private final EntityNode node;
    private final EntityTypeKey<?> key;
    private final Optional<String> log;
    private final Duration timeout;

    /** Whether a step has passed all checks and asked for the size since the timeout was last scheduled. */
    private final AtomicBoolean hasMeasured = new AtomicBoolean();

    // Steps run one after another, on any thread.
    private volatile long awaitedId;

    private volatile List<String> retiredParts = List.of();
    private volatile String progress = "nothing has moved, because its first group has not replied";

    /** @param log the group of the shared log to move to; empty for a group of its own */
    public MoveRequest(EntityTypeRouter router, EntityTypeKey<?> key, Optional<String> log, Duration timeout) {
        this.router = router;
        this.node = router.node();
        this.key = key;
        this.log = log;
        this.timeout = timeout;
    }

    /** Returns the plan, or fails with the refusal. Changes nothing. The timeout does not limit the measuring. */
    public CompletionStage<Plan> plan() {
        return repeat(() -> router.refresh().thenCompose(this::planFor), true);
    }

    /** Describes the pending move of {@code layout}. */
    public CompletionStage<String> describe(GroupLayout layout) {
        Split move = layout.pendingMove().orElseThrow();
        String group = GroupLayout.nameOf(key, move.number());
        return switch (move.phase()) {
            case PLANNED -> completedFuture("Starting " + move.log().orElse(group) + ".");
            case CUTTING ->
                node.<MoveCommand.Progress>query(
                                group, Consistency.local(), MoveCommand.GetProgress::new, REQUEST_TIMEOUT)
                        .handle((copied, failure) -> "Copying, while " + key.name() + " is paused: "
                                + (failure == null
                                        ? copied.entityCount() + " entities so far."
                                        : group + " does not reply."));
            default ->
                completedFuture(
                        key.name() + " serves again. Its former copy is dropped once all voters have stored the move.");
        };
    }

    /** Completes with the final layout when the type is in its place. */
    public CompletionStage<GroupLayout> run() {
        return repeat(
                () -> router.refresh()
                        .thenCompose(layout -> planFor(requireNotCancelled(layout)))
                        .thenCompose(plan -> plan.map(this::advance).orElse(completedFuture(Optional.empty()))),
                false);
    }

    private <T> CompletionStage<T> repeat(Supplier<CompletionStage<Optional<T>>> step, boolean awaitsSize) {
        CompletableFuture<T> result = new CompletableFuture<>();
        scheduleTimeout(result, awaitsSize);
        repeat(step, result);
        return result;
    }

    private void scheduleTimeout(CompletableFuture<?> result, boolean awaitsSize) {
        node.schedule(timeout, () -> {
            if (awaitsSize && hasMeasured.getAndSet(false) && !result.isDone()) {
                scheduleTimeout(result, true);
            } else {
                result.completeExceptionally(new TimeoutException("The move of entity type " + key.name()
                        + " was not complete after " + Durations.format(timeout) + ": " + progress + "."));
            }
        });
    }

    private <T> void repeat(Supplier<CompletionStage<Optional<T>>> step, CompletableFuture<T> result) {
        if (result.isDone()) {
            return;
        }
        step.get().whenComplete((value, failure) -> {
            Throwable cause = failure == null ? null : StageFailures.causeOf(failure);
            if (cause == null && value.isPresent()) {
                result.complete(value.get());
            } else if (cause == null || SplitRequest.isTemporary(cause) || EntityTypeRouter.isMoved(cause)) {
                node.schedule(POLL_INTERVAL, () -> repeat(step, result));
            } else {
                result.completeExceptionally(
                        cause instanceof IllegalStateException
                                ? new IllegalStateException(
                                        "Entity type " + key.name() + " was not moved, because " + cause.getMessage()
                                                + ".",
                                        cause)
                                : cause);
            }
        });
    }

    private GroupLayout requireNotCancelled(GroupLayout layout) {
        for (Split split : layout.splits()) {
            if (split.move() != null
                    && split.move().id() == awaitedId
                    && split.phase() == Split.Phase.CANCELLED
                    && split.log().equals(log)) {
                throw new IllegalStateException(split.move().refusal());
            }
        }
        return layout;
    }

    /** Returns empty if it has to be repeated. */
    private CompletionStage<Optional<Plan>> planFor(GroupLayout layout) {
        String owner = GroupLayout.nameOf(key, layout.ownerOf(0));
        Optional<String> current = node.logOf(owner);
        if (layout.pending().isPresent() || current.equals(log)) {
            return completedFuture(Optional.of(new Plan(layout, current, Optional.empty(), 0, false)));
        } else if (layout.ranges().size() > 1) {
            throw new IllegalStateException("it has " + layout.ranges().size()
                    + " groups. A type in a shared log has one, and groups cannot be merged");
        } else if (layout.splits().size() >= GroupLayout.MAX_SPLITS) {
            throw new IllegalStateException("it has reached the limit of " + GroupLayout.MAX_SPLITS
                    + " splits and moves, including cancelled ones");
        }
        progress = "nothing has moved, because one of its groups has no leader, or its members are changing";
        return votersIfFit(key.group())
                .thenCombine(votersIfFit(owner), (ofFirst, ofOwner) -> ofFirst.isEmpty() ? ofFirst : ofOwner)
                .thenCompose(voters -> voters.isEmpty()
                        ? completedFuture(Optional.empty())
                        // A client that knows of no split learns of cancelled ones only from the whole layout.
                        : router.reader()
                                .read(Consistency.linearizable(), true)
                                .thenCompose(whole -> offered(whole).equals(layout)
                                        ? planWith(layout, current, voters)
                                        : completedFuture(Optional.empty())));
    }

    private CompletionStage<Optional<Plan>> planWith(
            GroupLayout layout, Optional<String> current, Map<String, String> voters) {
        String owner = GroupLayout.nameOf(key, layout.ownerOf(0));
        return current.map(this::requireNoCalls)
                .orElse(completedFuture(null))
                .thenCompose(
                        _ -> log.map(group -> checkLog(group, voters.keySet())).orElse(completedFuture(false)))
                .thenCompose(createsLog -> {
                    hasMeasured.set(true);
                    progress = "nothing has moved, because " + owner + " has not finished measuring its entities";
                    return node.<MoveCommand.Size>query(
                                    owner, Consistency.linearizable(), MoveCommand.Measure::new, REQUEST_TIMEOUT)
                            .thenApply(size -> Optional.of(new Plan(
                                    layout,
                                    current,
                                    Optional.of(splitFor(layout, voters, size)),
                                    size.entityCount(),
                                    createsLog)));
                });
    }

    /** Scheduled calls stay in their log, where they could neither run nor be unscheduled after the move. */
    private CompletionStage<Void> requireNoCalls(String from) {
        return new HeldReader(router, key)
                .hasNinthVersion(REQUEST_TIMEOUT)
                .thenCompose(mayHaveCalls -> mayHaveCalls
                        ? node.<FoundCalls>readLog(
                                from,
                                Consistency.linearizable(),
                                replyTo -> new FindCalls(key.name(), replyTo),
                                REQUEST_TIMEOUT)
                        : completedFuture(new FoundCalls(List.of())))
                .thenAccept(found -> {
                    if (!found.names().isEmpty()) {
                        throw new IllegalStateException(
                                "it has scheduled calls, such as " + found.names()
                                        + ", which cannot leave " + from
                                        + ". Wait until they have run, or unschedule them and schedule them again after the move");
                    }
                });
    }

    /** Fails if a log cannot take the type. Returns whether it is new: a log that does not exist has no members. */
    private CompletionStage<Boolean> checkLog(String group, Set<String> voters) {
        return node.checks()
                .moves()
                .votersIfFit(group, Optional.empty())
                .thenCompose(ofLog -> ofLog.isEmpty()
                        ? node.sharedLogs(REQUEST_TIMEOUT).thenApply(logs -> !logs.contains(group))
                        : MoveVoters.catalogOf(node, group).thenCompose(catalog -> {
                            retiredParts = catalog.retired();
                            return catalog.parts().isEmpty()
                                    ? completedFuture(false)
                                    : MoveVoters.require(node, voters, group, ofLog.keySet())
                                            .thenApply(_ -> false);
                        }));
    }

    private CompletionStage<Map<String, String>> votersIfFit(String group) {
        return node.checks()
                .moves()
                .votersIfFit(node.raftGroupOf(group), node.logOf(group).map(_ -> group));
    }

    private Split splitFor(GroupLayout layout, Map<String, String> voters, MoveCommand.Size size) {
        MoveDetails move = new MoveDetails(
                Platform.of(node.system()).randomLong() | 1, log.orElse(""), size.sizeBytes(), size.release(), "");
        return new Split(
                layout.nextNumber(), layout.ownerOf(0), 0, EntityTypeKey.SLICES, Split.Phase.PLANNED, voters, move);
    }

    private CompletionStage<Optional<GroupLayout>> advance(Plan plan) {
        Optional<Split> awaited = plan.move().or(plan.layout()::pending);
        if (awaited.isEmpty()) {
            return completedFuture(Optional.of(plan.layout()));
        }
        Split split = awaited.get();
        awaitedId = split.move() == null ? 0 : split.move().id();
        progress = "the " + (split.isMove() ? "move" : "split") + " that creates "
                + GroupLayout.nameOf(key, split.number()) + " is in phase " + split.phase()
                + ", and continues. Check that all members are up";
        CompletionStage<GroupLayout> recorded = plan.move().isEmpty() ? completedFuture(plan.layout()) : record(split);
        String group = GroupLayout.nameOf(key, split.number());
        if (split.log().equals(log) && split.phase() == Split.Phase.PLANNED && retiredParts.contains(group)) {
            // A log takes no name twice, so the move starts again with the next number.
            awaitedId = 0;
            recorded = recorded.thenCompose(
                    _ -> record(split.cancelled(group + " was retired with an earlier type of this name")));
        }
        return recorded.thenApply(_ -> Optional.empty());
    }

    private CompletionStage<GroupLayout> record(Split split) {
        return node.<GroupLayout>ask(
                        key.group(), replyTo -> new SplitCommand.UpdateSplit<>(split, replyTo), REQUEST_TIMEOUT)
                .thenApply(this::offered);
    }

    private GroupLayout offered(GroupLayout layout) {
        router.offer(layout);
        return layout;
    }
}
