package org.uitto.entity.internal.split;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.replicated.ReplicationException;
import org.uitto.text.internal.Durations;

/** The caller's side of one split: records it in the layout, and waits until the {@link SplitCoordinator} has ended it. */
public final class SplitRequest {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final int UNKNOWN = -1;

    private final EntityTypeRouter router;
    private final EntityNode node;
    private final EntityTypeKey<?> key;
    private final ToIntFunction<GroupLayout> sliceChooser;
    private final Duration timeout;
    private final CompletableFuture<EntityGroup> result = new CompletableFuture<>();

    // Steps run one after another, on any thread.
    private volatile Consumer<GroupLayout> precondition = _ -> {};
    private volatile int slice = UNKNOWN;
    private volatile int proposedNumber = UNKNOWN;
    private volatile String progress = "its first group has not replied";

    /** @param sliceChooser selects the first slice to move, once no other split is pending */
    public SplitRequest(
            EntityTypeRouter router, EntityTypeKey<?> key, ToIntFunction<GroupLayout> sliceChooser, Duration timeout) {
        this.router = router;
        this.node = router.node();
        this.key = key;
        this.sliceChooser = sliceChooser;
        this.timeout = timeout;
    }

    /** Makes the request fail if {@code check} throws for the layout that the split would be added to. Call before {@link #run}. */
    SplitRequest onlyIf(Consumer<GroupLayout> check) {
        precondition = check;
        return this;
    }

    public CompletionStage<EntityGroup> run() {
        node.schedule(
                timeout,
                () -> result.completeExceptionally(new TimeoutException("The split of entity type " + key.name()
                        + " was not complete after " + Durations.format(timeout) + ": " + progress + ".")));
        step();
        return result;
    }

    private void step() {
        if (!result.isDone()) {
            router.refresh().thenCompose(this::advance).whenComplete((_, failure) -> onStepEnded(failure));
        }
    }

    private void onStepEnded(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : StageFailures.causeOf(failure);
        if (cause == null || isTemporary(cause)) {
            node.schedule(POLL_INTERVAL, this::step);
        } else {
            result.completeExceptionally(cause);
        }
    }

    static boolean isTemporary(Throwable cause) {
        return cause instanceof TimeoutException
                || (cause instanceof ReplicationException && !(cause instanceof ReplicationException.Rejected));
    }

    private CompletionStage<?> advance(GroupLayout layout) {
        Optional<String> log = node.logOf(GroupLayout.nameOf(key, layout.ownerOf(0)));
        if (log.isPresent() && layout.pendingMove().isEmpty()) {
            throw new IllegalStateException(refusalOfShared(key.name(), log.get()));
        }
        Optional<Split> pending = layout.pending();
        if (pending.isPresent()) {
            progress = "the split that creates "
                    + GroupLayout.nameOf(key, pending.get().number()) + " is in phase "
                    + pending.get().phase() + ", and continues. Check that all members of that group are up";
            return completedFuture(layout);
        } else if (slice == UNKNOWN) {
            slice = sliceChooser.applyAsInt(layout);
        }
        SliceRange owner = layout.rangeOf(layout.ownerOf(slice));
        String parent = owner.groupOf(key);
        if (owner.firstSlice() == slice) {
            result.complete(owner.toGroup(key));
            return completedFuture(layout);
        } else if (layout.splits().stream()
                .anyMatch(split -> split.number() == proposedNumber && split.firstSlice() == slice)) {
            throw new IllegalStateException("The split of " + parent + " was cancelled, because the new group did not"
                    + " bootstrap on its voters within " + Durations.format(SplitCoordinator.BOOTSTRAP_TIMEOUT)
                    + ". Nothing has moved. Check that these nodes are up and host the entity type, then split again.");
        } else if (layout.splits().size() >= GroupLayout.MAX_SPLITS) {
            throw new IllegalStateException("Entity type " + key.name() + " cannot be split again: it has reached the"
                    + " limit of " + GroupLayout.MAX_SPLITS + " splits, including cancelled ones.");
        }
        precondition.accept(layout);
        progress = "nothing has moved, because " + parent + " has no leader or its members are changing";
        return node.checks()
                .membersForSplit(node.raftGroupOf(key.group()), parent)
                .thenCompose(
                        members -> members.isEmpty() ? completedFuture(layout) : propose(layout, owner, members.get()));
    }

    private CompletionStage<GroupLayout> propose(GroupLayout layout, SliceRange parent, Map<String, String> members) {
        Split split =
                new Split(layout.nextNumber(), parent.number(), slice, parent.endSlice(), Split.Phase.PLANNED, members);
        proposedNumber = split.number();
        progress = "it was requested, and may still take place";
        // A client that knows of no split learns of cancelled ones only from this reply.
        return node.<GroupLayout>ask(
                        key.group(), replyTo -> new SplitCommand.UpdateSplit<>(split, replyTo), REQUEST_TIMEOUT)
                .thenApply(current -> {
                    router.offer(current);
                    proposedNumber = current.splits().contains(split) ? split.number() : UNKNOWN;
                    return current;
                });
    }

    /** Returns why a type in a shared log cannot be split. */
    public static String refusalOfShared(String type, String log) {
        return "Entity type " + type + " cannot be split, because it is in the shared log " + log
                + ". Move it to its own group first, with \"uitto move " + type + " --to own\".";
    }
}
